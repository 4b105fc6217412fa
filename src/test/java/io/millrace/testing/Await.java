package io.millrace.testing;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;

/** Waits for conditions, with a deadline. */
public final class Await {
  public static final Duration LIMIT =
      Duration.ofSeconds(Long.getLong("millrace.wait.seconds", 45));
  private static final long POLL_NANOS = 30_000_000;
  private static final long LONGEST_POLL_NANOS = 400_000_000;

  private Await() {}

  /** Repeats a step until it returns; its exceptions mean "not yet", its errors end the wait. */
  public static <T> T until(Callable<T> step) {
    long deadline = System.nanoTime() + LIMIT.toNanos();
    // The pauses grow, so that many who wait leave the processors to what they wait for.
    for (long pause = POLL_NANOS; ; pause = Math.min(LONGEST_POLL_NANOS, pause * 3 / 2)) {
      try {
        return step.call();
      } catch (Exception e) {
        if (System.nanoTime() - deadline > 0) {
          throw new AssertionError("after " + LIMIT.toSeconds() + " s: " + e.getMessage(), e);
        }
      }
      LockSupport.parkNanos(pause);
    }
  }

  /** Waits until the condition holds; its exceptions mean "not yet". */
  public static void until(String expected, Callable<Boolean> condition) {
    until(
        () -> {
          require(condition.call(), "expected that " + expected);
          return true;
        });
  }

  /** Says "not yet" to {@link #until} unless the condition holds. */
  public static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new IllegalStateException(otherwise);
    }
  }
}
