package io.millrace.coordinator.codec;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.apache.avro.Schema;
import org.apache.avro.SchemaNormalization;
import org.apache.avro.SchemaParser;

/**
 * The Avro schemas of values as earlier releases wrote them: resources in a folder for each
 * release, which has only the schemas that the release added or changed.
 *
 * @param folder the folder that all releases are in
 * @param releases those whose schemas a log may contain, oldest first
 */
public record ReleasedSchemas(String folder, List<String> releases) {
  public ReleasedSchemas {
    releases = List.copyOf(releases);
  }

  /** The schema of that name, if the release added or changed it. */
  public Optional<Schema> find(String release, String name) {
    String resource = "/" + folder + "/" + release + "/" + name + ".avsc";
    try (InputStream in = ReleasedSchemas.class.getResourceAsStream(resource)) {
      if (in == null) {
        return Optional.empty();
      }
      String json = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      return Optional.of(SchemaParser.parseSingle(json));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The fingerprint that values name their schema by. */
  public static long fingerprint(Schema schema) {
    return SchemaNormalization.parsingFingerprint64(schema);
  }
}
