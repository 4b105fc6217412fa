package io.millrace.verticle.shard;

import io.millrace.bus.Ticks;
import io.millrace.model.TimeSource;
import io.vertx.core.Context;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * The timer of a shard's ticks. It fires every 25 ms while the shard has work. After two seconds
 * without work it fires every 100 ms, when the listeners' timers wake the event loop anyway. The
 * next work makes it fast again at once.
 *
 * <p>Threading: the shard's event loop.
 */
final class ShardTicker {
  private static final long BUSY_MS = 25;
  private static final long IDLE_MS = 100;
  private static final int TICKS_UNTIL_IDLE = 80;

  private final Context context;
  private final TimeSource time;
  private final LongConsumer onTick;
  private Runnable cancelTimer = () -> {};
  private long periodMs;
  private long expectedNanos;
  private long lastTaskNanos;
  private int ticksWithoutWork;
  private boolean isStopped;

  /**
   * Starts the timer.
   *
   * @param context the shard's, and the caller's
   * @param onTick receives the nanoseconds by which a tick is late
   */
  ShardTicker(Context context, TimeSource time, LongConsumer onTick) {
    this.context = context;
    this.time = time;
    this.onTick = onTick;
    this.lastTaskNanos = time.monotonicNanos();
    start(BUSY_MS);
  }

  /** Called for each event that may leave something for a tick to do. */
  void onWork() {
    ticksWithoutWork = 0;
    if (periodMs == IDLE_MS) {
      // A timer ends with the verticle whose context sets it, and a reply may come on another's.
      context.runOnContext(now -> changeTo(BUSY_MS));
    }
  }

  /**
   * Called when a worker has finished a task. Tasks in quick succession are work, since a tick may
   * start the next. The scrubber's four a second are not.
   */
  void onTaskDone() {
    long now = time.monotonicNanos();
    if (now - lastTaskNanos < TimeUnit.MILLISECONDS.toNanos(2 * IDLE_MS)) {
      onWork();
    }
    lastTaskNanos = now;
  }

  void stop() {
    isStopped = true;
    cancelTimer.run();
  }

  private void changeTo(long newPeriodMs) {
    if (periodMs != newPeriodMs && !isStopped) {
      cancelTimer.run();
      start(newPeriodMs);
    }
  }

  private void start(long newPeriodMs) {
    periodMs = newPeriodMs;
    if (periodMs == IDLE_MS) {
      expectedNanos = time.monotonicNanos() + Ticks.delayNanos(time, IDLE_MS);
      cancelTimer = Ticks.every(context.owner(), time, IDLE_MS, this::tick)::cancel;
    } else {
      expectedNanos = time.monotonicNanos() + TimeUnit.MILLISECONDS.toNanos(periodMs);
      long timer = context.owner().setPeriodic(periodMs, periodMs, id -> tick());
      cancelTimer = () -> context.owner().cancelTimer(timer);
    }
  }

  private void tick() {
    long now = time.monotonicNanos();
    long lateNanos = Math.max(0, now - expectedNanos);
    expectedNanos = now + TimeUnit.MILLISECONDS.toNanos(periodMs);
    if (periodMs == BUSY_MS && ++ticksWithoutWork >= TICKS_UNTIL_IDLE) {
      changeTo(IDLE_MS);
    }
    onTick.accept(lateNanos);
  }
}
