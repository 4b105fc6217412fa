package io.millrace.damage;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;

/** Waits for conditions, with a deadline. */
final class Await {
  static final Duration LIMIT = Duration.ofSeconds(Long.getLong("millrace.sweep.wait.seconds", 45));
  private static final long POLL_NANOS = 30_000_000;

  private Await() {}

  /** Repeats a step until it returns; its exceptions mean "not yet", its errors end the wait. */
  static <T> T until(Callable<T> step) {
    long deadline = System.nanoTime() + LIMIT.toNanos();
    while (true) {
      try {
        return step.call();
      } catch (Exception e) {
        if (System.nanoTime() - deadline > 0) {
          throw new AssertionError("after " + LIMIT.toSeconds() + " s: " + e.getMessage(), e);
        }
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  /** Says "not yet" to {@link #until} unless the condition holds. */
  static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new IllegalStateException(otherwise);
    }
  }
}
