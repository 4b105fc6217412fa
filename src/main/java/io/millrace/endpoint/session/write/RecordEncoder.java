package io.millrace.endpoint.session.write;

import io.millrace.bus.client.LatestRecord.Found;
import io.millrace.endpoint.BoundedCalls;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.KeyHolders;
import io.millrace.endpoint.session.KeyPartitions;
import io.millrace.endpoint.session.RecordSchemas;
import io.millrace.endpoint.session.Request;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.UnparsedSchemaException;
import io.millrace.endpoint.session.search.KeyLookup;
import io.millrace.filter.Query;
import io.millrace.model.ErrorCode;
import io.millrace.model.PublicReason;
import io.millrace.model.StreamException;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.message.PlainRecord;
import io.millrace.record.RecordHeader;
import io.millrace.record.RecordReader;
import io.millrace.schema.format.SchemaPrefix;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.ObjIntConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The encoder of one request's keys and values, which are JSON, by the schemas of their topic.
 *
 * <p>One key has several {@link KeyForms}. Lookups try them in turn. In a topic with a key index, a
 * write takes the form that is stored, so that it replaces that record. A deleted key keeps the
 * form of its tombstone, since a write that has found it before the deletion may still be under
 * way.
 *
 * <p>Threading: its loop's event loop. Buffers must not change until the futures complete.
 */
public final class RecordEncoder {
  /** The most forms that the orders of members may add to one request. */
  private static final int MAX_REORDERED_FORMS = 100_000;

  private static final int READS_AT_ONCE = 16;

  /** The loop serves its other clients after each such part of a request. */
  private static final int TURN_BYTES = 64 * 1024;

  private final SessionLoop loop;
  private final RecordSchemas schemas;
  private final ClientAccess access;
  private final TopicImage topic;
  private final String name;
  private final ObjIntConsumer<StreamException> onInvalid;

  /**
   * @param access of a client whose right to the topic has been checked
   */
  public RecordEncoder(SessionLoop loop, ClientAccess access, TopicImage topic) {
    this(
        loop,
        access,
        topic,
        (refusal, index) -> {
          throw refusal;
        });
  }

  /**
   * @param onInvalid gets the refusal and the index of each invalid record. If it returns, the
   *     encoding continues, and the caller must drop that index from the result.
   */
  public RecordEncoder(
      SessionLoop loop,
      ClientAccess access,
      TopicImage topic,
      ObjIntConsumer<StreamException> onInvalid) {
    this.onInvalid = onInvalid;
    this.loop = loop;
    this.schemas = loop.schemas();
    this.access = access;
    this.topic = topic;
    this.name = topic.name().value();
  }

  /** A record with its value encoded. */
  private record Encoded(PlainRecord given, KeyForms key, @Nullable ByteBuffer value) {
    long growthBytes(int forms) {
      return key.usable().stream()
              .limit(forms)
              .mapToLong(form -> size(form) - size(given.getKey()))
              .sum()
          + size(value)
          - size(given.getValue());
    }

    private static long size(@Nullable ByteBuffer bytes) {
      return bytes == null ? 0 : bytes.remaining();
    }

    PlainRecord withKeyAmong(Stored stored) {
      ByteBuffer form =
          key.usable().isEmpty()
              ? null
              : stored
                  .among(key, key.usable())
                  .findFirst()
                  .or(() -> stored.deletedForm(key))
                  .orElse(key.usable().get(0));
      return new PlainRecord(
          form, value, given.getHeaders(), given.getTimestampMs(), given.getPartition());
    }
  }

  /**
   * The forms that a key index has.
   *
   * @param tagged those whose record names the schema of its key in a header, where that matters
   * @param deleted the forms that have a tombstone
   */
  private record Stored(Set<ByteBuffer> all, Set<ByteBuffer> tagged, Set<ByteBuffer> deleted) {
    static final Stored NONE = new Stored(Set.of(), Set.of(), Set.of());

    /** The tombstone of a bare text may be that of another key, and does not count. */
    Optional<ByteBuffer> deletedForm(KeyForms key) {
      return key.usable().stream()
          .filter(form -> deleted.contains(form) && !key.texts().contains(form))
          .findFirst();
    }

    /** Those of some forms under which this key is stored, and no other. */
    Stream<ByteBuffer> among(KeyForms key, List<ByteBuffer> forms) {
      return forms.stream()
          .filter(form -> all.contains(form) && key.matches(form, tagged.contains(form)));
    }

    boolean lacksSchemaId(KeyForms key, ByteBuffer form) {
      return tagged.contains(form) && key.bare().contains(form);
    }
  }

  /**
   * Encodes records. A key stays as it is if the topic's keys have no schema, or it names one.
   *
   * @param schemaId of the values; 0 for the latest of the topic
   * @param timeoutMs for the key index; 0 for the default
   * @return fails with INVALID_RECORD if a schema does not allow a key or value, or a record would
   *     miss a stored form of its key; with THROTTLED if the buffer for writes is full
   */
  public Future<List<PlainRecord>> encode(List<PlainRecord> records, int schemaId, int timeoutMs) {
    // Requests are encoded in turns, so the records of many can be in memory at once.
    long sizeBytes =
        records.stream()
            .mapToLong(one -> Encoded.size(one.getKey()) + Encoded.size(one.getValue()))
            .sum();
    Runnable release;
    try {
      release = loop.reserveForWrites(PlainRequest.costBytes(0, records.size()) + sizeBytes);
    } catch (StreamException full) {
      return Future.failedFuture(full);
    }
    return Future.succeededFuture(records)
        .compose(all -> encodeReserved(all, schemaId, timeoutMs))
        .andThen(ended -> release.run());
  }

  private Future<List<PlainRecord>> encodeReserved(
      List<PlainRecord> records, int schemaId, int timeoutMs) {
    long deadlineNanos = Request.deadline(loop, timeoutMs);
    // This node may not have read the first schema of the keys, or that of a key to be deleted.
    boolean hasSchema = encodesKeys();
    boolean needsAllSchemas =
        records.stream()
            .anyMatch(one -> one.getKey() != null && (!hasSchema || one.getValue() == null));
    return (needsAllSchemas ? loop.readSchemas() : Future.<Void>succeededFuture())
        .compose(read -> new Encoding(records, schemaId).run())
        .compose(
            all ->
                storedForms(all.stream().map(Encoded::key).toList(), deadlineNanos)
                    .map(stored -> withStoredKeys(all, stored)));
  }

  private List<PlainRecord> withStoredKeys(List<Encoded> all, Stored stored) {
    List<PlainRecord> records = all.stream().map(one -> one.withKeyAmong(stored)).toList();
    Set<ByteBuffer> earlier = new HashSet<>();
    boolean isAuthorized = false;
    for (int index = 0; index < all.size(); index++) {
      StreamException miss =
          miss(all.get(index), stored, !earlier.add(records.get(index).getKey()));
      if (miss != null) {
        // The forms of a key are only for those who may write it.
        if (!isAuthorized) {
          WrittenKeys.requireTopic(access, name, records);
          isAuthorized = true;
        }
        onInvalid.accept(ofRecord(index, miss), index);
      }
    }
    return records;
  }

  /** Why a record is not allowed, or may leave a stored form of its key; otherwise null. */
  private @Nullable StreamException miss(Encoded one, Stored stored, boolean isRepeated) {
    KeyForms key = one.key();
    List<ByteBuffer> forms =
        Stream.concat(stored.among(key, key.usable()), stored.among(key, key.bare()))
            .distinct()
            .toList();
    if (forms.isEmpty() && key.refusal() != null) {
      return key.refusal();
    } else if (one.value() == null && forms.size() > 1) {
      return missed(
          "the key is stored in several forms, and one deletion would leave the others; delete each without encode, by keyBase64",
          forms.stream().map(RecordEncoder::base64).collect(Collectors.joining(", ")));
    } else if (!forms.isEmpty() && stored.lacksSchemaId(key, forms.get(0))) {
      return missed(
          "the key is stored without the id of its schema; send the stored record's header %s, and keyBase64"
              .formatted(SchemaPrefix.KEY_HEADER),
          base64(forms.get(0)));
    } else if (one.value() == null
        && forms.isEmpty()
        && key.isSpelled()
        && !isRepeated
        && topic.settings().get(TopicSettings.KEY_INDEX_ENABLE)) {
      return missed(
          "the key is absent, or stored with other spaces or another order of its members; give it as a read shows it, or write this deletion anyway by keyBase64",
          base64(key.usable().get(0)));
    }
    return null;
  }

  private static StreamException missed(String reason, CharSequence keys) {
    return new StreamException(
        ErrorCode.INVALID_RECORD, reason + ": " + keys, new PublicReason(reason), null);
  }

  private static StreamException ofRecord(int index, StreamException refusal) {
    return refusal.reworded(text -> "record " + index + ": " + text);
  }

  private static CharSequence base64(ByteBuffer bytes) {
    return StandardCharsets.US_ASCII.decode(Base64.getEncoder().encode(bytes.duplicate()));
  }

  /** The encoding of a request's records, in turns. */
  private final class Encoding {
    private final List<PlainRecord> records;
    private final int schemaId;
    private final List<Encoded> all = new ArrayList<>();
    private final Promise<List<Encoded>> done = Promise.promise();
    private long growthBytes;
    private int reorderedForms;

    Encoding(List<PlainRecord> records, int schemaId) {
      this.records = records;
      this.schemaId = schemaId;
    }

    Future<List<Encoded>> run() {
      takeTurn();
      return done.future();
    }

    private void takeTurn() {
      UnparsedSchemaException.onceParsed(this::encodeSome)
          .onComplete(
              isDone -> {
                if (isDone) {
                  done.complete(all);
                } else {
                  loop.tasks().afterReading(0, this::takeTurn);
                }
              },
              done::fail);
    }

    /** Returns whether all records are encoded. */
    private boolean encodeSome() {
      RecordSchemas.View view = schemas.view(access);
      KeyEncoder keys = new KeyEncoder(schemas, view, topic);
      long turnBytes = 0;
      while (all.size() < records.size() && turnBytes + view.retriedBytes() < TURN_BYTES) {
        PlainRecord record = records.get(all.size());
        ByteBuffer key = record.getKey();
        ByteBuffer value = record.getValue();
        turnBytes += Encoded.size(key) + Encoded.size(value);
        try {
          KeyForms forms =
              key == null ? KeyForms.NONE : keys.forms(key, PlainBatch.headers(record));
          Encoded one =
              new Encoded(
                  record,
                  forms,
                  value == null ? null : schemas.encode(view, name, schemaId, value));
          growthBytes += one.growthBytes(keys.versionCount());
          reorderedForms += Math.max(0, forms.usable().size() - keys.versionCount() - 1);
          if (reorderedForms > MAX_REORDERED_FORMS) {
            throw StreamException.ofPublic(
                ErrorCode.MESSAGE_TOO_LARGE,
                "the members of the keys have too many orders to look up; send fewer records at a time");
          } else if (growthBytes > schemas.maxGrowthBytes()) {
            throw StreamException.ofPublic(
                ErrorCode.MESSAGE_TOO_LARGE,
                "the values grow by more than %s bytes when they are encoded; send fewer at a time"
                    .formatted(schemas.maxGrowthBytes()));
          }
          all.add(one);
        } catch (StreamException e) {
          StreamException refusal = ofRecord(all.size(), e);
          if (e.code() != ErrorCode.INVALID_RECORD) {
            throw refusal;
          }
          onInvalid.accept(refusal, all.size());
          all.add(new Encoded(record, key == null ? KeyForms.NONE : KeyForms.only(key), value));
        }
      }
      return all.size() == records.size();
    }
  }

  private Future<Stored> storedForms(List<KeyForms> wanted, long deadlineNanos) {
    List<KeyForms> keys = wanted.stream().filter(key -> key.usable().size() > 1).toList();
    if (keys.isEmpty() || !topic.settings().get(TopicSettings.KEY_INDEX_ENABLE)) {
      return Future.succeededFuture(Stored.NONE);
    }
    List<ByteBuffer> forms =
        keys.stream()
            .flatMap(key -> Stream.concat(key.usable().stream(), key.bare().stream()))
            .toList();
    Map<ByteBuffer, List<Integer>> tombstones = new HashMap<>();
    return KeyHolders.find(loop, topic, forms, deadlineNanos, tombstones)
        .compose(
            holders ->
                tagged(keys, holders, deadlineNanos)
                    .map(tagged -> new Stored(holders.keySet(), tagged, tombstones.keySet())))
        .recover(
            cause ->
                KeyPartitions.isIndexMissing(cause)
                    ? withoutIndex(StreamException.of(cause))
                    : Future.failedFuture(cause));
  }

  /** Reads the records of those stored forms that may be another key. */
  private Future<Set<ByteBuffer>> tagged(
      List<KeyForms> keys, Map<ByteBuffer, List<Integer>> holders, long deadlineNanos) {
    record Held(ByteBuffer form, int partition) {}
    List<Held> doubtful =
        keys.stream()
            .flatMap(key -> Stream.concat(key.texts().stream(), key.bare().stream()))
            .distinct()
            .flatMap(
                form ->
                    holders.getOrDefault(form, List.of()).stream().map(at -> new Held(form, at)))
            .toList();
    Set<ByteBuffer> tagged = new HashSet<>();
    return BoundedCalls.forEach(
            doubtful,
            READS_AT_ONCE,
            one ->
                loop.clients()
                    .keys()
                    .latest(topic, OptionalInt.of(one.partition()), one.form(), deadlineNanos)
                    .map(
                        latest ->
                            latest instanceof Found found
                                && isTagged(found)
                                && tagged.add(one.form())))
        .map(tagged);
  }

  private static Future<Stored> withoutIndex(StreamException cause) {
    return cause.code() == ErrorCode.INVALID_REQUEST
        ? Future.succeededFuture(Stored.NONE)
        : Future.failedFuture(
            new StreamException(
                cause.code(),
                "the stored form of a key is not known; give its stored bytes as keyBase64, and its partition: "
                    + cause.getMessage(),
                cause));
  }

  /**
   * Looks up a key that is given as JSON or as a bare text.
   *
   * @param mayBeStoredBytes whether a record with exactly these bytes counts, whichever key they
   *     are by its header
   * @return as {@link KeyLookup#find}
   */
  public Future<Optional<Found>> find(
      KeyLookup lookup, ByteBuffer key, boolean mayBeStoredBytes, @Nullable Integer partition) {
    return formsToRead(key)
        .compose(
            forms ->
                first(
                    lookup,
                    Stream.concat(forms.usable().stream(), forms.bare().stream())
                        .distinct()
                        .iterator(),
                    partition,
                    (form, found) ->
                        (mayBeStoredBytes && form.equals(key))
                            || forms.matches(form, isTagged(found))));
  }

  /** Narrows a query to the records of a key, which is given as for {@link #find}. */
  public Future<Query> withKey(Query query, ByteBuffer key, boolean mayBeStoredBytes) {
    return loop.readSchemas()
        .compose(read -> formsToRead(key))
        .map(
            forms -> {
              List<ByteBuffer> tagged =
                  Stream.concat(forms.usable().stream(), forms.bare().stream())
                      .filter(
                          form ->
                              (mayBeStoredBytes && form.equals(key)) || forms.matches(form, true))
                      .toList();
              return query.withStoredKeys(forms.usable(), tagged);
            });
  }

  private Future<KeyForms> formsToRead(ByteBuffer key) {
    return UnparsedSchemaException.onceParsed(
            () -> new KeyEncoder(schemas, schemas.view(access), topic, true).forms(key, List.of()))
        .recover(
            cause ->
                StreamException.of(cause).code() == ErrorCode.INVALID_RECORD
                    ? Future.succeededFuture(KeyForms.only(key))
                    : Future.failedFuture(cause));
  }

  private static boolean isTagged(Found found) {
    try (RecordReader record = KeyLookup.read(found)) {
      return record.headers().stream().anyMatch(one -> one.key().equals(SchemaPrefix.KEY_HEADER));
    }
  }

  private static Future<Optional<Found>> first(
      KeyLookup lookup,
      Iterator<ByteBuffer> forms,
      @Nullable Integer partition,
      BiPredicate<ByteBuffer, Found> counts) {
    ByteBuffer form = forms.next();
    return lookup
        .find(form, partition)
        .map(found -> found.filter(one -> counts.test(form, one)))
        .compose(
            found ->
                found.isEmpty() && forms.hasNext()
                    ? first(lookup, forms, partition, counts)
                    : Future.succeededFuture(found));
  }

  /** Whether the topic's keys have a schema that is not deleted. */
  public boolean encodesKeys() {
    return schemas.keyVersions(topic.name()).stream().anyMatch(version -> !version.deleted());
  }

  /** Whether a key is given without the schema that the topic's keys have. */
  public boolean lacksSchema(ByteBuffer key, List<RecordHeader> headers) {
    return !SchemaPrefix.isOfKey(headers, key) && encodesKeys();
  }

  /**
   * The bytes under which the index has a key that is given as for {@link #find}, or its tombstone.
   * They are the given ones if those are stored. A new key is encoded.
   */
  Future<ByteBuffer> storedKey(ByteBuffer key, long deadlineNanos) {
    return formsToRead(key)
        .compose(
            forms ->
                storedForms(List.of(forms), deadlineNanos)
                    .map(
                        stored ->
                            stored.all().contains(key)
                                ? key
                                : stored
                                    .among(forms, forms.usable())
                                    .findFirst()
                                    .or(() -> stored.deletedForm(forms))
                                    .orElse(forms.usable().getFirst())));
  }
}
