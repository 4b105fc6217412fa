package io.millrace.cli.common;

import io.millrace.client.ConsumerRecord;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.schema.format.AmbiguousValueException;
import io.millrace.schema.format.InvalidSchemaException;
import io.millrace.schema.format.JsonValue;
import io.millrace.schema.format.ParsedSchema;
import io.millrace.schema.format.RegisteredSchemas;
import io.millrace.schema.format.SchemaFormat;
import io.millrace.schema.format.SchemaPrefix;
import io.millrace.schema.format.UnnamedVersion;
import io.millrace.schema.format.VisibleFields;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The schemas of a registry, for commands that show records as JSON or make them of it. Each schema
 * is fetched once.
 *
 * <p>Threading: one thread.
 */
public final class RegistrySchemas {
  private static final int MAX_BYTES = 64 << 20;

  private final RegistryOptions registry;
  private final Map<String, ParsedSchema> schemas = new HashMap<>();

  /** Why values of a schema cannot be shown; by its path. */
  private final Map<String, String> problems = new HashMap<>();

  /** The schema that values are shown as; null to show each as it was written. */
  private @Nullable ParsedSchema reader;

  /** The versions of the topic that is written, the latest first; null until they are needed. */
  private @Nullable List<UnnamedVersion.Version> versions;

  public RegistrySchemas(RegistryOptions registry) {
    this.registry = registry;
  }

  /**
   * Shows values as one version of a topic's schema from now on, and returns its number.
   *
   * @param version a number, or {@code latest}
   */
  public int readAs(String topic, String version) throws InterruptedException {
    String path =
        "/subjects/%s/versions/%s".formatted(RegistryOptions.segment(topic + "-value"), version);
    JsonObject found = get(version.equals("latest") ? path : path + "?deleted=true");
    reader = parsed(path, found);
    if (reader.format() != SchemaFormat.AVRO) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "only Avro is read as another version; use --decode for " + reader.format());
    }
    return found.getInteger("version");
  }

  /**
   * A record whose key and value are JSON if they name a schema. What cannot be decoded stays as it
   * is, so that the records after it can be read.
   *
   * @param notes told once for each schema why that is
   */
  public ConsumerRecord decoded(ConsumerRecord record, Consumer<String> notes)
      throws InterruptedException {
    return new ConsumerRecord(
        record.topic(),
        record.partition(),
        record.offset(),
        record.timestampMs(),
        decoded(record, true, record.key(), notes),
        decoded(record, false, record.value(), notes),
        record.headers());
  }

  private @Nullable ByteBuffer decoded(
      ConsumerRecord record, boolean isKey, @Nullable ByteBuffer content, Consumer<String> notes)
      throws InterruptedException {
    if (content == null) {
      return null;
    }
    SchemaPrefix prefix = SchemaPrefix.of(isKey, record.headers(), content).orElse(null);
    if (prefix == null) {
      return content;
    }
    String path = RegisteredSchemas.path(prefix, record.topic() + (isKey ? "-key" : "-value"));
    try {
      ParsedSchema written = known(path);
      ByteBuffer json = written.toJson(prefix.indexes(), prefix.content(), MAX_BYTES).json();
      return isKey || reader == null
          ? json
          : reader.resolve(written, json, VisibleFields.ALL, MAX_BYTES);
    } catch (IOException e) {
      if (problems.putIfAbsent(path, String.valueOf(e.getMessage())) == null) {
        notes.accept(
            "%s-%d@%d is not decoded and shown as it is: %s"
                .formatted(record.topic(), record.partition(), record.offset(), e.getMessage()));
      }
      return content;
    }
  }

  /**
   * A schema that records name; it is asked for once, also if it is not there.
   *
   * @throws IOException if the registry does not have it, or it cannot be read
   */
  private ParsedSchema known(String path) throws IOException, InterruptedException {
    String problem = schemas.containsKey(path) ? null : problems.get(path);
    if (problem != null) {
      throw new IOException(problem);
    }
    try {
      return schema(path);
    } catch (StreamException e) {
      if (e.code() == ErrorCode.NOT_FOUND || e.code() == ErrorCode.INVALID_RECORD) {
        throw new IOException(e.getMessage(), e);
      }
      throw e;
    }
  }

  /** The id of the latest schema of a topic's values. */
  public int latestId(String topic) throws InterruptedException {
    return get("/subjects/" + RegistryOptions.segment(topic + "-value") + "/versions/latest")
        .getInteger("id");
  }

  /** Whether the registry shows a schema for a topic's keys. */
  public boolean hasKeySchema(String topic) throws InterruptedException {
    return new JsonArray(
            registry.send(
                "GET", "/subjects?subjectPrefix=" + RegistryOptions.segment(topic + "-key"), null))
        .contains(topic + "-key");
  }

  /** With the subject, the registry finds an id in whichever context has it. */
  private static String path(int schemaId, String subject) {
    return "/schemas/ids/" + schemaId + "?subject=" + RegistryOptions.segment(subject);
  }

  /** A value with its schema before it, made of JSON. */
  public ByteBuffer encoded(String topic, int schemaId, ByteBuffer json)
      throws InterruptedException {
    return encode(topic, schemaId, schema -> schema.fromJson(new JsonValue(json), MAX_BYTES));
  }

  /** The same with the latest schema, which the user has not named. */
  public ByteBuffer encodedAsLatest(String topic, int latestId, ByteBuffer json)
      throws InterruptedException {
    return encode(
        topic,
        latestId,
        schema ->
            UnnamedVersion.encode(
                schema, json, ParsedSchema::fromJson, () -> versionsOf(topic), MAX_BYTES));
  }

  private List<UnnamedVersion.Version> versionsOf(String topic) throws InterruptedIOException {
    if (versions != null) {
      return versions;
    }
    String subject = "/subjects/" + RegistryOptions.segment(topic + "-value") + "/versions";
    List<UnnamedVersion.Version> all = new ArrayList<>();
    try {
      for (Object number : new JsonArray(registry.send("GET", subject, null))) {
        String path = subject + "/" + number;
        JsonObject found = get(path);
        all.add(
            0,
            new UnnamedVersion.Version(
                found.getInteger("version"), found.getInteger("id"), parsed(path, found)));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while reading the versions of the schema");
    }
    versions = all;
    return all;
  }

  /** The same of a row of CSV, whose cells are read by the schema. */
  public ByteBuffer encodedRow(String topic, int schemaId, ByteBuffer row)
      throws InterruptedException {
    return encode(topic, schemaId, schema -> schema.fromRow(row, MAX_BYTES));
  }

  private interface Encoding {
    byte[] with(ParsedSchema schema) throws IOException;
  }

  private ByteBuffer encode(String topic, int schemaId, Encoding encoding)
      throws InterruptedException {
    try {
      byte[] content = encoding.with(schema(path(schemaId, topic + "-value")));
      return ByteBuffer.wrap(SchemaPrefix.write(schemaId, content));
    } catch (IOException | AmbiguousValueException e) {
      throw new StreamException(ErrorCode.INVALID_RECORD, String.valueOf(e.getMessage()), e);
    }
  }

  /** The schema at a path of the registry. */
  public ParsedSchema schema(String path) throws InterruptedException {
    ParsedSchema known = schemas.get(path);
    if (known == null) {
      known = parsed(path, get(path));
      schemas.put(path, known);
    }
    return known;
  }

  /**
   * Parses a schema with what it refers to.
   *
   * @param name for messages
   * @param schema as in requests and answers of the registry
   */
  public ParsedSchema parsed(String name, JsonObject schema) throws InterruptedException {
    try {
      return RegisteredSchemas.parse(schema.encode(), path -> registry.send("GET", path, null));
    } catch (InvalidSchemaException e) {
      throw new StreamException(
          ErrorCode.INVALID_RECORD, "the schema " + name + " is not read: " + e.getMessage(), e);
    }
  }

  private JsonObject get(String path) throws InterruptedException {
    return new JsonObject(registry.send("GET", path, null));
  }
}
