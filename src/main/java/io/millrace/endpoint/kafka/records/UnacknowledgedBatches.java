package io.millrace.endpoint.kafka.records;

import io.millrace.model.AppendOrigin;
import io.millrace.record.BatchHeader;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The last batch that each idempotent producer has sent to a partition on a connection, until it is
 * acknowledged. It decides which batch may be the first of a producer that the partition does not
 * know, as after a quiet day. The log cannot decide that: it never sees a throttled or misrouted
 * batch. For example:
 *
 * <ol>
 *   <li>Sequence 7 has nothing before it, so it may be the first. It is throttled.
 *   <li>Sequence 8 is behind it. It may only follow 7 in the log, so the client is told to retry.
 *   <li>The client goes back to 7, or to 8 if it has given up on 7. Clients resend in order, so
 *       either may be the first.
 * </ol>
 *
 * <p>Threading: one event loop.
 */
final class UnacknowledgedBatches {

  /** Beyond it the oldest is dropped, and any batch of that producer may be first, as in Kafka. */
  static final int MAX_BATCHES = 8_192;

  private static final int HALF_OF_ALL_SEQUENCES = 1 << 30;

  /** Kafka's default delivery.timeout.ms, after which a batch is stored elsewhere or given up. */
  private static final long RESEND_NANOS = TimeUnit.MINUTES.toNanos(2);

  private final Map<Key, Batch> lastBatches = new LinkedHashMap<>();

  /**
   * A producer's batches for one partition on one connection.
   *
   * @param topic its name or id in the request; it need not exist
   */
  record Key(int connection, Object topic, int partition, long producerId, short epoch) {}

  /** A batch that has arrived, with the origin under which it is appended. */
  record Batch(Key key, int sequence, AppendOrigin origin, long arrivedNanos) {}

  /** Notes a batch before any check can refuse it; null if it has no producer, or a transaction. */
  @Nullable Batch onArrived(
      int connection, Object topic, int partition, ByteBuffer header, long nowNanos) {
    long producerId = BatchHeader.producerId(header, 0);
    if (producerId < 0 || BatchHeader.isTransactional(header, 0)) {
      return null;
    }
    Key key =
        new Key(connection, topic, partition, producerId, BatchHeader.producerEpoch(header, 0));
    int sequence = BatchHeader.baseSequence(header, 0);
    Batch batch =
        new Batch(key, sequence, origin(lastBatches.remove(key), sequence, nowNanos), nowNanos);
    lastBatches.put(key, batch);
    if (lastBatches.size() > MAX_BATCHES) {
      lastBatches.remove(lastBatches.keySet().iterator().next());
    }
    return batch;
  }

  private static AppendOrigin origin(@Nullable Batch last, int sequence, long nowNanos) {
    if (last == null || nowNanos - last.arrivedNanos() > RESEND_NANOS) {
      return AppendOrigin.RESUMING_CLIENT;
    }
    boolean goesBack = ((last.sequence() - sequence) & Integer.MAX_VALUE) < HALF_OF_ALL_SEQUENCES;
    return goesBack ? AppendOrigin.RESENDING_CLIENT : AppendOrigin.CLIENT;
  }

  void onAcknowledged(Batch batch) {
    lastBatches.remove(batch.key(), batch);
  }
}
