package io.millrace.schema.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Set;

/**
 * The names of types in an Avro schema. Avro's parser took {@code {"type":"Address"}} for {@code
 * "Address"} up to 1.11, as those of other languages do, and refuses it now.
 *
 * <p>Threading: one thread, one schema.
 */
final class AvroNames {
  private static final Set<String> KEYWORDS =
      Set.of(
          "null", "boolean", "int", "long", "float", "double", "bytes", "string", "record", "error",
          "enum", "array", "map", "fixed");

  private boolean changed;

  private AvroNames() {}

  /** The text with each such object replaced by its name. */
  static String plain(String text) throws InvalidSchemaException {
    AvroNames names = new AvroNames();
    JsonNode schema = names.plain(JsonTree.parse(text));
    return names.changed ? schema.toString() : text;
  }

  private JsonNode plain(JsonNode schema) {
    if (schema instanceof ArrayNode union) {
      for (int at = 0; at < union.size(); at++) {
        union.set(at, plain(union.get(at)));
      }
    } else if (schema.path("type").isTextual()) {
      switch (schema.get("type").textValue()) {
        case "record", "error" -> schema.path("fields").forEach(field -> replace(field, "type"));
        case "array" -> replace(schema, "items");
        case "map" -> replace(schema, "values");
        default -> {
          boolean isName = !KEYWORDS.contains(schema.get("type").textValue());
          changed |= isName;
          return isName ? schema.get("type") : schema;
        }
      }
    }
    return schema;
  }

  private void replace(JsonNode parent, String member) {
    if (parent instanceof ObjectNode object && object.has(member)) {
      object.set(member, plain(object.get(member)));
    }
  }
}
