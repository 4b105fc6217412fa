package io.millrace.endpoint.kafka;

import java.util.concurrent.TimeUnit;

/**
 * The unanswered batches of a connection, and the pause that its producer is asked for.
 *
 * <p>Kafka's Java producer takes 16 KiB for each batch, so its default buffer holds 2,048. When
 * small batches for many partitions have filled it, each new batch leaves with a single record, and
 * keeps the buffer full. During a pause the sent batches return, and the open ones fill. The broker
 * does not enforce it, so a client that ignores it loses nothing.
 *
 * <p>A producer that has no more to send only waits. So the interval between pauses doubles while
 * they do not fill its batches.
 *
 * <p>Threading: the connection's event loop.
 */
public final class ProducerBacklog {
  /** A quarter of that buffer, which the connections to several brokers share. */
  private static final int MAX_BATCHES = 512;

  private static final int PAUSE_MS = 50;

  /** The average number of records from which a request's batches count as filled. */
  private static final int FILLED_RECORDS = 12;

  private static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long MAX_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(8);

  private int batches;
  private long pausedNanos;
  private long intervalNanos;

  /** Counts the batches of a request, and returns the throttle time of its response. */
  public int onReceived(int count, long records, long nowNanos) {
    if (records >= (long) count * FILLED_RECORDS) {
      intervalNanos = 0;
    }
    boolean isDue =
        batches >= MAX_BATCHES && (intervalNanos == 0 || nowNanos - pausedNanos >= intervalNanos);
    batches += count;
    if (!isDue) {
      return 0;
    }
    pausedNanos = nowNanos;
    intervalNanos = Math.min(Math.max(2 * intervalNanos, MIN_INTERVAL_NANOS), MAX_INTERVAL_NANOS);
    return PAUSE_MS;
  }

  public void onAnswered(int count) {
    batches -= count;
  }
}
