package io.millrace.partition;

import io.millrace.model.TimeSource;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/**
 * The keys for which an urgent condition has just failed. Other conditions on such a key wait for a
 * moment, so that the urgent writer can look the key up and try again. Only fairness depends on it.
 *
 * <p>Threading: the partition's owner thread.
 */
final class KeyReservations {
  private static final long HOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final int MAX_KEYS = 64;

  private final TimeSource time;

  /** The end of each reservation, earliest first. */
  private final SequencedMap<ByteBuffer, Long> ends = new LinkedHashMap<>(0);

  KeyReservations(TimeSource time) {
    this.time = time;
  }

  boolean isReserved(ByteBuffer key) {
    while (!ends.isEmpty() && ends.firstEntry().getValue() - time.monotonicNanos() <= 0) {
      ends.pollFirstEntry();
    }
    return !ends.isEmpty() && ends.containsKey(key);
  }

  /** Notes the outcome of an urgent condition; the key must not change afterwards. */
  void onUrgent(ByteBuffer key, boolean isMet) {
    if (isMet) {
      ends.remove(key);
      return;
    }
    ends.putLast(key, time.monotonicNanos() + HOLD_NANOS);
    if (ends.size() > MAX_KEYS) {
      ends.pollFirstEntry();
    }
  }
}
