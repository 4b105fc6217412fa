package io.millrace.partition;

import io.millrace.log.LogTask;
import io.millrace.log.Workers;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/** Runs tasks in their order when the test says so, on its own thread. */
final class QueuedWorkers implements Workers {
  private final ArrayDeque<Runnable> queue = new ArrayDeque<>();

  @Override
  public <T> void run(LogTask<T> task, Consumer<T> whenDone, Consumer<IOException> whenFailed) {
    queue.add(
        () -> {
          T result;
          try {
            result = task.run();
          } catch (IOException e) {
            whenFailed.accept(e);
            return;
          }
          whenDone.accept(result);
        });
  }

  /** Returns whether there was a task. */
  boolean runNext() {
    Runnable next = queue.poll();
    if (next != null) {
      next.run();
    }
    return next != null;
  }
}
