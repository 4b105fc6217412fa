package io.millrace.bus;

import io.millrace.model.TimeSource;
import io.vertx.core.Vertx;
import java.util.concurrent.TimeUnit;

/**
 * Periodic timers that fire at multiples of their period, so that those of one event loop wake it
 * once. A wake-up costs far more than a tick without work.
 */
public final class Ticks {
  private Ticks() {}

  /** Runs a task on the caller's context until the timer that this returns is cancelled. */
  public static long every(Vertx vertx, long periodMs, Runnable task) {
    return every(vertx, TimeSource.SYSTEM, periodMs, task);
  }

  /** The same by a given clock. */
  public static long every(Vertx vertx, TimeSource time, long periodMs, Runnable task) {
    return vertx.setPeriodic(delayMs(time, periodMs), periodMs, id -> task.run());
  }

  /** The time until the next multiple of a period; at least 1. */
  public static long delayMs(TimeSource time, long periodMs) {
    return periodMs - Math.floorMod(TimeUnit.NANOSECONDS.toMillis(time.monotonicNanos()), periodMs);
  }
}
