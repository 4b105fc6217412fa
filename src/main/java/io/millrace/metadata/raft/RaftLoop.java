package io.millrace.metadata.raft;

import io.microraft.exception.RaftException;
import io.microraft.executor.RaftNodeExecutor;
import io.microraft.impl.task.LeaderElectionTimeoutTask;
import io.microraft.impl.task.PreVoteTimeoutTask;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The single thread of the Raft library and its files; it runs no tasks once the fuse has blown.
 *
 * <p>Threading: tasks may be given on any thread; {@link #inline} is called on this one.
 */
final class RaftLoop implements RaftNodeExecutor {
  private static final Logger LOGGER = LoggerFactory.getLogger(RaftLoop.class);

  /** Runs tasks, one after another. */
  interface Scheduler {
    void execute(Runnable task);

    void schedule(Runnable task, long delayMs);

    /** Blocks the thread for so long. */
    void pause(long ms);

    /** Stops; no further task begins. */
    void stop();
  }

  /** The replacement of the library's timers for a pre-vote and for an election that begin. */
  interface ElectionTimer {
    void onPreVote(long timeoutMs);

    void onElection(long timeoutMs);
  }

  private final Scheduler scheduler;
  private final Fuse fuse;
  private @Nullable ElectionTimer electionTimer;
  private volatile @Nullable Thread inlining;

  RaftLoop(Scheduler scheduler, Fuse fuse) {
    this.scheduler = scheduler;
    this.fuse = fuse;
  }

  /** Creates a scheduler with its own thread. */
  static Scheduler thread(String name) {
    ScheduledThreadPoolExecutor thread =
        new ScheduledThreadPoolExecutor(1, task -> new Thread(task, name));
    // Tasks after the stop are dropped; whoever stopped the loop has failed their stages.
    thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    thread.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
    return new Scheduler() {
      @Override
      public void execute(Runnable task) {
        thread.execute(task);
      }

      @Override
      public void schedule(Runnable task, long delayMs) {
        // Exceptions blow the fuse; nobody reads the future.
        ScheduledFuture<?> scheduled = thread.schedule(task, delayMs, TimeUnit.MILLISECONDS);
        LOGGER.trace("{}", scheduled);
      }

      @Override
      public void pause(long ms) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(ms));
      }

      @Override
      public void stop() {
        thread.shutdown();
      }
    };
  }

  private Runnable guarded(Runnable task) {
    return () -> {
      if (!fuse.isBlown()) {
        try {
          task.run();
        } catch (RaftException e) {
          // Thrown out of a task only if the library has ended the node for it.
          fuse.blow(e);
        }
      }
    };
  }

  @Override
  public void execute(Runnable task) {
    if (inlining == Thread.currentThread()) {
      inlining = null;
      task.run();
    } else {
      scheduler.execute(guarded(task));
    }
  }

  @Override
  public void submit(Runnable task) {
    scheduler.execute(guarded(task));
  }

  @Override
  public void schedule(Runnable task, long delay, TimeUnit unit) {
    if (electionTimer != null && task instanceof LeaderElectionTimeoutTask) {
      electionTimer.onElection(unit.toMillis(delay));
    } else if (electionTimer != null && task instanceof PreVoteTimeoutTask) {
      electionTimer.onPreVote(unit.toMillis(delay));
    } else {
      scheduler.schedule(guarded(task), unit.toMillis(delay));
    }
  }

  /** Sets the timer of elections; call this before the node starts. */
  void attach(ElectionTimer timer) {
    electionTimer = timer;
  }

  /** Runs an action; tasks that it submits to this loop run at once, before this method returns. */
  void inline(Runnable handOver) {
    inlining = Thread.currentThread();
    try {
      handOver.run();
    } finally {
      inlining = null;
    }
  }

  /** Runs a task even if the fuse has blown. */
  void always(Runnable task) {
    scheduler.execute(task);
  }

  /** Runs a task after a delay, even if the fuse has blown. */
  void always(Runnable task, long delayMs) {
    scheduler.schedule(task, delayMs);
  }

  void stop() {
    scheduler.stop();
  }
}
