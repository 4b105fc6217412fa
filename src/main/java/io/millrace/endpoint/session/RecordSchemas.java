package io.millrace.endpoint.session;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.model.ErrorCode;
import io.millrace.model.Metrics;
import io.millrace.model.PublicReason;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.link.MirrorImage;
import io.millrace.model.schema.SchemaContent;
import io.millrace.model.schema.SubjectName;
import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.protocol.stream.ContentDecoder.Decoded;
import io.millrace.record.RecordHeader;
import io.millrace.schema.ContextId;
import io.millrace.schema.LatestSchemas;
import io.millrace.schema.SchemaImage;
import io.millrace.schema.SchemaMemoryException;
import io.millrace.schema.SchemaParser;
import io.millrace.schema.SchemaVersion;
import io.millrace.schema.format.AmbiguousValueException;
import io.millrace.schema.format.InvalidSchemaException;
import io.millrace.schema.format.InvalidValueException;
import io.millrace.schema.format.JsonValue;
import io.millrace.schema.format.ParsedSchema;
import io.millrace.schema.format.SchemaFormat;
import io.millrace.schema.format.SchemaPrefix;
import io.millrace.schema.format.UnnamedVersion;
import io.millrace.schema.format.ValueTooLargeException;
import io.millrace.schema.format.VisibleFields;
import io.vertx.core.Future;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The schemas of records: with those that this node knows, it shows keys and values as JSON, and
 * makes values of JSON. Parsing a schema takes too long for an event loop: a worker does it when
 * the schema is first needed, and an {@link UnparsedSchemaException} says so.
 *
 * <p>Threading: thread-safe; one for all event loops.
 */
public final class RecordSchemas {
  private static final Logger LOG = LoggerFactory.getLogger(RecordSchemas.class);

  /** The exceptions of a refused value cost about as much as encoding this much. */
  private static final int RETRY_BYTES = 256;

  private final LatestSchemas latest;
  private final FallbackVersions fallbacks;
  private final SchemaParser parser;
  private final Function<TopicName, Optional<MirrorImage>> foreignIds;
  private final Function<Supplier<String>, Future<String>> workers;
  private final Map<ContextId, FirstParse> firstParses = new ConcurrentHashMap<>();
  private volatile Owners owners =
      new Owners(new WeakReference<>(SchemaImage.EMPTY), new ConcurrentHashMap<>());
  private volatile Metrics.Counter decoded = amount -> {};

  /**
   * Creates them.
   *
   * @param latest of the node
   * @param parser of the node
   * @param foreignIds the origin of a mirror whose ids are those of another registry
   * @param workers runs a task on a worker
   */
  public RecordSchemas(
      LatestSchemas latest,
      SchemaParser parser,
      Function<TopicName, Optional<MirrorImage>> foreignIds,
      Function<Supplier<String>, Future<String>> workers) {
    this.latest = latest;
    this.parser = parser;
    this.foreignIds = foreignIds;
    this.workers = workers;
    this.fallbacks = new FallbackVersions(parser, workers);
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

  /** The topics whose subjects have each schema that was asked for, in one image. */
  private record Owners(WeakReference<SchemaImage> image, Map<ContextId, Set<String>> topics) {}

  /** Finding them takes a look at all versions, so they are kept until the image changes. */
  private Set<String> topicsOf(SchemaImage image, ContextId id) {
    Owners known = owners;
    if (!known.image().refersTo(image)) {
      known = new Owners(new WeakReference<>(image), new ConcurrentHashMap<>());
      owners = known;
    }
    return known
        .topics()
        .computeIfAbsent(
            id,
            first ->
                image
                    .versions(id.context(), id.id())
                    .map(version -> SubjectName.of(version.subject()).topic())
                    .collect(Collectors.toUnmodifiableSet()));
  }

  /** The schemas that a client may see at this moment. */
  public View view(ClientAccess access) {
    return new View(access.describableTopics().orElse(null), this::parsed);
  }

  /** The same for a worker, which parses schemas itself; call it on the client's event loop. */
  public View viewForWorker(ClientAccess access) {
    return new View(
        access.describableTopics().orElse(null),
        (image, id, schema) -> parser.parseStored(image, id.context(), schema));
  }

  /** Completes, on any thread, when this node has all schemas that are registered now. */
  public CompletionStage<?> readToEnd() {
    return latest.newest();
  }

  /** Whether this node has had all schemas at some time since its start. */
  boolean isLoaded() {
    return latest.isLoaded();
  }

  /** A version of a topic's values, by its number or as {@link ReaderVersions#LATEST}. */
  Optional<SchemaVersion> valueVersion(TopicName topic, int number) {
    List<SchemaVersion> versions = latest.get().versions(topic.value() + "-value");
    for (int at = versions.size() - 1; at >= 0; at--) {
      SchemaVersion one = versions.get(at);
      if (number == ReaderVersions.LATEST ? !one.deleted() : one.version() == number) {
        return Optional.of(one);
      }
    }
    return Optional.empty();
  }

  /** Whether a schema was ever registered for the keys of a topic, and is not gone. */
  public boolean hasKeySchema(TopicName topic) {
    return !latest.get().idsOf(topic.value() + "-key").isEmpty();
  }

  /** The versions of a topic's keys, the latest first; those that are deleted are among them. */
  public List<SchemaVersion> keyVersions(TopicName topic) {
    return latest.get().versions(topic.value() + "-key").stream()
        .sorted(Comparator.comparingInt(SchemaVersion::version).reversed())
        .toList();
  }

  /** The schemas that all readers of a topic may see. */
  public View viewOf(TopicName topic) {
    return new View(topic.value()::equals, this::parsed);
  }

  /** All schemas, for records that are decoded once for many clients. */
  public View sharedView() {
    return new View(null, this::parsed);
  }

  /**
   * The schemas of those topics that a client may describe; others seem not to exist. It keeps its
   * decisions, so it is for one request or delivery.
   *
   * <p>Threading: one thread at a time.
   */
  public final class View {
    private final @Nullable Predicate<String> mayDescribe;
    private final SchemaSupplier schemas;
    private final Map<ContextId, Boolean> decided = new HashMap<>();
    private final Map<String, Map<Integer, ContextId>> idsBySubject = new HashMap<>();
    private long retriedBytes;

    /**
     * @param mayDescribe by the name of a topic; null if the client may see all schemas
     */
    private View(@Nullable Predicate<String> mayDescribe, SchemaSupplier schemas) {
      this.mayDescribe = mayDescribe;
      this.schemas = schemas;
    }

    /** A decoder for the records of a topic, whose subjects tell the context of an id. */
    public ContentDecoder of(TopicName topic) {
      return decoder(topic, Use.SHOWING);
    }

    /**
     * A decoder for filters, which must skip no record for a reason that passes. It throws {@link
     * UnknownSchemaException}, THROTTLED while there is no memory for schemas, and POLICY_VIOLATION
     * for an id of another registry.
     *
     * @param isCurrent whether {@link #readToEnd} was done since the records were read: an unknown
     *     schema does not exist then
     */
    public ContentDecoder forFilter(TopicName topic, boolean isCurrent) {
      return decoder(topic, isCurrent ? Use.FILTERING_CURRENT : Use.FILTERING);
    }

    private ContentDecoder decoder(TopicName topic, Use use) {
      String ofKeys = topic.value() + "-key";
      String ofValues = topic.value() + "-value";
      Optional<MirrorImage> foreign = foreignIds.apply(topic);
      return new ContentDecoder() {
        @Override
        public Optional<Decoded> decode(
            boolean isKey, ByteBuffer content, Iterable<RecordHeader> headers) {
          return SchemaPrefix.of(isKey, headers, content)
              .map(prefix -> read(isKey ? ofKeys : ofValues, prefix, null));
        }

        @Override
        public Optional<Decoded> decodeAs(
            int version,
            List<List<Object>> visible,
            ByteBuffer value,
            Iterable<RecordHeader> headers) {
          Reader reader = new Reader(topic, version, new VisibleFields(visible));
          return SchemaPrefix.of(false, headers, value)
              .map(prefix -> read(ofValues, prefix, reader));
        }

        private Decoded read(String subject, SchemaPrefix prefix, @Nullable Reader reader) {
          return foreign.isPresent() && hasId(subject, prefix)
              ? refuseForeign(use, prefix.id(), foreign.get())
              : decodeIn(View.this, use, subject, prefix, reader);
        }
      };
    }

    /** The work of trying values with earlier versions, as bytes of JSON. */
    public long retriedBytes() {
      return retriedBytes;
    }

    /** Whether this registry has a record's id. A GUID means the same in every registry. */
    private boolean hasId(String subject, SchemaPrefix prefix) {
      SchemaImage image = latest.get();
      return prefix.guid() == null && schema(image, meant(image, subject, prefix.id())).isPresent();
    }

    /** The schema that an id means in a subject's records, as for deserializers. */
    private ContextId meant(SchemaImage image, String subject, int id) {
      ContextId found = idsBySubject.computeIfAbsent(subject, image::idsOf).get(id);
      return found == null ? new ContextId(SubjectName.DEFAULT_CONTEXT, id) : found;
    }

    /** Whether this view has all schemas that the other one has been asked for. */
    public boolean covers(View other) {
      return other.decided.keySet().stream().allMatch(id -> schema(latest.get(), id).isPresent());
    }

    private Optional<SchemaContent> schema(SchemaImage image, ContextId id) {
      return image
          .schema(id.context(), id.id())
          .filter(
              found ->
                  decided.computeIfAbsent(
                      id,
                      first ->
                          mayDescribe == null
                              || topicsOf(image, id).stream().anyMatch(mayDescribe)));
    }
  }

  private interface SchemaSupplier {
    ParsedSchema get(SchemaImage image, ContextId id, SchemaContent schema)
        throws InvalidSchemaException;
  }

  private enum Use {
    SHOWING,
    FILTERING,
    FILTERING_CURRENT
  }

  /** A reader that has named a version. */
  private record Reader(TopicName topic, int version, VisibleFields visible) {}

  private Decoded decodeIn(
      View view, Use use, String subject, SchemaPrefix prefix, @Nullable Reader reader) {
    SchemaImage image = latest.get();
    ContextId id = view.meant(image, subject, prefix.id());
    if (prefix.guid() != null) {
      id =
          image.find(prefix.guid(), SchemaFormat.NAMES).stream()
              .filter(one -> view.schema(image, one).isPresent())
              .findFirst()
              .orElse(id);
    }
    SchemaContent schema = view.schema(image, id).orElse(null);
    if (schema == null && use == Use.FILTERING) {
      throw new UnknownSchemaException();
    } else if (schema == null) {
      Object named = prefix.guid() == null ? id.id() : prefix.guid();
      return failed(0, "no schema has the id " + named);
    }
    try {
      ParsedSchema parsed = view.schemas.get(image, id, schema);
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
      if (reader != null) {
        return resolved(view, id, parsed, value.json(), reader);
      }
      ByteBuffer text = value.isRespelt() ? prefix.content().position(contentAt) : null;
      return new Decoded(id.id(), value.json(), value.message(), value.unknownFields(), "", text);
    } catch (InvalidSchemaException | IOException | SchemaMemoryException e) {
      if (use != Use.SHOWING && e instanceof SchemaMemoryException full && full.isRetriable()) {
        throw new StreamException(ErrorCode.THROTTLED, String.valueOf(e.getMessage()), e);
      }
      boolean hidesParts = reader != null && !reader.visible().equals(VisibleFields.ALL);
      return failed(
          id.id(), hidesParts ? ContentDecoder.UNDECODABLE : String.valueOf(e.getMessage()));
    }
  }

  private Decoded resolved(
      View view, ContextId writtenId, ParsedSchema written, ByteBuffer json, Reader reader)
      throws InvalidSchemaException {
    try {
      SchemaVersion version =
          valueVersion(reader.topic(), reader.version())
              .orElseThrow(() -> new IOException("that is permanently deleted"));
      ContextId id = new ContextId(SubjectName.DEFAULT_CONTEXT, version.id());
      ByteBuffer resolved = json;
      if (!id.equals(writtenId) || !reader.visible().equals(VisibleFields.ALL)) {
        ParsedSchema schema = view.schemas.get(latest.get(), id, version.content());
        resolved =
            parser.convert(maxBytes -> schema.resolve(written, json, reader.visible(), maxBytes));
      }
      return new Decoded(id.id(), resolved, "", Map.of(), "", null);
    } catch (IOException e) {
      return failed(
          writtenId.id(),
          "it cannot be read as version %s: %s".formatted(reader.version(), e.getMessage()));
    }
  }

  /** The refusal of another registry's id. A filter fails, since it would skip the record. */
  private static Decoded refuseForeign(Use use, int id, MirrorImage mirror) {
    String reason =
        "id %s is of the link's source, whose schemas are not copied; if both registries agree, give link '%s' schemas=false"
            .formatted(id, mirror.link());
    if (use != Use.SHOWING) {
      throw new StreamException(ErrorCode.POLICY_VIOLATION, reason);
    }
    return failed(0, reason);
  }

  private static Decoded failed(int id, String error) {
    return new Decoded(id, ByteBuffer.allocate(0), "", Map.of(), error, null);
  }

  /**
   * Makes a value of JSON, with the id of its schema before it.
   *
   * @param schemaId 0 for the latest schema of the topic's values, or else one of its {@link
   *     FallbackVersions}
   * @throws StreamException INVALID_REQUEST if there is no such schema, INVALID_RECORD if it does
   *     not allow the value
   */
  public ByteBuffer encode(View view, String topic, int schemaId, ByteBuffer json) {
    String subject = topic + "-value";
    if (schemaId != 0) {
      return encodeBy(view, subject, schemaId, json, null);
    }
    UnnamedVersion.Versions versions = () -> comparedVersions(view, subject, json);
    try {
      return encodeWithFallback(view, subject, json, versions);
    } catch (AmbiguousValueException e) {
      PublicReason reason = new PublicReason(e.publicMessage());
      throw new StreamException(
          ErrorCode.INVALID_RECORD, String.valueOf(e.getMessage()), reason, e);
    }
  }

  /** The versions with which a doubtful value is compared, the latest first. */
  private List<UnnamedVersion.Version> comparedVersions(
      View view, String subject, ByteBuffer json) {
    SchemaImage image = latest.get();
    List<UnnamedVersion.Version> versions = new ArrayList<>();
    for (SchemaVersion one : FallbackVersions.recent(image, subject)) {
      view.retriedBytes += RETRY_BYTES + json.remaining();
      ContextId id = view.meant(image, subject, one.id());
      try {
        versions.add(
            new UnnamedVersion.Version(one.version(), one.id(), parsed(image, id, one.content())));
      } catch (InvalidSchemaException e) {
        LOG.debug("version {} of {} cannot be compared", one.version(), subject, e);
      }
    }
    return versions;
  }

  private ByteBuffer encodeWithFallback(
      View view, String subject, ByteBuffer json, UnnamedVersion.Versions versions) {
    try {
      return encodeBy(view, subject, 0, json, versions);
    } catch (StreamException refusal) {
      if (refusal.code() == ErrorCode.INVALID_RECORD) {
        for (int id : fallbacks.of(latest.get(), subject)) {
          Optional<ByteBuffer> encoded = retry(view, subject, id, json, versions);
          if (encoded.isPresent()) {
            fallbacks.onUsed(subject, id);
            return encoded.get();
          }
        }
      }
      throw refusal;
    }
  }

  /** A value in an earlier version; empty if it does not fit. */
  private Optional<ByteBuffer> retry(
      View view, String subject, int id, ByteBuffer json, UnnamedVersion.Versions versions) {
    view.retriedBytes += RETRY_BYTES + json.remaining();
    try {
      return Optional.of(encodeBy(view, subject, id, json, versions));
    } catch (StreamException e) {
      if (e.code() != ErrorCode.INVALID_RECORD) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** As {@link #encode}, for a key. */
  public ByteBuffer encodeKey(View view, String topic, int schemaId, ByteBuffer json) {
    return encodeBy(view, topic + "-key", schemaId, json, null);
  }

  /** Whether a schema of a topic's keys has this format. */
  public boolean isKeyFormat(View view, String topic, int schemaId, SchemaFormat format) {
    SchemaImage image = latest.get();
    return view.schema(image, view.meant(image, topic + "-key", schemaId))
        .filter(schema -> schema.type().equals(format.name()))
        .isPresent();
  }

  /**
   * Encodes with one schema.
   *
   * @param others null if the producer has named the schema
   */
  private ByteBuffer encodeBy(
      View view,
      String subject,
      int schemaId,
      ByteBuffer json,
      UnnamedVersion.@Nullable Versions others) {
    SchemaImage image = latest.get();
    List<SchemaVersion> versions = image.liveVersions(subject);
    if (schemaId == 0 && versions.isEmpty()) {
      throw StreamException.ofPublic(
          ErrorCode.INVALID_REQUEST,
          "the subject '" + subject + "' has no schema; register one, or name a schemaId");
    }
    int id = schemaId == 0 ? versions.get(versions.size() - 1).id() : schemaId;
    ContextId inContext = view.meant(image, subject, id);
    SchemaContent schema =
        view.schema(image, inContext)
            .orElseThrow(
                () ->
                    StreamException.ofPublic(
                        ErrorCode.INVALID_REQUEST, "no schema has the id " + id));
    try {
      ParsedSchema parsed = parsed(image, inContext, schema);
      byte[] content =
          parser.convert(
              maxBytes ->
                  others == null
                      ? parsed.fromJson(new JsonValue(json), maxBytes)
                      : UnnamedVersion.encode(
                          parsed, json, ParsedSchema::fromJson, others, maxBytes));
      return ByteBuffer.wrap(SchemaPrefix.write(id, content));
    } catch (SchemaMemoryException e) {
      ErrorCode error = e.isRetriable() ? ErrorCode.THROTTLED : ErrorCode.INVALID_RECORD;
      throw new StreamException(error, String.valueOf(e.getMessage()), e);
    } catch (InvalidValueException e) {
      PublicReason reason = new PublicReason(e.publicMessage());
      throw new StreamException(
          ErrorCode.INVALID_RECORD, String.valueOf(e.getMessage()), reason, e);
    } catch (ValueTooLargeException e) {
      throw StreamException.ofPublic(ErrorCode.INVALID_RECORD, String.valueOf(e.getMessage()));
    } catch (InvalidSchemaException | IOException e) {
      throw new StreamException(ErrorCode.INVALID_RECORD, String.valueOf(e.getMessage()), e);
    }
  }

  /** How much larger than their JSON the values of one request may become, by defaults. */
  public int maxGrowthBytes() {
    return parser.maxValueBytes();
  }
}
