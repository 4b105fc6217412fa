package io.millrace.client;

import io.millrace.model.StreamException;
import io.millrace.schema.format.SchemaFormat;
import io.millrace.schema.format.SchemaSource;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;

/**
 * A schema to register.
 *
 * <p>Threading: immutable.
 */
public final class SchemaDefinition {
  private final JsonObject json;

  private SchemaDefinition(JsonObject json) {
    this.json = json;
  }

  private static SchemaDefinition of(SchemaFormat format, String text) {
    return new SchemaDefinition(
        JsonObject.of("schemaType", format.name(), "schema", text, "references", new JsonArray()));
  }

  /** The text of an {@code .avsc} file. */
  public static SchemaDefinition avro(String text) {
    return of(SchemaFormat.AVRO, text);
  }

  /**
   * The schema from which Avro has generated a class.
   *
   * @throws StreamException INVALID_CONFIG for any other class
   */
  public static SchemaDefinition avro(Class<?> generated) {
    AvroLibrary avro = AvroLibrary.of(generated);
    if (avro == null || !avro.isGenerated(generated)) {
      throw ClientSettings.contradiction(
          generated.getName() + " is not a record that Avro has generated");
    }
    return avro(SchemaSource.withoutJavaHints(avro.schemaOfClass(generated).toString()));
  }

  /** The text of a {@code .proto} file. */
  public static SchemaDefinition protobuf(String text) {
    return of(SchemaFormat.PROTOBUF, text);
  }

  /** The text of a JSON Schema. */
  public static SchemaDefinition json(String text) {
    return of(SchemaFormat.JSON, text);
  }

  /**
   * The same schema with one more reference to a registered one.
   *
   * @param name the full name of an Avro type, the path of an import, or the URI of a JSON Schema
   */
  public SchemaDefinition withReference(String name, String subject, int version) {
    JsonObject copy = json.copy();
    copy.getJsonArray("references")
        .add(JsonObject.of("name", name, "subject", subject, "version", version));
    return new SchemaDefinition(copy);
  }

  String toJson() {
    return json.encode();
  }
}
