package io.millrace.client;

import java.util.concurrent.TimeUnit;

/**
 * The shortest time in which a broker has acknowledged a batch. It tells a broker that is behind
 * from one that is far away.
 *
 * <p>Threading: the loop.
 */
final class RoundTrips {
  private static final long TOLERANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private long shortestNanos = Long.MAX_VALUE;

  void add(long nanos) {
    shortestNanos = Math.min(shortestNanos, nanos);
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
