package io.millrace.endpoint.session;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;

/** The tasks of a loop, which wait until the test runs them. */
public final class FakeTasks implements LoopTasks {
  public final List<Runnable> waiting = new ArrayList<>();
  public int onWorkers;

  /** The number of tasks that let the loop read its sockets first. */
  public int afterReads;

  /** The sum of the delays that were asked for. */
  public long delayedNanos;

  @Override
  public void afterReading(long delayNanos, Runnable task) {
    delayedNanos += delayNanos;
    afterReads++;
    waiting.add(task);
  }

  @Override
  public void now(Runnable task) {
    task.run();
  }

  @Override
  public void later(Runnable task) {
    waiting.add(task);
  }

  @Override
  public <T> Future<T> onWorker(Callable<T> task) {
    onWorkers++;
    Promise<T> done = Promise.promise();
    waiting.add(() -> done.handle(call(task)));
    return done.future();
  }

  private static <T> Future<T> call(Callable<T> task) {
    try {
      return Future.succeededFuture(task.call());
    } catch (Exception e) {
      return Future.failedFuture(e);
    }
  }

  @Override
  public <T> Future<T> await(CompletionStage<T> result) {
    return Future.fromCompletionStage(result);
  }

  /** Runs them, and those that they cause. */
  public void runAll() {
    while (!waiting.isEmpty()) {
      waiting.remove(0).run();
    }
  }
}
