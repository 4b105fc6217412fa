package io.millrace.schema.format;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.model.schema.SubjectName;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The reader of a registry's answers, for its clients: it parses a schema with all that it refers
 * to.
 */
public final class RegisteredSchemas {
  private RegisteredSchemas() {}

  /** The requests to a registry. */
  @FunctionalInterface
  public interface Registry {
    /** Returns the body of the answer to a GET. */
    String get(String path) throws InterruptedException;
  }

  /** Encodes a name as one segment of a path. */
  public static String segment(String name) {
    return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /**
   * The path of the schema that a record names. With the subject, an id is found in any context.
   */
  public static String path(SchemaPrefix prefix, String subject) {
    return prefix.guid() == null
        ? "/schemas/ids/" + prefix.id() + "?subject=" + segment(subject)
        : "/schemas/guids/" + prefix.guid();
  }

  /**
   * Parses a schema, and fetches its references.
   *
   * @param json as in requests and answers of the registry
   */
  public static ParsedSchema parse(String json, Registry registry)
      throws InvalidSchemaException, InterruptedException {
    JsonNode schema = JsonTree.parse(json);
    Map<String, SchemaSource.Reference> references = new LinkedHashMap<>();
    collect(schema, SubjectName.DEFAULT_CONTEXT, registry, references);
    return SchemaFormat.of(schema.path("schemaType").textValue())
        .orElseThrow(() -> new InvalidSchemaException("its format is unknown"))
        .parse(
            new SchemaSource(
                schema.path("schema").asText(), List.copyOf(references.values()), true));
  }

  /** A reference without a context is in that of its schema; it may be soft-deleted. */
  private static void collect(
      JsonNode schema,
      String otherwise,
      Registry registry,
      Map<String, SchemaSource.Reference> into)
      throws InvalidSchemaException, InterruptedException {
    String context = SubjectName.in(otherwise, schema.path("subject").asText()).context();
    for (JsonNode reference : schema.path("references")) {
      String name = reference.path("name").asText();
      if (!into.containsKey(name)) {
        SubjectName subject = SubjectName.in(context, reference.path("subject").asText());
        String path =
            "/subjects/%s/versions/%s?deleted=true"
                .formatted(segment(subject.toString()), reference.path("version").asInt());
        JsonNode target = JsonTree.parse(registry.get(path));
        collect(target, subject.context(), registry, into);
        into.put(name, new SchemaSource.Reference(name, target.path("schema").asText()));
      }
    }
  }
}
