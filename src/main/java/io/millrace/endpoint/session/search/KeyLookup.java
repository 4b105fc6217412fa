package io.millrace.endpoint.session.search;

import io.millrace.bus.client.KeyClient;
import io.millrace.bus.client.LatestRecord;
import io.millrace.bus.client.LatestRecord.Found;
import io.millrace.diagnosis.RecordOffset;
import io.millrace.diagnosis.SplitKeys;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.Request;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.UnparsedSchemaException;
import io.millrace.filter.Query;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.model.image.TopicImage;
import io.millrace.model.quota.QuotaKey;
import io.millrace.record.RecordReader;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A client's lookup of the latest record of a key. A record that its ticket hides is absent.
 *
 * <p>Threading: its loop's event loop.
 */
public final class KeyLookup extends TopicSearch {
  private static final String UNWRITTEN_KEY = UUID.randomUUID().toString();

  private final Query query;
  private final long deadlineNanos;

  /**
   * @param access of a client that may read the topic, {@link ClientAccess#filteringKeys}
   * @param select paths to which the value is reduced; null for all of it
   * @param timeoutMs 0 for the default
   * @throws StreamException INVALID_REQUEST if {@code select} is invalid
   */
  public KeyLookup(
      SessionLoop loop,
      ClientAccess access,
      TopicImage topic,
      @Nullable String select,
      int timeoutMs) {
    super(loop, access, topic);
    this.query = Query.of(null, select).within(access.identity().scopeFor(topic.name().value()));
    this.isSelection = query.selects();
    this.deadlineNanos = Request.deadline(loop, timeoutMs);
  }

  /**
   * Finds the record, and counts it for the client's quota.
   *
   * @param key must not change until the future completes
   * @param partition null for all
   * @return empty if the key is absent or deleted; fails with KEY_IN_SEVERAL_PARTITIONS, or as
   *     {@link KeyClient#latest} does
   * @throws StreamException QUOTA_EXCEEDED
   */
  public Future<Optional<Found>> find(ByteBuffer key, @Nullable Integer partition) {
    access.quotas().require(QuotaKey.CONSUMER_BYTE_RATE);
    return visible(key, partition == null ? OptionalInt.empty() : OptionalInt.of(partition))
        .map(
            found -> {
              requireStillReadable();
              found.ifPresent(
                  one -> access.quotas().use(QuotaKey.CONSUMER_BYTE_RATE, one.batch().remaining()));
              return found;
            });
  }

  /** As {@link #find}, without its checks. */
  public Future<Optional<Found>> visible(ByteBuffer key, OptionalInt partition) {
    Future<Optional<Found>> found = lookUp(key, partition);
    if (!access.identity().isLimitedToRecords()) {
      return found;
    }
    return found.transform(
        result -> {
          boolean mayBeHidden =
              result.succeeded()
                  ? result.result().isEmpty()
                  : StreamException.of(result.cause()).code() == ErrorCode.KEY_INDEX_INCOMPLETE;
          return mayBeHidden ? lookUpUnwrittenKey(partition).compose(absent -> found) : found;
        });
  }

  /**
   * Fails as the lookup of an absent key does. An index that could not read a batch answers only
   * for keys that were written after it, which would tell a hidden key from an absent one. The key
   * is random so that no client can write it.
   */
  private Future<LatestRecord> lookUpUnwrittenKey(OptionalInt partition) {
    return latest(StandardCharsets.UTF_8.encode(UNWRITTEN_KEY), partition);
  }

  private Future<LatestRecord> latest(ByteBuffer key, OptionalInt partition) {
    return loop.clients().keys().latest(topic, partition, key, deadlineNanos);
  }

  private Future<Optional<Found>> lookUp(ByteBuffer key, OptionalInt partition) {
    return latest(key, partition)
        .compose(
            latest -> {
              if (latest instanceof Found found) {
                return filtered(found);
              } else if (latest instanceof LatestRecord.Ambiguous several) {
                return report(key, several.partitions())
                    .transform(reported -> onlyVisible(key, several.partitions()));
              }
              return Future.succeededFuture(Optional.empty());
            });
  }

  /**
   * Tells {@code why} of a key in several partitions. The lookup's result does not depend on it.
   */
  private Future<LatestRecord> report(ByteBuffer key, List<Integer> partitions) {
    SplitKeys splitKeys = loop.services().journal().refusals().splitKeys();
    return latest(key, OptionalInt.of(partitions.get(0)))
        .andThen(
            latest -> {
              if (latest.result() instanceof Found found) {
                TopicPartition partition = new TopicPartition(topic.name(), found.partition());
                splitKeys.onLookup(
                    new RecordOffset(partition, found.offset()), partitions, topic.splits());
              }
            });
  }

  private Future<Optional<Found>> filtered(Found found) {
    return filter(query, found.batch(), found.offset(), false)
        .map(left -> left.map(batch -> new Found(found.partition(), found.offset(), batch)));
  }

  /** The record of a key that is in several partitions; a ticket may hide it in some, or in all. */
  private Future<Optional<Found>> onlyVisible(ByteBuffer key, List<Integer> partitions) {
    if (!access.identity().isLimitedToRecords()) {
      return Future.failedFuture(inSeveral(partitions));
    }
    Future<List<Found>> all = Future.succeededFuture(List.of());
    for (int partition : partitions) {
      all =
          all.compose(
              before ->
                  before.size() > 1
                      ? Future.succeededFuture(before)
                      : lookUp(key, OptionalInt.of(partition))
                          .map(one -> Stream.concat(before.stream(), one.stream()).toList()));
    }
    return all.compose(
        found ->
            found.size() > 1
                ? Future.failedFuture(inSeveral(found.stream().map(Found::partition).toList()))
                : Future.succeededFuture(found.stream().findFirst()));
  }

  private StreamException inSeveral(List<Integer> partitions) {
    return new StreamException(
        ErrorCode.KEY_IN_SEVERAL_PARTITIONS,
        "the key is in the partitions %s of '%s', since its writers chose them differently; name one"
            .formatted(partitions, topic.name()));
  }

  /**
   * The record that was found as a JSON object, with its partition.
   *
   * @param decodes whether its key and value are shown by their schemas
   */
  public Future<Buffer> toJson(Found found, boolean decodes) {
    return UnparsedSchemaException.onceParsed(() -> json(found, decoder(decodes)));
  }

  /** A reader at the record that was found; the caller closes it. */
  public static RecordReader read(Found found) {
    RecordReader record = RecordReader.of(found.batch(), 0, Long.MAX_VALUE);
    if (!record.advance()) {
      record.close();
      throw new IllegalStateException("the batch of offset " + found.offset() + " is empty");
    }
    return record;
  }
}
