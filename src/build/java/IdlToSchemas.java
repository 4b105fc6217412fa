import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Schema;
import org.apache.avro.idl.IdlFile;
import org.apache.avro.idl.IdlReader;

/**
 * The Ant task that writes a self-contained {@code .avsc} file for each record of the IDL files.
 *
 * <p>Avro's Maven plug-in reads IDL too, but it writes no {@code .avsc} files, which the bus needs.
 * It also rewrites its classes in every build, after which Maven compiles all sources. This task
 * leaves an unchanged file alone.
 */
public final class IdlToSchemas {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** A writer with the same line ends on every system, so that all build the same jar. */
  private static final ObjectWriter PRETTY =
      JSON.writer(new DefaultPrettyPrinter().withObjectIndenter(new DefaultIndenter("  ", "\n")));

  private Path source;
  private Path target;

  /** Sets the folder of the IDL files. */
  public void setSource(File folder) {
    source = folder.toPath();
  }

  /** Sets the folder of the schemas, which gets the same subfolders. */
  public void setTarget(File folder) {
    target = folder.toPath();
  }

  /** Writes the new and changed schemas, and deletes those of records that are gone. */
  public void execute() throws IOException {
    Map<Path, String> schemas = new HashMap<>();
    for (Path idl : find(source, ".avdl")) {
      Path folder = Files.createDirectories(target.resolve(source.relativize(idl.getParent())));
      for (Schema schema : parse(idl).getNamedSchemas().values()) {
        String json = toJson(schema);
        // An imported record appears once for each file that imports it.
        String other = schemas.put(folder.resolve(schema.getName() + ".avsc"), json);
        if (other != null && !other.equals(json)) {
          throw new IOException(idl + ": another file also defines " + schema.getName());
        }
      }
    }
    for (Path file : find(target, ".avsc")) {
      if (!schemas.containsKey(file)) {
        Files.delete(file);
      }
    }
    for (Map.Entry<Path, String> schema : schemas.entrySet()) {
      Path file = schema.getKey();
      if (!Files.exists(file) || !Files.readString(file).equals(schema.getValue())) {
        Files.writeString(file, schema.getValue());
      }
    }
  }

  private static IdlFile parse(Path file) throws IOException {
    try {
      IdlFile idl = new IdlReader().parse(file);
      if (!idl.getWarnings().isEmpty()) {
        throw new IOException(file + ": " + String.join("\n", idl.getWarnings()));
      }
      // Names are resolved at the first call.
      idl.getNamedSchemas();
      return idl;
    } catch (AvroRuntimeException e) {
      throw new IOException(file + ": " + e.getMessage(), e);
    }
  }

  private static String toJson(Schema schema) throws IOException {
    JsonNode json = JSON.readTree(schema.toString());
    unwrapDocs(json);
    return PRETTY.writeValueAsString(json) + "\n";
  }

  /** Joins the lines of each comment, because the reference shows it in a table cell. */
  private static void unwrapDocs(JsonNode node) {
    if (node instanceof ObjectNode object && object.path("doc").isTextual()) {
      object.put("doc", object.get("doc").asText().replaceAll("\\s*\\R\\s*", " "));
    }
    node.forEach(IdlToSchemas::unwrapDocs);
  }

  private static List<Path> find(Path folder, String suffix) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
    }
  }
}
