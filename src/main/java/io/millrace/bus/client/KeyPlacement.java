package io.millrace.bus.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.collection.Buffers;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.TopicSplits;
import io.millrace.record.KeyHash;
import io.millrace.record.RecordReader;
import io.millrace.record.RecordSlice;
import io.millrace.record.StoredRecords;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.zip.CRC32;

/**
 * The hash by which the producers of a topic place its keys. It is judged by a sample of the oldest
 * and the newest records, partition by partition. What cannot be read in time is left out, so the
 * search never fails.
 *
 * <p>A record from before a split is judged by the partition count that it had. It only chooses
 * among the hashes that fit the later records, since the key's next record decides where its
 * tombstone belongs.
 *
 * <p>Threading: the event loop of its clients; one sample at a time is read on a worker.
 */
final class KeyPlacement {
  private static final int ENOUGH_KEYS = 1_000;
  private static final int SAMPLE_RECORDS = 250;
  private static final int SAMPLE_BYTES = 64 << 10;
  private static final int DECOMPRESSION_BYTES = 8 << 20;
  private static final long SEARCH_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final NodeClients clients;
  private final TopicImage topic;
  private final TimeSource time;
  private final long deadlineNanos;
  private final Set<Hash> fitting = EnumSet.allOf(Hash.class);
  private final Set<Hash> fittingBeforeSplits = EnumSet.allOf(Hash.class);
  private int keys;
  private boolean hasLeftOut;

  private enum Hash {
    /** The default of Kafka's Java client, and of Millrace's clients. */
    MURMUR2,
    /** The default of librdkafka. */
    CRC;

    int partitionFor(ByteBuffer key, int partitions) {
      if (this == MURMUR2) {
        return KeyHash.partitionFor(key, partitions);
      }
      CRC32 crc = new CRC32();
      crc.update(Buffers.toArray(key));
      return (int) (crc.getValue() % partitions);
    }
  }

  private KeyPlacement(NodeClients clients, TopicImage topic, TimeSource time) {
    this.clients = clients;
    this.topic = topic;
    this.time = time;
    this.deadlineNanos = time.monotonicNanos() + SEARCH_NANOS;
  }

  static Future<KeyPlacement> of(NodeClients clients, TopicImage topic, TimeSource time) {
    KeyPlacement placement = new KeyPlacement(clients, topic, time);
    if (topic.partitions().size() == 1) {
      return Future.succeededFuture(placement);
    }
    List<PartitionId> ids =
        IntStream.range(0, topic.partitions().size()).mapToObj(topic::partitionId).toList();
    return clients
        .endOffsets(ids, Isolation.UNCOMMITTED, placement.deadlineNanos - SEARCH_NANOS / 2)
        .compose(ends -> placement.sampleFrom(0, ends))
        .map(placement);
  }

  /** The partition of a key; empty if it may be in any. */
  OptionalInt partitionOf(ByteBuffer key) {
    if (fitting.isEmpty() || (keys == 0 && hasLeftOut && topic.splits().isEmpty())) {
      return OptionalInt.empty();
    }
    Hash best =
        fitting.stream()
            .filter(fittingBeforeSplits::contains)
            .findFirst()
            .orElse(fitting.iterator().next());
    return OptionalInt.of(best.partitionFor(key, topic.partitions().size()));
  }

  private Future<Void> sampleFrom(int first, List<OffsetResult> ends) {
    for (int i = first; i < ends.size() && keys < ENOUGH_KEYS && !fitting.isEmpty(); i++) {
      int partition = i;
      OffsetResult end = ends.get(partition);
      long start = end.logStartOffset();
      if (end.error() != ErrorCode.NONE || time.monotonicNanos() - deadlineNanos >= 0) {
        hasLeftOut = true;
      } else if (start < end.offset()) {
        long newest = end.offset() - SAMPLE_RECORDS;
        return sample(partition, start)
            .compose(done -> newest > start ? sample(partition, newest) : Future.succeededFuture())
            .compose(done -> sampleFrom(partition + 1, ends));
      }
    }
    return Future.succeededFuture();
  }

  private Future<Void> sample(int partition, long offset) {
    return clients
        .read(topic.partitionId(partition), offset, 0, SAMPLE_BYTES, deadlineNanos)
        .compose(
            read -> {
              RecordSlice slice = read.slice().orElse(null);
              return slice == null
                  ? Future.succeededFuture(false)
                  : Objects.requireNonNull(Vertx.currentContext())
                      .executeBlocking(() -> check(partition, slice, offset), false)
                      .andThen(done -> slice.release());
            })
        .transform(
            isRead -> {
              hasLeftOut |= isRead.failed() || !isRead.result();
              return Future.succeededFuture();
            });
  }

  /** Drops the hashes that would put a key elsewhere; false if a batch cannot be read. */
  private boolean check(int partition, RecordSlice slice, long offset) throws IOException {
    try (StoredRecords records = StoredRecords.of(slice, offset, DECOMPRESSION_BYTES)) {
      for (int i = 0; i < SAMPLE_RECORDS && records.hasMore() && !records.isDamaged(); i++) {
        RecordReader record = records.current();
        ByteBuffer key = record.isErasure() ? null : record.key();
        if (key != null) {
          keys++;
          Optional<TopicSplits.Split> split = topic.splits().following(partition, record.offset());
          int count = split.map(TopicSplits.Split::parents).orElse(topic.partitions().size());
          (split.isPresent() ? fittingBeforeSplits : fitting)
              .removeIf(hash -> hash.partitionFor(key, count) != partition);
        }
        records.skip();
      }
      return !records.isDamaged();
    }
  }
}
