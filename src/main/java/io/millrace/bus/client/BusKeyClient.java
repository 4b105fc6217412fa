package io.millrace.bus.client;

import io.millrace.bus.LoopBus;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import io.millrace.model.ErrorCode;
import io.millrace.model.KeyOffsets;
import io.millrace.model.KeyPage;
import io.millrace.model.KeyResult;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.image.TopicImage;
import io.millrace.model.keys.RowBatches;
import io.millrace.model.keys.RowOffsets;
import io.millrace.model.limit.Backoff;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * The implementation of {@link KeyClient} on the event bus.
 *
 * <p>Threading: the loop of its {@link LoopBus}.
 */
public final class BusKeyClient implements KeyClient {
  // The limits of one message, so that no shard is held up by it.
  private static final int MAX_LOOKUPS = 16_384;
  private static final int MAX_KEY_BYTES = 256 * 1024;

  private static final Backoff BACKOFF = new Backoff(1, 100);

  /** A leader that has not answered by then may be gone, and is looked up again. */
  private static final long ATTEMPT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final Set<ErrorCode> RETRIED =
      EnumSet.of(
          ErrorCode.KEY_INDEX_BEHIND,
          ErrorCode.NOT_LEADER_OR_FOLLOWER,
          ErrorCode.LEADER_NOT_AVAILABLE,
          ErrorCode.REQUEST_TIMED_OUT);

  private final LoopBus loop;
  private final ShardPorts ports;
  private final LongSupplier imageVersion;

  private record Question(List<OpaqueBytes> keys, boolean withRecord, long deadlineNanos) {}

  BusKeyClient(LoopBus loop, ShardPorts ports, LongSupplier imageVersion) {
    this.loop = loop;
    this.ports = ports;
    this.imageVersion = imageVersion;
  }

  @Override
  public Future<List<KeyOffsets>> find(
      TopicImage topic, OptionalInt partition, List<ByteBuffer> keys, long deadlineNanos) {
    List<OpaqueBytes> copies = keys.stream().map(BusKeyClient::copy).toList();
    return partitionsOf(topic, partition)
        .compose(
            partitions -> {
              Future<List<KeyOffsets>> found =
                  Future.succeededFuture(
                      partitions.stream()
                          .map(id -> new KeyOffsets(id.partition(), Long.MAX_VALUE, List.of()))
                          .toList());
              for (List<OpaqueBytes> some : split(copies, partitions.size())) {
                Question question = new Question(some, false, deadlineNanos);
                found =
                    found.compose(
                        earlier ->
                            ask(partitions, question, BACKOFF.firstMs())
                                .map(more -> join(earlier, more)));
              }
              return found;
            });
  }

  /** Splits keys into messages; there is at least one. */
  private static List<List<OpaqueBytes>> split(List<OpaqueBytes> keys, int partitions) {
    List<List<OpaqueBytes>> messages = new ArrayList<>();
    int from = 0;
    long sizeBytes = 0;
    for (int at = 0; at < keys.size(); at++) {
      if (sizeBytes >= MAX_KEY_BYTES || (long) (at - from) * partitions >= MAX_LOOKUPS) {
        messages.add(keys.subList(from, at));
        from = at;
        sizeBytes = 0;
      }
      sizeBytes += keys.get(at).size();
    }
    messages.add(keys.subList(from, keys.size()));
    return messages;
  }

  private static List<KeyOffsets> join(List<KeyOffsets> earlier, List<KeyResult> more) {
    List<KeyOffsets> joined = new ArrayList<>();
    for (int i = 0; i < earlier.size(); i++) {
      List<Long> offsets = new ArrayList<>(earlier.get(i).offsets());
      List<Integer> deleted = new ArrayList<>(earlier.get(i).deleted());
      for (long offset : more.get(i).offsets()) {
        if (offset == KeyResult.DELETED) {
          deleted.add(offsets.size());
        }
        offsets.add(Math.max(KeyOffsets.ABSENT, offset));
      }
      long endOffset = Math.min(earlier.get(i).indexedEndOffset(), more.get(i).indexedEndOffset());
      joined.add(new KeyOffsets(earlier.get(i).partition(), endOffset, offsets, deleted));
    }
    return joined;
  }

  @Override
  public Future<LatestRecord> latest(
      TopicImage topic, OptionalInt partition, ByteBuffer key, long deadlineNanos) {
    Question question = new Question(List.of(copy(key)), true, deadlineNanos);
    return partitionsOf(topic, partition)
        .compose(
            partitions ->
                ask(partitions, question, BACKOFF.firstMs()).map(all -> latest(partitions, all)));
  }

  private static LatestRecord latest(List<PartitionId> partitions, List<KeyResult> results) {
    List<Integer> having =
        IntStream.range(0, results.size())
            .filter(i -> results.get(i).hasFirstKey())
            .boxed()
            .toList();
    List<Integer> numbers = having.stream().map(i -> partitions.get(i).partition()).toList();
    if (having.size() != 1) {
      return having.isEmpty() ? new LatestRecord.Absent() : new LatestRecord.Ambiguous(numbers);
    }
    KeyResult only = results.get(having.get(0));
    return new LatestRecord.Found(numbers.get(0), only.offsets().get(0), only.batch());
  }

  @Override
  public Future<List<KeyPage>> list(
      List<PartitionId> partitions,
      OpaqueBytes prefix,
      Optional<OpaqueBytes> after,
      int limit,
      long version,
      long deadlineNanos) {
    RepeatableCall<PartitionId, KeyPage> call =
        new RepeatableCall<>(
            (id, replyTo, some) ->
                new ShardRequest.ListKeys(
                    id, replyTo, some, prefix, after, limit, version, deadlineNanos),
            reply -> ((ShardReply.KeysListed) reply).results(),
            KeyPage::failed,
            deadlineNanos);
    return call.start(loop, ports, partitions, Function.identity());
  }

  @Override
  public Future<List<RowBatches>> read(
      List<RowOffsets> entries, int maxBytes, long version, long deadlineNanos) {
    RepeatableCall<RowOffsets, RowBatches> call =
        new RepeatableCall<>(
            (id, replyTo, some) ->
                new ShardRequest.ReadRows(id, replyTo, some, maxBytes, version, deadlineNanos),
            reply -> ((ShardReply.RowsRead) reply).results(),
            RowBatches::failed,
            deadlineNanos);
    return call.start(loop, ports, entries, RowOffsets::partition);
  }

  private static Future<List<PartitionId>> partitionsOf(TopicImage topic, OptionalInt partition) {
    try {
      KeyClient.requireIndex(topic);
    } catch (StreamException e) {
      return Future.failedFuture(e);
    }
    int count = topic.partitions().size();
    if (partition.isPresent() && !topic.hasPartition(partition.getAsInt())) {
      return Future.failedFuture(
          new StreamException(
              ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
              "topic '%s' has no partition %s, expected 0 to %s"
                  .formatted(topic.name(), partition.getAsInt(), count - 1)));
    }
    IntStream numbers = partition.isPresent() ? partition.stream() : IntStream.range(0, count);
    return Future.succeededFuture(numbers.mapToObj(topic::partitionId).toList());
  }

  private static OpaqueBytes copy(ByteBuffer key) {
    byte[] bytes = new byte[key.remaining()];
    key.get(key.position(), bytes);
    return OpaqueBytes.of(bytes);
  }

  /** Asks until every partition has answered without an error. */
  private Future<List<KeyResult>> ask(
      List<PartitionId> partitions, Question question, long backoffMs) {
    long nowNanos = loop.nowNanos();
    long untilNanos = nowNanos + Math.min(ATTEMPT_NANOS, question.deadlineNanos() - nowNanos);
    return askOnce(
            partitions,
            question.keys(),
            question.withRecord(),
            imageVersion.getAsLong(),
            untilNanos)
        .compose(results -> retry(partitions, question, results, backoffMs));
  }

  private Future<List<KeyResult>> retry(
      List<PartitionId> partitions, Question question, List<KeyResult> results, long backoffMs) {
    boolean isLast =
        loop.isClosed()
            || question.deadlineNanos() - loop.nowNanos()
                < TimeUnit.MILLISECONDS.toNanos(2L * backoffMs);
    List<PartitionId> failed = new ArrayList<>();
    for (int i = 0; i < results.size(); i++) {
      KeyResult result = results.get(i);
      if (result.error() != ErrorCode.NONE && (isLast || !RETRIED.contains(result.error()))) {
        return Future.failedFuture(new StreamException(result.error(), result.reason()));
      } else if (result.error() != ErrorCode.NONE) {
        failed.add(partitions.get(i));
      }
    }
    if (failed.isEmpty()) {
      return Future.succeededFuture(results);
    }
    return loop.later(backoffMs)
        .compose(due -> ask(failed, question, BACKOFF.nextMs(backoffMs)))
        .map(
            again -> {
              Iterator<KeyResult> next = again.iterator();
              return results.stream()
                  .map(result -> result.error() == ErrorCode.NONE ? result : next.next())
                  .toList();
            });
  }

  /**
   * Asks each partition once, as for another node, which retries by itself; completes with a result
   * for each partition, never fails.
   */
  public Future<List<KeyResult>> askOnce(
      List<PartitionId> partitions,
      List<OpaqueBytes> keys,
      boolean withRecord,
      long version,
      long deadlineNanos) {
    RepeatableCall<PartitionId, KeyResult> call =
        new RepeatableCall<>(
            (id, replyTo, some) ->
                new ShardRequest.FindKeys(
                    id, replyTo, some, keys, withRecord, version, deadlineNanos),
            reply -> ((ShardReply.KeysFound) reply).results(),
            KeyResult::failed,
            deadlineNanos);
    return call.start(loop, ports, partitions, Function.identity());
  }
}
