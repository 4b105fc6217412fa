package io.millrace.backlog;

import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/** The time since the beginning of a load, and waits that count from then. */
final class Stopwatch {
  private static final double LIMIT_SECONDS = 900;

  private final long beganNanos = System.nanoTime();

  double seconds() {
    return (System.nanoTime() - beganNanos) / 1e9;
  }

  void awaitSeconds(double seconds) {
    while (seconds() < seconds) {
      LockSupport.parkNanos((long) ((seconds - seconds()) * 1e9));
    }
  }

  /** Waits for a condition, which is checked at an interval. */
  static void await(String what, int intervalMs, Callable<Boolean> condition) throws Exception {
    Stopwatch watch = new Stopwatch();
    while (!condition.call()) {
      if (watch.seconds() > LIMIT_SECONDS) {
        throw new TimeoutException("waited " + LIMIT_SECONDS + " s for " + what);
      }
      watch.awaitSeconds(watch.seconds() + intervalMs / 1e3);
    }
  }
}
