package io.millrace.partition;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The offsets that a key index has named, and at which the log had no record. That happens briefly
 * when a record is removed after its lookup, but then no later lookup names it.
 *
 * <p>Threading: the partition's owner thread.
 */
final class MissingRecords {
  private static final int MAX_OFFSETS = 256;
  private static final long LASTING_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Map<Long, Long> firstNanos = new HashMap<>();

  /** Notes a miss, and returns whether the index keeps naming that offset. */
  boolean isLasting(long offset, long nowNanos) {
    Long sinceNanos = firstNanos.get(offset);
    if (sinceNanos != null && nowNanos - sinceNanos >= LASTING_NANOS) {
      firstNanos.clear();
      return true;
    } else if (firstNanos.size() < MAX_OFFSETS) {
      firstNanos.putIfAbsent(offset, nowNanos);
    } else {
      firstNanos.values().removeIf(nanos -> nowNanos - nanos > 2 * LASTING_NANOS);
    }
    return false;
  }
}
