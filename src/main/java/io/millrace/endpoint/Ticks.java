package io.millrace.endpoint;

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
    long nowMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    return vertx.setPeriodic(periodMs - Math.floorMod(nowMs, periodMs), periodMs, id -> task.run());
  }
}
