package io.millrace.tier;

import io.millrace.log.LogTask;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A limit on the work that is under way; the rest waits in order.
 *
 * <p>Threading: the shard's thread.
 */
public final class Turns implements Workers {
  private final Workers pool;
  private final int maxRunning;
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
  private int running;
  private boolean isStarting;

  Turns(Workers pool, int maxRunning) {
    this.pool = pool;
    this.maxRunning = maxRunning;
  }

  /** The pool for whoever has a turn. */
  public Workers pool() {
    return pool;
  }

  /** Begins some work now or when its turn comes; it must call {@link #end} once. */
  public void take(Runnable work) {
    waiting.add(work);
    startWaiting();
  }

  public void end() {
    running--;
    startWaiting();
  }

  private void startWaiting() {
    if (isStarting) {
      return;
    }
    isStarting = true;
    try {
      while (running < maxRunning && !waiting.isEmpty()) {
        running++;
        waiting.remove().run();
      }
    } finally {
      isStarting = false;
    }
  }

  /** Runs one task in a turn of its own. */
  @Override
  public <T extends @Nullable Object> void run(
      LogTask<T> task, Consumer<T> whenDone, Consumer<IOException> whenFailed) {
    take(
        () ->
            pool.run(
                task,
                result -> {
                  end();
                  whenDone.accept(result);
                },
                failure -> {
                  end();
                  whenFailed.accept(failure);
                }));
  }
}
