package io.millrace.client;

import java.util.concurrent.TimeUnit;

/**
 * The count of the times that brokers have sent a client away in quick succession, as a full node
 * does with each new connection.
 */
final class RepeatedGoaways {
  /** A rolling restart takes longer from one node to the next. */
  private static final long SERIES_GAP_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final int WARN_AT = 3;

  private int count;
  private long lastNanos;

  /** Counts one; true once in a series, when the application should be warned. */
  boolean add(long nowNanos) {
    count = nowNanos - lastNanos < SERIES_GAP_NANOS ? count + 1 : 1;
    lastNanos = nowNanos;
    return count == WARN_AT;
  }
}
