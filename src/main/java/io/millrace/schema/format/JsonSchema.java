package io.millrace.schema.format;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A JSON Schema of any draft from 4 on. Values are JSON already and keep their bytes.
 *
 * <p>Threading: immutable.
 */
final class JsonSchema implements ParsedSchema {
  /** Their items have no order. */
  private static final Set<String> SETS = Set.of("required", "enum", "type");

  private final JsonSchemaDocuments documents;
  private volatile @Nullable JsonSchemaValidator validator;

  private JsonSchema(JsonSchemaDocuments documents) {
    this.documents = documents;
  }

  static JsonSchema parse(SchemaSource source) throws InvalidSchemaException {
    JsonSchemaDocuments documents = new JsonSchemaDocuments(source);
    if (!source.stored()) {
      JsonSchemaValidator.requireValidSchema(documents.root());
      documents.requireReferences();
      // It is not kept, since most schemas never check a value on this node.
      var _ = new JsonSchemaValidator(documents);
    }
    return new JsonSchema(documents);
  }

  @Override
  public SchemaFormat format() {
    return SchemaFormat.JSON;
  }

  @Override
  public String canonicalText() {
    return documents.root().toString();
  }

  @Override
  public String normalizedText() {
    return JsonTree.sorted(canonicalText(), SETS);
  }

  @Override
  public List<String> problemsReading(ParsedSchema written) {
    return new JsonSchemaCompatibility(documents, ((JsonSchema) written).documents).problems();
  }

  @Override
  public JsonValue toJson(ByteBuffer indexes, ByteBuffer value, int maxBytes) throws IOException {
    JsonTree.requireValue(value);
    boolean isRespelt = !isOneLine(value);
    ByteBuffer bytes = isRespelt ? JsonTree.oneLine(value, maxBytes) : value.slice();
    ValueTooLargeException.requireOutput(bytes.remaining(), maxBytes);
    return new JsonValue(bytes, "", Map.of(), isRespelt);
  }

  /** Whether a value can stand within other JSON as it is: no line breaks, no byte order mark. */
  private static boolean isOneLine(ByteBuffer json) {
    for (int at = json.position(); at < json.limit(); at++) {
      if (json.get(at) >= 0 && json.get(at) < ' ') {
        return false;
      }
    }
    return json.get(json.position()) > 0;
  }

  @Override
  public byte[] fromRow(ByteBuffer row, int maxBytes) throws IOException {
    return fromJson(
        Column.typed(row, name -> Columns.of(documents.rootNode(), name), maxBytes), maxBytes);
  }

  @Override
  public byte[] fromJson(JsonValue value, int maxBytes) throws IOException {
    validator().requireValid(JsonTree.parseValue(value.json(), maxBytes), value.json().remaining());
    byte[] bytes = new byte[value.json().remaining()];
    value.json().get(value.json().position(), bytes);
    return bytes;
  }

  @Override
  public boolean lacksField(List<String> path) {
    List<JsonSchemaNode> schemas = List.of(documents.rootNode());
    for (String name : path) {
      List<JsonSchemaNode> parts = JsonSchemaNode.expand(schemas);
      if (parts.stream().noneMatch(part -> part.json().has("properties"))
          || parts.stream().anyMatch(JsonSchema::mayListOthers)) {
        return false;
      } else if (parts.stream().noneMatch(part -> part.names("properties").contains(name))) {
        return true;
      }
      schemas = parts.stream().flatMap(part -> part.property(name).stream()).toList();
    }
    return false;
  }

  private static boolean mayListOthers(JsonSchemaNode schema) {
    return Stream.of("anyOf", "oneOf", "if", "patternProperties").anyMatch(schema.json()::has);
  }

  /** Made when it is first needed; made twice, it is the same. */
  private JsonSchemaValidator validator() throws InvalidValueException {
    JsonSchemaValidator known = validator;
    if (known == null) {
      try {
        known = new JsonSchemaValidator(documents);
      } catch (InvalidSchemaException e) {
        throw InvalidValueException.breaking("cannot be checked, since " + e.getMessage());
      }
      validator = known;
    }
    return known;
  }
}
