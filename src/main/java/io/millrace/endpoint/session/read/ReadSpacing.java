package io.millrace.endpoint.session.read;

import java.util.concurrent.TimeUnit;

/**
 * The least time between a filtered tailer's reads at the end of the log. The records for a crowd
 * often come one by one, and a read costs more than a delivery. So the reads keep a distance while
 * that collects several deliveries for each. At a lower rate, no record waits.
 */
final class ReadSpacing {
  static final long DISTANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /** The deliveries that a distance must collect, on average: 4,000 a second. */
  private static final int MIN_DELIVERIES = 4;

  /** Long enough that the burst after a pause of the collector does not count as a rate. */
  private static final long WINDOW_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private long windowStartNanos;
  private long readNanos;
  private long deliveries;
  private boolean isBusy;

  ReadSpacing(long nowNanos) {
    this.windowStartNanos = nowNanos;
    this.readNanos = nowNanos;
  }

  void onDelivery() {
    deliveries++;
  }

  /** Returns the pause before the read that is due now. */
  long nextPauseNanos(long nowNanos) {
    long elapsedNanos = nowNanos - windowStartNanos;
    if (elapsedNanos >= WINDOW_NANOS) {
      isBusy = deliveries >= MIN_DELIVERIES * (elapsedNanos / DISTANCE_NANOS);
      windowStartNanos = nowNanos;
      deliveries = 0;
    }
    long pauseNanos = isBusy ? Math.max(0, readNanos + DISTANCE_NANOS - nowNanos) : 0;
    readNanos = nowNanos + pauseNanos;
    return pauseNanos;
  }
}
