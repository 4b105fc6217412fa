package io.millrace.client;

import java.util.concurrent.TimeUnit;

/**
 * The shortest time in which a broker has acknowledged a batch. It tells a broker that is behind
 * from one that is far away, or whose disk has become slower.
 *
 * <p>Threading: the loop.
 */
final class RoundTrips {
  private static final long TOLERANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** So many batches that have waited behind no other replace the shortest time. */
  private static final int RENEWING_BATCHES = 16;

  private long shortestNanos = Long.MAX_VALUE;

  private long shortestAloneNanos = Long.MAX_VALUE;
  private int aloneCount;

  /**
   * @param wasAlone whether the connection had nothing else in flight when the batch left
   */
  void add(long nanos, boolean wasAlone) {
    shortestNanos = Math.min(shortestNanos, nanos);
    if (wasAlone) {
      shortestAloneNanos = Math.min(shortestAloneNanos, nanos);
      if (++aloneCount == RENEWING_BATCHES) {
        shortestNanos = shortestAloneNanos;
        shortestAloneNanos = Long.MAX_VALUE;
        aloneCount = 0;
      }
    }
  }

  /** The gap that spreads so many batches evenly over a round trip; 0 if none is known. */
  long gapNanos(int batches) {
    return shortestNanos == Long.MAX_VALUE ? 0 : shortestNanos / batches;
  }

  /** Whether a batch that takes this long has waited in a backlog. */
  boolean isLate(long nanos) {
    return nanos - shortestNanos > TOLERANCE_NANOS + shortestNanos / 2;
  }
}
