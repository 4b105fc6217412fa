package io.millrace.endpoint.session;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.internal.ContextInternal;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * The ways to leave an event loop and come back to it. All futures complete on that loop.
 *
 * <p>Threading: one event loop.
 */
public interface LoopTasks {
  /** Runs the task at once, in the context of this listener. */
  void now(Runnable task);

  /**
   * Runs the task after those that wait. A chain of such tasks keeps the loop from its sockets. Any
   * thread may call it.
   */
  void later(Runnable task);

  /** Runs the task after a delay, which may be 0, and after the loop has read its sockets. */
  void afterReading(long delayNanos, Runnable task);

  /** Runs a task that may block. */
  <T> Future<T> onWorker(Callable<T> task);

  /** The result of a future that any thread completes. */
  <T> Future<T> await(CompletionStage<T> result);

  /** The tasks of the loop that has this context. */
  static LoopTasks of(Context context) {
    ContextInternal own = (ContextInternal) context;
    return new LoopTasks() {
      @Override
      public void now(Runnable task) {
        own.dispatch(task);
      }

      @Override
      public void later(Runnable task) {
        context.runOnContext(now -> task.run());
      }

      @Override
      public void afterReading(long delayNanos, Runnable task) {
        // Netty runs tasks, and those that they add, before it reads again; timers wait for that.
        // A timer of Vert.x would end with its verticle, while other listeners still need the
        // scheduler.
        var _ =
            own.nettyEventLoop()
                .schedule(() -> now(task), Math.max(1, delayNanos), TimeUnit.NANOSECONDS);
      }

      @Override
      public <T> Future<T> onWorker(Callable<T> task) {
        return context.executeBlocking(task, false);
      }

      @Override
      public <T> Future<T> await(CompletionStage<T> result) {
        return Future.fromCompletionStage(result, context);
      }
    };
  }
}
