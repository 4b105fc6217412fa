package io.millrace.client;

import io.vertx.core.Future;

/**
 * The event loop of a client: the one thread on which its inner parts run, and its clocks. Tasks
 * run one at a time, in the order in which they were handed over; a task that throws is reported
 * and harms no other.
 *
 * <p>Threading: every method may be called from any thread.
 */
interface EventLoop {
  /** The time for which handlers may keep a thread before its other tasks get their turn. */
  long SLICE_NANOS = 10_000_000;

  /** Runs a task soon, never before this call returns. */
  void execute(Runnable task);

  /** Runs a task once the loop has served its sockets and timers. */
  default void executeAfterIo(Runnable task) {
    execute(task);
  }

  /** Completes on the loop when messages can be made without a long wait for their classes. */
  default Future<Void> codecLoaded() {
    return Future.succeededFuture();
  }

  /** The place where the client of this loop calls its application. */
  default Callbacks callbacks() {
    return Callbacks.ON_LOOP;
  }

  /** True once the verticle or the Vert.x instance that owns the client has begun to close. */
  default boolean isOwnerClosing() {
    return false;
  }

  /** Runs a task after a delay of 0 ms or more. */
  Timer schedule(long delayMs, Runnable task);

  /** Runs a task again and again, at this interval, until it is cancelled; on the loop only. */
  default Timer repeat(long intervalMs, Runnable task) {
    return new Timer() {
      private Timer next = schedule(intervalMs, this::run);

      private void run() {
        next = schedule(intervalMs, this::run);
        task.run();
      }

      @Override
      public void cancel() {
        next.cancel();
      }
    };
  }

  /** Whether the calling thread is the loop's. */
  boolean isCurrent();

  /** Monotonic; compare by subtraction only. */
  long nanoTime();

  /** Milliseconds since 1970 UTC; may jump. */
  long wallClockMs();

  /** Reports an exception that the application's own code has thrown. */
  void report(Throwable failure);

  /** Runs the application's code now, and reports what it throws. */
  default void runReporting(Runnable call) {
    try {
      call.run();
    } catch (RuntimeException e) {
      report(e);
    }
  }

  /** A scheduled task. */
  interface Timer {
    /** Cancels the task, if it has not run. On the loop only. */
    void cancel();
  }
}
