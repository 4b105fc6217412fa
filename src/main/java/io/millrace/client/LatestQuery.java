package io.millrace.client;

import io.millrace.model.collection.Buffers;
import io.millrace.record.RecordText;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A question for the latest record of a key, in a topic with {@code key.index.enable}.
 *
 * @param key its remaining bytes, as they are when the query is sent
 * @param partition where to look; {@link ProducerRecord#ANY_PARTITION} for all partitions
 * @param select as in a {@link Subscription}
 */
public record LatestQuery(String topic, ByteBuffer key, int partition, @Nullable String select) {
  public LatestQuery {
    Objects.requireNonNull(topic, "topic");
    Objects.requireNonNull(key, "key");
  }

  public static LatestQuery of(String topic, ByteBuffer key) {
    return new LatestQuery(topic, key, ProducerRecord.ANY_PARTITION, null);
  }

  /** The key as UTF-8. */
  public static LatestQuery of(String topic, String key) {
    return of(topic, ByteBuffer.wrap(RecordText.bytes("the key", key)));
  }

  public LatestQuery withPartition(int chosen) {
    return new LatestQuery(topic, key, chosen, select);
  }

  public LatestQuery select(@Nullable String paths) {
    return new LatestQuery(topic, key, partition, paths);
  }

  /** An equal query with bytes of its own. */
  LatestQuery detached() {
    return new LatestQuery(topic, Buffers.copy(key), partition, select);
  }
}
