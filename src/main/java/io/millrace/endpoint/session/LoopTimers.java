package io.millrace.endpoint.session;

import java.util.PriorityQueue;

/**
 * The timers of one event loop, driven by its periodic tick, so that no connection or request needs
 * a timer of its own.
 *
 * <p>Threading: one event loop.
 */
public final class LoopTimers {
  private final PriorityQueue<Timer> queue =
      new PriorityQueue<>(
          (one, other) -> {
            int byTime = Long.signum(one.dueNanos - other.dueNanos);
            return byTime != 0 ? byTime : Long.compare(one.sequence, other.sequence);
          });
  private long sequence;
  private Runnable onSet = () -> {};

  /** Sets the task that runs for each new timer, to wake a tick that sleeps. */
  public void onSet(Runnable task) {
    onSet = task;
  }

  /** Runs the action at the first tick at or after this monotonic time. */
  public Timer at(long dueNanos, Runnable action) {
    Timer timer = new Timer(dueNanos, sequence++, action, false);
    queue.add(timer);
    onSet.run();
    return timer;
  }

  /** The same for an action that nobody waits for, so that it may be late while the tick sleeps. */
  void routineAt(long dueNanos, Runnable action) {
    queue.add(new Timer(dueNanos, sequence++, action, true));
  }

  /** Whether it has no timer that keeps the tick from sleeping. */
  public boolean isIdle() {
    return queue.stream().allMatch(timer -> timer.isRoutine);
  }

  void tick(long nowNanos) {
    while (true) {
      Timer next = queue.peek();
      if (next == null || next.dueNanos - nowNanos > 0) {
        return;
      }
      queue.remove();
      next.action.run();
    }
  }

  public int size() {
    return queue.size();
  }

  /** A scheduled action. */
  public final class Timer {
    private final long dueNanos;
    private final long sequence;
    private final Runnable action;
    private final boolean isRoutine;

    private Timer(long dueNanos, long sequence, Runnable action, boolean isRoutine) {
      this.isRoutine = isRoutine;
      this.dueNanos = dueNanos;
      this.sequence = sequence;
      this.action = action;
    }

    public void cancel() {
      queue.remove(this);
    }
  }
}
