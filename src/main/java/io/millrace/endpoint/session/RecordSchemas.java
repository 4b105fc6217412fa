package io.millrace.endpoint.session;

import io.millrace.model.ErrorCode;
import io.millrace.model.Metrics;
import io.millrace.model.StreamException;
import io.millrace.model.schema.SchemaContent;
import io.millrace.model.schema.SubjectName;
import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.record.RecordHeader;
import io.millrace.schema.ContextId;
import io.millrace.schema.LatestSchemas;
import io.millrace.schema.SchemaImage;
import io.millrace.schema.SchemaMemoryException;
import io.millrace.schema.SchemaParser;
import io.millrace.schema.SchemaVersion;
import io.millrace.schema.format.InvalidSchemaException;
import io.millrace.schema.format.JsonValue;
import io.millrace.schema.format.ParsedSchema;
import io.millrace.schema.format.SchemaFormat;
import io.millrace.schema.format.SchemaPrefix;
import io.vertx.core.Future;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The schemas of records: with those that this node knows, it shows keys and values as JSON, and
 * makes values of JSON. Parsing a schema takes too long for an event loop: a worker does it when
 * the schema is first needed, and an {@link UnparsedSchemaException} says so.
 *
 * <p>Threading: thread-safe; one for all event loops.
 */
public final class RecordSchemas implements ContentDecoder {

  private final LatestSchemas latest;
  private final SchemaParser parser;
  private final Function<Supplier<String>, Future<String>> workers;
  private final Map<ContextId, FirstParse> firstParses = new ConcurrentHashMap<>();
  private volatile Metrics.Counter decoded = amount -> {};

  /**
   * Creates them.
   *
   * @param latest of the node
   * @param parser of the node
   * @param workers runs a task on a worker
   */
  public RecordSchemas(
      LatestSchemas latest,
      SchemaParser parser,
      Function<Supplier<String>, Future<String>> workers) {
    this.latest = latest;
    this.parser = parser;
    this.workers = workers;
  }

  /** Counts from now on what is decoded. */
  public void measure(Metrics metrics) {
    decoded =
        metrics.counter(
            "millrace.schema.decoded",
            "Keys and values that were shown as JSON by their schema. Consumers that read the end of"
                + " a partition share what their event loop has decoded.");
  }

  /**
   * The first time that a schema was parsed.
   *
   * @param image with what the schema refers to; weak, or deleted schemas would stay in memory
   * @param problem why the schema is invalid; empty if it is not
   */
  private record FirstParse(WeakReference<SchemaImage> image, Future<String> problem) {
    private boolean hasFailed() {
      return problem.isComplete() && !"".equals(problem.result());
    }
  }

  /**
   * A schema that has been parsed before, even if the parser has dropped it since: otherwise
   * records with more schemas than it keeps would wait for ever.
   *
   * @throws UnparsedSchemaException if it has not
   */
  private ParsedSchema parsed(SchemaImage image, ContextId id, SchemaContent schema)
      throws InvalidSchemaException {
    FirstParse first = firstParses.get(id);
    if (first == null || (first.hasFailed() && !first.image().refersTo(image))) {
      first =
          new FirstParse(
              new WeakReference<>(image), workers.apply(() -> problem(image, id, schema)));
      firstParses.put(id, first);
    }
    if (!first.problem().isComplete()) {
      throw new UnparsedSchemaException(first.problem());
    } else if (first.hasFailed()) {
      throw new InvalidSchemaException(String.valueOf(first.problem().result()));
    }
    return parser.parseStored(image, id.context(), schema);
  }

  private String problem(SchemaImage image, ContextId id, SchemaContent schema) {
    try {
      parser.parseStored(image, id.context(), schema);
      return "";
    } catch (InvalidSchemaException e) {
      return String.valueOf(e.getMessage());
    } catch (SchemaMemoryException e) {
      // One that fits later is parsed where it is needed, like one that the parser has dropped.
      return e.isRetriable() ? "" : String.valueOf(e.getMessage());
    }
  }

  @Override
  public Optional<Decoded> decode(
      boolean isKey, ByteBuffer content, Iterable<RecordHeader> headers) {
    return SchemaPrefix.of(isKey, headers, content)
        .map(prefix -> decode(latest.get(), prefix, this::parsed));
  }

  /** A decoder for workers, which parse schemas themselves. */
  public ContentDecoder forWorkers() {
    return (isKey, content, headers) ->
        SchemaPrefix.of(isKey, headers, content)
            .map(
                prefix ->
                    decode(
                        latest.get(),
                        prefix,
                        (image, id, schema) -> parser.parseStored(image, id.context(), schema)));
  }

  private interface SchemaSupplier {
    ParsedSchema get(SchemaImage image, ContextId id, SchemaContent schema)
        throws InvalidSchemaException;
  }

  private Decoded decode(SchemaImage image, SchemaPrefix prefix, SchemaSupplier schemas) {
    ContextId id = new ContextId(SubjectName.DEFAULT_CONTEXT, prefix.id());
    if (prefix.guid() != null) {
      id = image.find(prefix.guid(), SchemaFormat.NAMES).stream().findFirst().orElse(id);
    }
    SchemaContent schema = image.schema(id.context(), id.id()).orElse(null);
    if (schema == null) {
      Object named = prefix.guid() == null ? id.id() : prefix.guid();
      return failed(0, "no schema has the id " + named);
    }
    try {
      ParsedSchema parsed = schemas.get(image, id, schema);
      int indexesAt = prefix.indexes().position();
      int contentAt = prefix.content().position();
      JsonValue value =
          parser.convert(
              maxBytes ->
                  parsed.toJson(
                      prefix.indexes().position(indexesAt),
                      prefix.content().position(contentAt),
                      maxBytes));
      decoded.add(1);
      return new Decoded(id.id(), value.json(), value.message(), value.unknownFields(), "");
    } catch (InvalidSchemaException | IOException | SchemaMemoryException e) {
      return failed(id.id(), String.valueOf(e.getMessage()));
    }
  }

  private static Decoded failed(int id, String error) {
    return new Decoded(id, ByteBuffer.allocate(0), "", Map.of(), error);
  }

  /**
   * Makes a value of JSON, with the id of its schema before it.
   *
   * @param schemaId 0 for the latest schema of the topic's values
   * @throws StreamException INVALID_REQUEST if there is no such schema, INVALID_RECORD if it does
   *     not allow the value
   */
  public ByteBuffer encode(String topic, int schemaId, ByteBuffer json) {
    SchemaImage image = latest.get();
    String subject = topic + "-value";
    List<SchemaVersion> versions = image.liveVersions(subject);
    if (schemaId == 0 && versions.isEmpty()) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the subject '" + subject + "' has no schema; register one, or name a schemaId");
    }
    int id = schemaId == 0 ? versions.get(versions.size() - 1).id() : schemaId;
    ContextId inContext = new ContextId(SubjectName.DEFAULT_CONTEXT, id);
    SchemaContent schema =
        image
            .schema(inContext.context(), id)
            .orElseThrow(
                () -> new StreamException(ErrorCode.INVALID_REQUEST, "no schema has the id " + id));
    try {
      ParsedSchema parsed = parsed(image, inContext, schema);
      byte[] content = parser.convert(maxBytes -> parsed.fromJson(new JsonValue(json), maxBytes));
      return ByteBuffer.wrap(SchemaPrefix.write(id, content));
    } catch (SchemaMemoryException e) {
      ErrorCode error = e.isRetriable() ? ErrorCode.THROTTLED : ErrorCode.INVALID_RECORD;
      throw new StreamException(error, String.valueOf(e.getMessage()), e);
    } catch (InvalidSchemaException | IOException e) {
      throw new StreamException(ErrorCode.INVALID_RECORD, String.valueOf(e.getMessage()), e);
    }
  }

  /** How much larger than their JSON the values of one request may become, by defaults. */
  public int maxGrowthBytes() {
    return parser.maxValueBytes();
  }
}
