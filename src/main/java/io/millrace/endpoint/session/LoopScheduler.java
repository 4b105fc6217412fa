package io.millrace.endpoint.session;

import io.millrace.model.TimeSource;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * The time budget of one event loop for the work that grows with its readers. Tasks run at once
 * until they have used up a turn. The loop then reads its sockets, which carry the cluster's
 * heartbeats, replication and all requests, before the next turn begins. That turn may take as long
 * as this other work did, so that readers keep up with the writes of a busy loop.
 *
 * <p>Threading: one event loop. The sessions of all its listeners share one scheduler.
 */
public final class LoopScheduler {
  /** The shortest turn, and the time after which a long task should hand in its rest. */
  static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /**
   * The most that one task, or the work between two turns, counts for. It may have been long only
   * because the process stood still.
   */
  private static final long MAX_TASK_NANOS = 10 * STEP_NANOS;

  /** While both priorities have work, the backlog gets a quarter of the time. */
  private static final int LIVE_PER_BACKLOG = 3;

  /** The classes of work. Within each, tasks run in the order of their arrival. */
  public enum Priority {
    /** Readers at the end of the log, and the timeouts of connections. */
    LIVE,
    /** New subscriptions, readers that catch up, and progress reports. */
    BACKLOG
  }

  private final LoopTasks loop;
  private final TimeSource time;
  private final ArrayDeque<Runnable> live = new ArrayDeque<>();
  private final ArrayDeque<Runnable> backlog = new ArrayDeque<>();
  private long spentNanos;
  private long stepEndNanos;

  /** The time that the backlog is owed; negative if it has had more than its share. */
  private long owedNanos;

  private boolean isRunning;
  private long deliveries;

  public LoopScheduler(LoopTasks loop, TimeSource time) {
    this.loop = loop;
    this.time = time;
  }

  /**
   * Runs a task in its turn: before this returns, unless the turn is used up or another task is
   * running.
   */
  void run(Priority priority, Runnable task) {
    queueOf(priority).add(task);
    if (!isRunning && spentNanos < STEP_NANOS) {
      work();
    }
  }

  /** Whether the running task may continue. */
  public boolean hasTime() {
    return time.monotonicNanos() - stepEndNanos < 0;
  }

  void onDelivered() {
    deliveries++;
  }

  /** How often the loop has sent records to a client. */
  long deliveries() {
    return deliveries;
  }

  /** Whether the caller is one of its tasks. */
  boolean isRunning() {
    return isRunning;
  }

  boolean hasWaiting(Priority priority) {
    return !queueOf(priority).isEmpty();
  }

  private ArrayDeque<Runnable> queueOf(Priority priority) {
    return priority == Priority.LIVE ? live : backlog;
  }

  private void work() {
    isRunning = true;
    try {
      while (spentNanos < STEP_NANOS && !isIdle()) {
        runNext();
      }
    } finally {
      isRunning = false;
      if (spentNanos >= STEP_NANOS || !isIdle()) {
        spentNanos = STEP_NANOS;
        // Behind the flushes of this turn, which are not other work.
        loop.later(this::awaitNextTurn);
      }
    }
  }

  private boolean isIdle() {
    return live.isEmpty() && backlog.isEmpty();
  }

  private void runNext() {
    boolean isContested = !live.isEmpty() && !backlog.isEmpty();
    boolean isLive = isContested ? owedNanos <= 0 : backlog.isEmpty();
    long beganNanos = time.monotonicNanos();
    stepEndNanos = beganNanos + STEP_NANOS;
    (isLive ? live : backlog).remove().run();
    long tookNanos = Math.min(time.monotonicNanos() - beganNanos, MAX_TASK_NANOS);
    spentNanos += tookNanos;
    if (isContested) {
      owedNanos += isLive ? tookNanos / LIVE_PER_BACKLOG : -tookNanos;
    }
  }

  private void awaitNextTurn() {
    long sinceNanos = time.monotonicNanos();
    loop.afterReading(
        0,
        () -> {
          long othersNanos = time.monotonicNanos() - sinceNanos;
          spentNanos = STEP_NANOS - Math.clamp(othersNanos, STEP_NANOS, MAX_TASK_NANOS);
          work();
          spentNanos = Math.max(0, spentNanos);
        });
  }
}
