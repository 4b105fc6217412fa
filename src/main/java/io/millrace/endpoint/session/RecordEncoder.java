package io.millrace.endpoint.session;

import io.millrace.bus.client.LatestRecord.Found;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.message.PlainRecord;
import io.millrace.record.RecordHeader;
import io.millrace.record.RecordReader;
import io.millrace.schema.JsonSpellings;
import io.millrace.schema.format.SchemaFormat;
import io.millrace.schema.format.SchemaPrefix;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.Json;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The encoder of one request's keys and values, which are JSON, by the schemas of their topic.
 *
 * <p>A stored key begins with the id of its schema, so one key has a form for each version of the
 * subject {@code TOPIC-key}, and one without a schema. Lookups try the forms in turn. In a topic
 * with a key index, a write takes the form that is stored, so that it replaces that record. There
 * the orders of an object's members are forms too, and a new key gets the sorted one.
 *
 * <p>Threading: its loop's event loop. Buffers must not change until the futures complete.
 */
public final class RecordEncoder {
  /** The most forms that the orders of members may add to one request. */
  private static final int MAX_REORDERED_FORMS = 100_000;

  private final SessionLoop loop;
  private final RecordSchemas schemas;
  private final ClientAccess access;
  private final TopicImage topic;
  private final String name;

  /**
   * @param access of a client whose right to the topic has been checked
   */
  public RecordEncoder(SessionLoop loop, ClientAccess access, TopicImage topic) {
    this.loop = loop;
    this.schemas = loop.schemas();
    this.access = access;
    this.topic = topic;
    this.name = topic.name().value();
  }

  /**
   * A record with its value encoded.
   *
   * @param keyForms the preferred one first; none if the record has no key
   * @param bareForms the key's other bytes if a header names its schema
   * @param isSpelled whether the key is a JSON object or array that is stored as text
   */
  private record Encoded(
      PlainRecord given,
      List<ByteBuffer> keyForms,
      List<ByteBuffer> bareForms,
      boolean isSpelled,
      @Nullable ByteBuffer value) {
    long growthBytes(int forms) {
      return keyForms.stream()
              .limit(forms)
              .mapToLong(form -> size(form) - size(given.getKey()))
              .sum()
          + size(value)
          - size(given.getValue());
    }

    private static long size(@Nullable ByteBuffer bytes) {
      return bytes == null ? 0 : bytes.remaining();
    }

    PlainRecord withKeyAmong(Set<ByteBuffer> stored) {
      ByteBuffer key =
          keyForms.isEmpty()
              ? null
              : keyForms.stream().filter(stored::contains).findFirst().orElse(keyForms.get(0));
      return new PlainRecord(
          key, value, given.getHeaders(), given.getTimestampMs(), given.getPartition());
    }
  }

  /**
   * Encodes records. A key stays as it is if the topic's keys have no schema, or it names one.
   *
   * @param schemaId of the values; 0 for the latest of the topic
   * @param timeoutMs for the key index; 0 for the default
   * @return fails with INVALID_RECORD if a schema does not allow a key or value, or a record would
   *     miss a stored form of its key
   */
  public Future<List<PlainRecord>> encode(List<PlainRecord> records, int schemaId, int timeoutMs) {
    long deadlineNanos = Request.deadline(loop, timeoutMs);
    // This node may not have read the first schema of the keys, or that of a key to be deleted.
    boolean hasSchema = encodesKeys();
    boolean needsAllSchemas =
        records.stream()
            .anyMatch(one -> one.getKey() != null && (!hasSchema || one.getValue() == null));
    return (needsAllSchemas ? loop.readSchemas() : Future.<Void>succeededFuture())
        .compose(read -> onceParsed(() -> encodeNow(records, schemaId)))
        .compose(all -> storedForms(all, deadlineNanos).map(stored -> withStoredKeys(all, stored)));
  }

  private List<PlainRecord> withStoredKeys(List<Encoded> all, Set<ByteBuffer> stored) {
    List<PlainRecord> records = all.stream().map(one -> one.withKeyAmong(stored)).toList();
    Set<ByteBuffer> earlier = new HashSet<>();
    for (int index = 0; index < all.size(); index++) {
      String miss = miss(all.get(index), stored, !earlier.add(records.get(index).getKey()));
      if (miss != null) {
        // The forms of a key are only for those who may write it.
        WrittenKeys.requireTopic(access, name, records);
        throw new StreamException(ErrorCode.INVALID_RECORD, "record " + index + ": " + miss);
      }
    }
    return records;
  }

  /** Why a record may leave a stored form of its key in place; otherwise null. */
  private @Nullable String miss(Encoded one, Set<ByteBuffer> stored, boolean isRepeated) {
    List<ByteBuffer> forms =
        Stream.concat(one.keyForms().stream(), one.bareForms().stream())
            .filter(stored::contains)
            .distinct()
            .toList();
    if (one.value() == null && forms.size() > 1) {
      return "the key is stored in several forms, and one deletion would leave the others; delete each without encode, by keyBase64: "
          + forms.stream().map(RecordEncoder::base64).collect(Collectors.joining(", "));
    } else if (!forms.isEmpty() && one.bareForms().contains(forms.get(0))) {
      return "the key is stored without the id of its schema; send the stored record's header %s, and keyBase64: %s"
          .formatted(SchemaPrefix.KEY_HEADER, base64(forms.get(0)));
    } else if (one.value() == null
        && forms.isEmpty()
        && one.isSpelled()
        && !isRepeated
        && topic.settings().get(TopicSettings.KEY_INDEX_ENABLE)) {
      return "the key is absent, or stored with other spaces or another order of its members; give it as a read shows it, or write this deletion anyway by keyBase64: "
          + base64(one.keyForms().get(0));
    }
    return null;
  }

  private static CharSequence base64(ByteBuffer bytes) {
    return StandardCharsets.US_ASCII.decode(Base64.getEncoder().encode(bytes.duplicate()));
  }

  private List<Encoded> encodeNow(List<PlainRecord> records, int schemaId) {
    RecordSchemas.View view = schemas.view(access);
    List<Integer> keyIds = schemas.keySchemaIds(topic.name());
    List<Encoded> all = new ArrayList<>();
    long growthBytes = 0;
    int reorderedForms = 0;
    for (PlainRecord record : records) {
      ByteBuffer key = record.getKey();
      ByteBuffer value = record.getValue();
      try {
        List<ByteBuffer> forms =
            key == null ? List.of() : forms(view, keyIds, key, PlainBatch.headers(record));
        Encoded one =
            new Encoded(
                record,
                forms,
                bareForms(view, forms),
                prefixes(forms).anyMatch(form -> isSpelled(view, form)),
                value == null ? null : schemas.encode(view, name, schemaId, value));
        growthBytes += one.growthBytes(keyIds.size());
        reorderedForms += Math.max(0, forms.size() - keyIds.size() - 1);
        if (reorderedForms > MAX_REORDERED_FORMS) {
          throw new StreamException(
              ErrorCode.MESSAGE_TOO_LARGE,
              "the members of the keys have too many orders to look up; send fewer records at a time");
        } else if (growthBytes > schemas.maxGrowthBytes()) {
          throw new StreamException(
              ErrorCode.MESSAGE_TOO_LARGE,
              "the values grow by more than %s bytes when they are encoded; send fewer at a time"
                  .formatted(schemas.maxGrowthBytes()));
        }
        all.add(one);
      } catch (StreamException e) {
        throw new StreamException(e.code(), "record " + all.size() + ": " + e.getMessage(), e);
      }
    }
    return all;
  }

  private Future<Set<ByteBuffer>> storedForms(List<Encoded> records, long deadlineNanos) {
    List<ByteBuffer> forms =
        records.stream()
            .filter(one -> one.keyForms().size() > 1)
            .flatMap(one -> Stream.concat(one.keyForms().stream(), one.bareForms().stream()))
            .toList();
    if (forms.isEmpty() || !topic.settings().get(TopicSettings.KEY_INDEX_ENABLE)) {
      return Future.succeededFuture(Set.of());
    }
    return KeyHolders.find(loop, topic, forms, deadlineNanos)
        .map(Map::keySet)
        .recover(
            cause ->
                KeyPartitions.isIndexMissing(cause)
                    ? withoutIndex(StreamException.of(cause))
                    : Future.failedFuture(cause));
  }

  private static Future<Set<ByteBuffer>> withoutIndex(StreamException cause) {
    return cause.code() == ErrorCode.INVALID_REQUEST
        ? Future.succeededFuture(Set.of())
        : Future.failedFuture(
            new StreamException(
                cause.code(),
                "the stored form of a key is not known; give its stored bytes as keyBase64, and its partition: "
                    + cause.getMessage(),
                cause));
  }

  /** The parts of the forms that were encoded here; the last form never is. */
  private static Stream<SchemaPrefix> prefixes(List<ByteBuffer> forms) {
    return forms.stream()
        .limit(Math.max(0, forms.size() - 1))
        .flatMap(form -> SchemaPrefix.of(true, List.of(), form).stream());
  }

  private List<ByteBuffer> bareForms(RecordSchemas.View view, List<ByteBuffer> forms) {
    return prefixes(forms)
        .map(
            form -> {
              // The header also takes the index of Protobuf's first message, which is one byte.
              int skipped =
                  schemas.isKeyFormat(view, name, form.id(), SchemaFormat.PROTOBUF) ? 1 : 0;
              return form.content().slice().position(skipped).slice();
            })
        .filter(bare -> !forms.contains(bare))
        .distinct()
        .toList();
  }

  private boolean isSpelled(RecordSchemas.View view, SchemaPrefix form) {
    if (!schemas.isKeyFormat(view, name, form.id(), SchemaFormat.JSON)) {
      return false;
    }
    String json = StandardCharsets.UTF_8.decode(form.content()).toString().strip();
    return json.startsWith("{") || json.startsWith("[");
  }

  /**
   * Looks up a key that is given as JSON or as a bare text.
   *
   * @return as {@link KeyLookup#find}
   */
  public Future<Optional<Found>> find(
      KeyLookup lookup, ByteBuffer key, @Nullable Integer partition) {
    List<Integer> keyIds = schemas.keySchemaIds(topic.name());
    return onceParsed(() -> forms(schemas.view(access), keyIds, key, List.of()))
        .recover(
            cause ->
                StreamException.of(cause).code() == ErrorCode.INVALID_RECORD
                    ? Future.succeededFuture(List.of(key))
                    : Future.failedFuture(cause))
        .compose(
            forms ->
                first(lookup, forms.iterator(), partition)
                    .compose(
                        found ->
                            found.isPresent()
                                ? Future.succeededFuture(found)
                                : findByHeader(lookup, forms, partition)));
  }

  private Future<Optional<Found>> findByHeader(
      KeyLookup lookup, List<ByteBuffer> forms, @Nullable Integer partition) {
    List<ByteBuffer> bare = bareForms(schemas.view(access), forms);
    return bare.isEmpty()
        ? Future.succeededFuture(Optional.empty())
        : first(lookup, bare.iterator(), partition)
            .map(found -> found.filter(RecordEncoder::hasKeyHeader));
  }

  private static boolean hasKeyHeader(Found found) {
    try (RecordReader record = KeyLookup.read(found)) {
      return record.headers().stream().anyMatch(one -> one.key().equals(SchemaPrefix.KEY_HEADER));
    }
  }

  private static Future<Optional<Found>> first(
      KeyLookup lookup, Iterator<ByteBuffer> forms, @Nullable Integer partition) {
    return lookup
        .find(forms.next(), partition)
        .compose(
            found ->
                found.isEmpty() && forms.hasNext()
                    ? first(lookup, forms, partition)
                    : Future.succeededFuture(found));
  }

  /** Whether the topic's keys have a schema. */
  public boolean encodesKeys() {
    return !schemas.keySchemaIds(topic.name()).isEmpty();
  }

  /** The key by each schema that allows it, then as it is; INVALID_RECORD if none does. */
  private List<ByteBuffer> forms(
      RecordSchemas.View view, List<Integer> ids, ByteBuffer key, List<RecordHeader> headers) {
    if (ids.isEmpty() || SchemaPrefix.of(true, headers, key).isPresent()) {
      return List.of(key);
    }
    List<ByteBuffer> forms = new ArrayList<>();
    StreamException refusal = null;
    List<ByteBuffer> readings = readings(key);
    List<ByteBuffer> spellings =
        topic.settings().get(TopicSettings.KEY_INDEX_ENABLE) ? JsonSpellings.of(key) : List.of();
    List<ByteBuffer> unencoded = List.of();
    for (int id : ids) {
      for (ByteBuffer json : readings) {
        try {
          ByteBuffer asGiven = schemas.encodeKey(view, name, id, json.duplicate());
          if (!spellings.isEmpty() && json.equals(key)) {
            forms.addAll(encodeSpellings(view, id, spellings));
            unencoded = spellings;
          }
          forms.add(asGiven);
          break;
        } catch (StreamException e) {
          if (e.code() != ErrorCode.INVALID_RECORD) {
            throw e;
          }
          refusal = refusal == null ? e : refusal;
        }
      }
    }
    if (forms.isEmpty() && refusal != null) {
      throw new StreamException(
          ErrorCode.INVALID_RECORD,
          "the schema of '%s-key' does not allow the key: %s".formatted(name, refusal.getMessage()),
          refusal);
    }
    forms.addAll(unencoded);
    forms.add(key);
    return forms.stream().distinct().toList();
  }

  /** Only JSON is stored as text; in other formats the schema orders the fields. */
  private List<ByteBuffer> encodeSpellings(
      RecordSchemas.View view, int id, List<ByteBuffer> spellings) {
    return schemas.isKeyFormat(view, name, id, SchemaFormat.JSON)
        ? spellings.stream().map(text -> prefixed(id, text)).toList()
        : List.of(schemas.encodeKey(view, name, id, spellings.get(0).duplicate()));
  }

  private static ByteBuffer prefixed(int id, ByteBuffer text) {
    byte[] bytes = new byte[text.remaining()];
    text.duplicate().get(bytes);
    return ByteBuffer.wrap(SchemaPrefix.write(id, bytes));
  }

  /** The key as JSON and, if it is UTF-8, as the content of a JSON string. */
  private static List<ByteBuffer> readings(ByteBuffer key) {
    String text = StandardCharsets.UTF_8.decode(key.duplicate()).toString();
    return StandardCharsets.UTF_8.encode(text).equals(key)
        ? List.of(key, ByteBuffer.wrap(Json.encodeToBuffer(text).getBytes()))
        : List.of(key);
  }

  static <T> Future<T> onceParsed(Supplier<T> work) {
    try {
      return Future.succeededFuture(work.get());
    } catch (UnparsedSchemaException e) {
      Promise<Void> parsed = Promise.promise();
      e.whenParsed(parsed::complete);
      return parsed.future().compose(now -> onceParsed(work));
    } catch (RuntimeException e) {
      return Future.failedFuture(e);
    }
  }
}
