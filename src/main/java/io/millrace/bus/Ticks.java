package io.millrace.bus;

import io.millrace.model.TimeSource;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import java.util.concurrent.TimeUnit;

/**
 * A periodic timer that fires at multiples of its period, so that those of one event loop wake it
 * once. A wake-up costs far more than a tick without work. The multiples are exact, since the loop
 * would fall asleep between timers that are a fraction of a millisecond apart.
 *
 * <p>Threading: the context that started it. It ends with that context's verticle.
 */
public final class Ticks {
  private final ContextInternal context;
  private final TimeSource time;
  private final Runnable task;
  private volatile boolean isCancelled;
  private long periodMs;

  /** The number of the timer that counts; earlier ones fire without effect. */
  private long timer;

  private Ticks(ContextInternal context, TimeSource time, Runnable task) {
    this.context = context;
    this.time = time;
    this.task = task;
  }

  /** Runs a task on the caller's context until the result is cancelled. */
  public static Ticks every(Vertx vertx, long periodMs, Runnable task) {
    return every(vertx, TimeSource.SYSTEM, periodMs, task);
  }

  /** The same by a given clock. */
  public static Ticks every(Vertx vertx, TimeSource time, long periodMs, Runnable task) {
    Ticks ticks = new Ticks((ContextInternal) vertx.getOrCreateContext(), time, task);
    ticks.setPeriod(periodMs);
    return ticks;
  }

  /** The time until the next multiple of a period; at least 1. */
  public static long delayNanos(TimeSource time, long periodMs) {
    long periodNanos = TimeUnit.MILLISECONDS.toNanos(periodMs);
    return periodNanos - Math.floorMod(time.monotonicNanos(), periodNanos);
  }

  /** Continues at the next multiple of this period. */
  public void setPeriod(long newPeriodMs) {
    periodMs = newPeriodMs;
    long own = ++timer;
    context.timer(delayNanos(time, periodMs), TimeUnit.NANOSECONDS).onSuccess(due -> onTimer(own));
  }

  private void onTimer(long fired) {
    if (fired == timer && !isCancelled && !context.closeFuture().isClosed()) {
      setPeriod(periodMs);
      task.run();
    }
  }

  /** Ends the ticks; callable on any thread. */
  public void cancel() {
    isCancelled = true;
  }
}
