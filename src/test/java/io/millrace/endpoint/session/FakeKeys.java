package io.millrace.endpoint.session;

import io.millrace.bus.client.KeyClient;
import io.millrace.bus.client.LatestRecord;
import io.millrace.model.KeyOffsets;
import io.millrace.model.image.TopicImage;
import io.millrace.record.RecordReader;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/** The key indexes of a broker in memory, which read its logs anew for each question. */
final class FakeKeys implements KeyClient {
  private final FakeBroker broker;

  FakeKeys(FakeBroker broker) {
    this.broker = broker;
  }

  @Override
  public Future<List<KeyOffsets>> find(
      TopicImage topic, OptionalInt partition, List<ByteBuffer> keys, long deadlineNanos) {
    FakeBroker.Log log = broker.log(topic, partition.orElseThrow());
    Map<ByteBuffer, Long> latest = new HashMap<>();
    for (ByteBuffer batch : log.batches) {
      try (RecordReader record = RecordReader.of(batch, 0, 0)) {
        while (record.advance()) {
          latest.put(record.key(), record.value() == null ? -1 : record.offset());
        }
      }
    }
    List<Long> offsets = keys.stream().map(key -> latest.getOrDefault(key, -1L)).toList();
    return Future.succeededFuture(List.of(new KeyOffsets(partition.getAsInt(), log.end, offsets)));
  }

  @Override
  public Future<LatestRecord> latest(
      TopicImage topic, OptionalInt partition, ByteBuffer key, long deadlineNanos) {
    throw new UnsupportedOperationException("streams look up only offsets");
  }
}
