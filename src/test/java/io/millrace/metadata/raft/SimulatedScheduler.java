package io.millrace.metadata.raft;

import io.millrace.testing.SimulatedTime;
import java.util.ArrayDeque;
import java.util.Queue;

/** Raft's thread in virtual time. */
final class SimulatedScheduler implements RaftLoop.Scheduler {
  private final SimulatedTime time;
  private final Queue<Runnable> due = new ArrayDeque<>();
  private long blockedUntilNanos;
  private boolean stopped;
  private Runnable whenPaused =
      () -> {
        throw new IllegalStateException("nobody makes space on this disk");
      };

  SimulatedScheduler(SimulatedTime time) {
    this.time = time;
  }

  @Override
  public void execute(Runnable task) {
    schedule(task, 0);
  }

  @Override
  public void schedule(Runnable task, long delayMs) {
    time.after(
        blockedNanos() + delayMs * SimulatedTime.MS,
        () -> {
          due.add(task);
          runDue();
        });
  }

  private void runDue() {
    while (!stopped && blockedNanos() == 0 && !due.isEmpty()) {
      due.remove().run();
    }
  }

  /**
   * Blocks the thread, as an fsync does. The rest of the present task counts as that much later.
   */
  void block(long ms) {
    blockedUntilNanos = nanos() + ms * SimulatedTime.MS;
    // After the messages that the present task sends.
    time.after(blockedNanos(), () -> time.after(0, this::runDue));
  }

  /** The monotonic time as this thread sees it. */
  long nanos() {
    return Math.max(time.monotonicNanos(), blockedUntilNanos);
  }

  long blockedNanos() {
    return nanos() - time.monotonicNanos();
  }

  @Override
  public void pause(long ms) {
    whenPaused.run();
  }

  /** Runs instead of a pause of the thread: virtual time does not pass while it stands. */
  void whenPaused(Runnable task) {
    whenPaused = task;
  }

  @Override
  public void stop() {
    stopped = true;
  }

  boolean isStopped() {
    return stopped;
  }
}
