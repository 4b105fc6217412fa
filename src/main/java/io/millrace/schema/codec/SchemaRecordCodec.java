package io.millrace.schema.codec;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.coordinator.RecordCodec;
import io.millrace.model.collection.Buffers;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.schema.SchemaKey;
import io.millrace.schema.SchemaKey.Kind;
import io.millrace.schema.SchemaRecord;
import io.millrace.schema.SchemaValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The codec of the records in {@code _schemas}. Keys are compact JSON with their members in a fixed
 * order, since compaction compares them as bytes:
 *
 * <pre>
 *   {"keytype":"SCHEMA","subject":"orders-value","version":1,"magic":1}
 *   {"keytype":"CONFIG","subject":null,"magic":0}
 * </pre>
 *
 * Other registries write other orders and members, so a key that is read keeps its bytes. Records
 * that cannot be read are skipped, as everybody may write to the topic of another registry.
 *
 * <p>Threading: any thread.
 */
public final class SchemaRecordCodec implements RecordCodec<SchemaRecord> {
  private static final JsonMapper MAPPER =
      JsonMapper.builder(
              JsonFactory.builder()
                  // Names come from clients and must not stay in the JVM's string table.
                  .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                  .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                  .build())
          .build();

  private final SchemaValueCodec values = new SchemaValueCodec(MAPPER);

  @Override
  public byte[] key(SchemaRecord record) {
    return record.foreignKey().size() > 0 ? record.foreignKey().array() : key(record.key());
  }

  private static byte[] key(SchemaKey key) {
    ObjectNode json = MAPPER.createObjectNode();
    json.put("keytype", key.kind().name());
    if (key.kind() != Kind.NOOP) {
      json.put("subject", key.subject().isEmpty() ? null : key.subject());
    }
    if (key.kind() == Kind.SCHEMA) {
      json.put("version", key.version());
    }
    json.put("magic", key.kind() == Kind.SCHEMA ? 1 : 0);
    return bytes(json);
  }

  @Override
  public byte @Nullable [] value(SchemaRecord record) {
    SchemaValue value = record.value();
    return value == null ? null : bytes(values.write(record.key().subject(), value));
  }

  private static byte[] bytes(JsonNode json) {
    try {
      return MAPPER.writeValueAsBytes(json);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException("writing to memory", e);
    }
  }

  @Override
  public Optional<SchemaRecord> decode(ByteBuffer keyBytes, @Nullable ByteBuffer valueBytes) {
    try {
      byte[] foreign = Buffers.toArray(keyBytes);
      JsonNode json = MAPPER.readTree(foreign);
      SchemaKey key = readKey(json);
      if (key == null) {
        return Optional.empty();
      }
      SchemaValue value =
          valueBytes == null
              ? null
              : values.read(key, MAPPER.readTree(Buffers.toArray(valueBytes)));
      return Optional.of(
          new SchemaRecord(
              key,
              Arrays.equals(foreign, key(key)) ? OpaqueBytes.EMPTY : OpaqueBytes.of(foreign),
              json.path("seq").asLong(-1),
              value));
    } catch (IOException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** The key; null for kinds that this registry does not have. */
  private static @Nullable SchemaKey readKey(JsonNode json) {
    String type = json.path("keytype").asText();
    for (Kind kind : Kind.values()) {
      if (kind.name().equals(type)) {
        return new SchemaKey(kind, json.path("subject").asText(""), json.path("version").asInt());
      }
    }
    return null;
  }
}
