package io.millrace.endpoint.session;

import io.millrace.bus.client.KeyClient;
import io.millrace.bus.client.LatestRecord;
import io.millrace.model.ErrorCode;
import io.millrace.model.KeyOffsets;
import io.millrace.model.StreamException;
import io.millrace.model.image.TopicImage;
import io.millrace.record.RecordReader;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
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

  private KeyOffsets offsets(TopicImage topic, int partition, List<ByteBuffer> keys) {
    FakeBroker.Log log = broker.log(topic, partition);
    Map<ByteBuffer, Long> latest = new HashMap<>();
    for (ByteBuffer batch : log.batches) {
      try (RecordReader record = RecordReader.of(batch, 0, 0)) {
        while (record.advance()) {
          latest.put(record.key(), record.value() == null ? -1 : record.offset());
        }
      }
    }
    List<Long> offsets = keys.stream().map(key -> latest.getOrDefault(key, -1L)).toList();
    return new KeyOffsets(partition, log.end, offsets);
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
