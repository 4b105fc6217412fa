package io.millrace.transaction;

import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.ClusterRetention;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The expiry of transactional ids that nobody has used for {@code transactional.id.expiration.ms}.
 */
final class IdExpiry {
  private static final long MIN_INTERVAL_MS = 1_000;

  private final long expirationMs;
  private final long intervalNanos;
  private long keptMs;
  private long nextNanos = Long.MAX_VALUE;

  IdExpiry(TransactionConfig config) {
    this.expirationMs = config.idExpirationMs();
    this.keptMs = expirationMs;
    this.intervalNanos = TimeUnit.MILLISECONDS.toNanos(config.idCheckIntervalMs());
  }

  /** Takes the newest image, which has the retention of the other nodes and any changed one. */
  void onImage(ClusterImage image, long nowNanos) {
    long beforeMs = keptMs;
    keptMs = new ClusterRetention(image).transactionalIdExpirationMs(expirationMs);
    if (keptMs < beforeMs && nextNanos != Long.MAX_VALUE) {
      nextNanos = nowNanos;
    }
  }

  /** Begins after loading. */
  void start(long nowNanos) {
    long keptNanos = TimeUnit.MILLISECONDS.toNanos(Math.max(MIN_INTERVAL_MS, keptMs));
    nextNanos = nowNanos + Math.min(intervalNanos, keptNanos);
  }

  /** Deletes expired ids if it is time for a look. */
  void check(TransactionBatch batch, Map<String, TransactionValue> values) {
    if (nextNanos == Long.MAX_VALUE || nextNanos - batch.nowNanos() > 0) {
      return;
    }

    for (Map.Entry<String, TransactionValue> entry : values.entrySet()) {
      if (batch.isFull()) {
        return; // The next batch looks again.
      }
      if (isExpired(batch.find(entry.getKey()), batch.judgeMs(), keptMs)) {
        batch.put(entry.getKey(), null);
      }
    }
    start(batch.nowNanos());
  }

  private static boolean isExpired(@Nullable TransactionValue value, long nowMs, long keptMs) {
    return value != null
        && !value.isOngoing()
        && !value.state().isPrepared()
        && nowMs - value.changedMs() >= keptMs;
  }

  /** When {@link #check} is due, monotonic; {@link Long#MAX_VALUE} for never. */
  long nextNanos() {
    return nextNanos;
  }
}
