package io.millrace.endpoint.session;

import io.millrace.bus.client.KeyClient;
import io.millrace.bus.client.LatestRecord;
import io.millrace.model.ErrorCode;
import io.millrace.model.KeyOffsets;
import io.millrace.model.KeyPage;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.collection.Buffers;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.image.TopicImage;
import io.millrace.model.keys.RowBatches;
import io.millrace.model.keys.RowOffsets;
import io.millrace.record.RecordReader;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** The key indexes of a broker in memory, which read its logs anew for each question. */
public final class FakeKeys implements KeyClient {
  private final FakeBroker broker;

  /** The offset below which {@link #latest} could not read any partition. */
  public long unreadEndOffset = -1;

  /** The future that the next answers of {@link #find} wait for, or fail with. */
  Future<?> delay = Future.succeededFuture();

  /** The partition whose index is full; -1 for none. */
  int fullPartition = -1;

  FakeKeys(FakeBroker broker) {
    this.broker = broker;
  }

  @Override
  public Future<List<KeyOffsets>> find(
      TopicImage topic, OptionalInt partition, List<ByteBuffer> keys, long deadlineNanos) {
    if (fullPartition >= 0 && partition.orElse(fullPartition) == fullPartition) {
      return Future.failedFuture(new StreamException(ErrorCode.KEY_INDEX_FULL));
    }
    IntStream asked =
        partition.isPresent() ? partition.stream() : IntStream.range(0, topic.partitions().size());
    return delay.map(asked.mapToObj(at -> offsets(topic, at, keys)).toList());
  }

  @Override
  public Future<List<KeyPage>> list(
      List<PartitionId> partitions,
      OpaqueBytes prefix,
      Optional<OpaqueBytes> after,
      int limit,
      long imageVersion,
      long deadlineNanos) {
    return Future.succeededFuture(
        partitions.stream().map(id -> page(broker.log(id), prefix, after, limit)).toList());
  }

  /** Deleted keys count for the limit, so that pages can be short or empty. */
  private static KeyPage page(
      FakeBroker.Log log, OpaqueBytes prefix, Optional<OpaqueBytes> after, int limit) {
    Map<byte[], Long> sorted = new TreeMap<>(Arrays::compareUnsigned);
    latestOffsets(log).forEach((key, offset) -> sorted.put(Buffers.toArray(key), offset));
    List<KeyPage.Entry> all = new ArrayList<>();
    sorted.forEach(
        (key, offset) -> {
          if (key.length >= prefix.size()
              && Arrays.equals(key, 0, prefix.size(), prefix.array(), 0, prefix.size())
              && after.map(last -> Arrays.compareUnsigned(key, last.array()) > 0).orElse(true)) {
            all.add(new KeyPage.Entry(ByteBuffer.wrap(key), offset));
          }
        });
    return new KeyPage(
        ErrorCode.NONE,
        "",
        log.end,
        all.stream().limit(limit).filter(entry -> entry.offset() >= 0).toList(),
        all.size() > limit ? Optional.of(all.get(limit - 1).key()) : Optional.empty());
  }

  /** Tests of rows append each record as a batch of its own. */
  @Override
  public Future<List<RowBatches>> read(
      List<RowOffsets> entries, int maxBytes, long imageVersion, long deadlineNanos) {
    List<RowBatches> results = new ArrayList<>();
    for (RowOffsets entry : entries) {
      List<ByteBuffer> stored = broker.log(entry.partition()).batches;
      List<ByteBuffer> rows = new ArrayList<>();
      long sizeBytes = 0;
      for (int i = 0; i < entry.offsets().size() && sizeBytes < maxBytes; i++) {
        rows.add(stored.get(entry.offsets().get(i).intValue()));
        sizeBytes += rows.get(i).remaining();
      }
      results.add(new RowBatches(ErrorCode.NONE, "", rows));
    }
    return Future.succeededFuture(results);
  }

  private static Map<ByteBuffer, Long> latestOffsets(FakeBroker.Log log) {
    Map<ByteBuffer, Long> latest = new HashMap<>();
    for (ByteBuffer batch : log.batches) {
      if (!log.isCommitted(batch)) {
        continue;
      }
      try (RecordReader record = RecordReader.of(batch, 0, 0)) {
        while (record.advance()) {
          latest.put(record.key(), record.value() == null ? -1 : record.offset());
        }
      }
    }
    return latest;
  }

  private KeyOffsets offsets(TopicImage topic, int partition, List<ByteBuffer> keys) {
    FakeBroker.Log log = broker.log(topic, partition);
    Map<ByteBuffer, Long> latest = latestOffsets(log);
    List<Long> offsets = keys.stream().map(key -> latest.getOrDefault(key, -1L)).toList();
    return new KeyOffsets(partition, Math.min(log.end, log.openFrom), offsets);
  }

  @Override
  public Future<LatestRecord> latest(
      TopicImage topic, OptionalInt partition, ByteBuffer key, long deadlineNanos) {
    LatestRecord latest = new LatestRecord.Absent();
    int last = partition.orElse(topic.partitions().size() - 1);
    for (int at = partition.orElse(0); at <= last; at++) {
      long offset =
          find(topic, OptionalInt.of(at), List.of(key), 0).result().get(0).offsets().get(0);
      if (offset < unreadEndOffset) {
        return Future.failedFuture(
            new StreamException(ErrorCode.KEY_INDEX_INCOMPLETE, "partition " + at));
      } else if (offset >= 0) {
        // Tests of lookups append each record as a batch of its own.
        latest =
            new LatestRecord.Found(at, offset, broker.log(topic, at).batches.get((int) offset));
      }
    }
    return Future.succeededFuture(latest);
  }
}
