package io.millrace.client;

import io.millrace.testing.SimulatedTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** A loop whose time passes only from task to task, the same way every time. */
final class SimulatedLoop implements EventLoop {
  /** Overflows soon. */
  private static final long START_NANOS = Long.MAX_VALUE - TimeUnit.SECONDS.toNanos(2);

  private final SimulatedTime time;
  private final long beganNanos;
  private final List<Throwable> reported = new ArrayList<>();
  private boolean running;
  private long spentNanos;

  SimulatedLoop() {
    this(SimulatedTime.startingAt(0));
  }

  /** A loop in the time of a larger simulation. */
  SimulatedLoop(SimulatedTime time) {
    this.time = time;
    this.beganNanos = time.monotonicNanos();
  }

  @Override
  public void execute(Runnable task) {
    schedule(0, task);
  }

  @Override
  public Timer schedule(long delayMs, Runnable task) {
    SimulatedTime.Event event =
        time.afterMs(
            delayMs,
            () -> {
              running = true;
              task.run();
              running = false;
            });
    return event::cancel;
  }

  @Override
  public boolean isCurrent() {
    return running;
  }

  @Override
  public long nanoTime() {
    return START_NANOS + elapsedNanos() + spentNanos;
  }

  /** Moves the client's clock on, as a handler does that blocks. */
  void spend(long ms) {
    spentNanos += TimeUnit.MILLISECONDS.toNanos(ms);
  }

  long elapsedNanos() {
    return time.monotonicNanos() - beganNanos;
  }

  @Override
  public long wallClockMs() {
    return SimulatedTime.EPOCH_MS + elapsedNanos() / SimulatedTime.MS;
  }

  @Override
  public void report(Throwable failure) {
    reported.add(failure);
  }

  List<Throwable> reported() {
    return reported;
  }

  /** Tasks that are to run more than so much later, and hold what they refer to until then. */
  long tasksAfter(long ms) {
    return time.eventsAfter(ms);
  }

  /** Lets time pass until the condition holds; false if it does not within so much time. */
  boolean runUntil(BooleanSupplier condition, long maxMs) {
    return time.runUntil(condition, maxMs);
  }

  void runFor(long ms) {
    time.runMs(ms);
  }
}
