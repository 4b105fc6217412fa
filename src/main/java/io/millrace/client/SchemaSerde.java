package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.record.RecordHeader;
import io.millrace.schema.format.InvalidSchemaException;
import io.millrace.schema.format.JsonValue;
import io.millrace.schema.format.ParsedSchema;
import io.millrace.schema.format.RegisteredSchemas;
import io.millrace.schema.format.SchemaPrefix;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A serde of a {@link SchemaRegistry}. Values go through their JSON form.
 *
 * <p>Threading: any; two threads may fetch the same schema.
 */
final class SchemaSerde<T> implements Serde<T> {
  private static final int MAX_VALUE_BYTES = 64 << 20;
  private static final int MAX_SCHEMAS = 1_000;

  private final RegisteredSchemas.Registry registry;
  private final boolean isKey;
  private final Serde<T> json;
  private final Map<String, Version> byPath = new ConcurrentHashMap<>();

  /**
   * @param id 0 if it was fetched by its id
   */
  private record Version(int id, ParsedSchema schema) {}

  SchemaSerde(RegisteredSchemas.Registry registry, boolean isKey, Serde<T> json) {
    this.registry = registry;
    this.isKey = isKey;
    this.json = json;
  }

  @Override
  public byte[] serialize(String topic, T value) throws IOException {
    Version latest =
        version("/subjects/" + RegisteredSchemas.segment(subject(topic)) + "/versions/latest");
    JsonValue form = new JsonValue(ByteBuffer.wrap(json.serialize(topic, value)));
    return SchemaPrefix.write(
        latest.id(), latest.schema().fromJsonTruncatingTimes(form, MAX_VALUE_BYTES));
  }

  @Override
  public T deserialize(String topic, List<RecordHeader> headers, byte[] bytes) throws IOException {
    SchemaPrefix prefix =
        SchemaPrefix.of(isKey, headers, ByteBuffer.wrap(bytes))
            .orElseThrow(() -> new IOException("it names no schema"));
    ParsedSchema schema = version(RegisteredSchemas.path(prefix, subject(topic))).schema();
    ByteBuffer form =
        schema.toJsonWithDefaults(prefix.indexes(), prefix.content(), MAX_VALUE_BYTES).json();
    byte[] text = new byte[form.remaining()];
    form.get(text);
    return json.deserialize(topic, headers, text);
  }

  private String subject(String topic) {
    return topic + (isKey ? "-key" : "-value");
  }

  private Version version(String path) {
    Version known = byPath.get(path);
    if (known == null) {
      known = fetch(path);
      if (byPath.size() >= MAX_SCHEMAS) {
        byPath.clear();
      }
      byPath.put(path, known);
    }
    return known;
  }

  /** No failure here is INVALID_RECORD, since applications skip records for that. */
  private Version fetch(String path) {
    try {
      String answer = registry.get(path);
      return new Version(
          new JsonObject(answer).getInteger("id", 0), RegisteredSchemas.parse(answer, registry));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StreamException(
          ErrorCode.CLOSED, "interrupted while fetching the schema " + path, e);
    } catch (InvalidSchemaException | RuntimeException e) {
      throw ClientExceptions.of(e);
    } catch (NoClassDefFoundError e) {
      throw new StreamException(
          ErrorCode.CODEC_UNAVAILABLE,
          "a library for the schema's format is missing: add the optional dependencies of millrace-client, or use millrace-client-shaded",
          e);
    }
  }
}
