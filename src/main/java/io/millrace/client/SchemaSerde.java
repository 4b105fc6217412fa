package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.record.RecordHeader;
import io.millrace.schema.format.InvalidSchemaException;
import io.millrace.schema.format.JsonValue;
import io.millrace.schema.format.ParsedSchema;
import io.millrace.schema.format.RegisteredSchemas;
import io.millrace.schema.format.Resolution;
import io.millrace.schema.format.SchemaFormat;
import io.millrace.schema.format.SchemaPrefix;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A serde of a {@link SchemaRegistry}. Values go through their JSON form.
 *
 * <p>Threading: any; two threads may fetch the same schema.
 */
final class SchemaSerde<T> implements Serde<T> {
  private static final Logger LOG = LoggerFactory.getLogger(SchemaSerde.class);
  private static final int MAX_VALUE_BYTES = 64 << 20;
  private static final int MAX_SCHEMAS = 1_000;

  private final RegisteredSchemas.Registry registry;
  private final boolean isKey;
  private final Serde<T> json;
  private final Map<String, Version> byPath = new ConcurrentHashMap<>();
  private final Map<String, Reading> readings = new ConcurrentHashMap<>();
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  /**
   * @param id 0 if it was fetched by its id
   */
  private record Version(int id, ParsedSchema schema) {
    byte[] encode(byte[] json) throws IOException {
      JsonValue form = new JsonValue(ByteBuffer.wrap(json));
      return SchemaPrefix.write(id, schema.fromJsonTruncatingTimes(form, MAX_VALUE_BYTES));
    }
  }

  /** A writer's schema, and its resolution for the subject's latest version. */
  private record Reading(ParsedSchema written, Optional<Resolution> resolution) {}

  SchemaSerde(RegisteredSchemas.Registry registry, boolean isKey, Serde<T> json) {
    this.registry = registry;
    this.isKey = isKey;
    this.json = json;
  }

  @Override
  public byte[] serialize(String topic, T value) throws IOException {
    String path = latestPath(topic);
    Version latest = cached(byPath, path, () -> fetch(path));
    byte[] form = json.serialize(topic, value);
    try {
      return latest.encode(form);
    } catch (IOException refusal) {
      return newerThan(latest, path, refusal).encode(form);
    }
  }

  /** Fetches the latest version again, since the class may be newer than the cached one. */
  private Version newerThan(Version cached, String path, IOException refusal) throws IOException {
    Version latest = cached;
    try {
      latest = fetch(path);
    } catch (StreamException e) {
      refusal.addSuppressed(e);
    }
    if (latest.id() == cached.id()) {
      throw refusal;
    }
    byPath.put(path, latest);
    return latest;
  }

  @Override
  public T deserialize(String topic, List<RecordHeader> headers, byte[] bytes) throws IOException {
    SchemaPrefix prefix = prefix(headers, bytes);
    String path = RegisteredSchemas.path(prefix, subject(topic));
    Reading reading = cached(readings, topic + path, () -> reading(topic, path));
    Resolution asWritten = reading.written()::toJsonWithDefaults;
    if (reading.resolution().isEmpty()) {
      return read(asWritten, topic, headers, prefix);
    }
    try {
      return read(reading.resolution().get(), topic, headers, prefix);
    } catch (IOException | RuntimeException e) {
      // The mapper of an old class may refuse the fields that it does not know.
      T value = read(asWritten, topic, headers, prefix(headers, bytes));
      if (!hasWarned.getAndSet(true)) {
        LOG.warn(
            "a record cannot be mapped with the defaults and aliases of {}, and is read without them",
            subject(topic),
            e);
      }
      return value;
    }
  }

  private SchemaPrefix prefix(List<RecordHeader> headers, byte[] bytes) throws IOException {
    return SchemaPrefix.of(isKey, headers, ByteBuffer.wrap(bytes))
        .orElseThrow(() -> new IOException("it names no schema"));
  }

  private T read(
      Resolution resolution, String topic, List<RecordHeader> headers, SchemaPrefix prefix)
      throws IOException {
    ByteBuffer form = resolution.toJson(prefix.indexes(), prefix.content(), MAX_VALUE_BYTES).json();
    byte[] text = new byte[form.remaining()];
    form.get(text);
    return json.deserialize(topic, headers, text);
  }

  private String subject(String topic) {
    return topic + (isKey ? "-key" : "-value");
  }

  private String latestPath(String topic) {
    return "/subjects/" + RegisteredSchemas.segment(subject(topic)) + "/versions/latest";
  }

  private Reading reading(String topic, String path) {
    ParsedSchema written = fetch(path).schema();
    if (written.format() == SchemaFormat.JSON) {
      return new Reading(written, Optional.empty());
    }
    try {
      return new Reading(written, written.resolutionFor(fetch(latestPath(topic)).schema()));
    } catch (StreamException e) {
      // A dead-letter topic has no subject, and a reader may lack its permission or its library.
      if (e.code() != ErrorCode.NOT_FOUND
          && e.code() != ErrorCode.TOPIC_AUTHORIZATION_FAILED
          && e.code() != ErrorCode.CODEC_UNAVAILABLE) {
        throw e;
      }
      LOG.warn(
          "records of {} are read without later defaults and aliases: {}", topic, e.getMessage());
      return new Reading(written, Optional.empty());
    }
  }

  private static <V> V cached(Map<String, V> cache, String key, Supplier<V> fetch) {
    V known = cache.get(key);
    if (known == null) {
      known = fetch.get();
      if (cache.size() >= MAX_SCHEMAS) {
        cache.clear();
      }
      cache.put(key, known);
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
