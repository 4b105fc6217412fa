package io.millrace.tier;

import io.millrace.log.LogTask;
import io.millrace.log.Workers;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A shard's access to a limit on the work that is under way on its node; the rest waits in order.
 *
 * <p>Threading: the shard's thread.
 */
public final class ConcurrencyLimit implements Workers {
  private final Workers pool;
  private final Slots slots;
  private final Executor handBack;
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
  private int granted;
  private boolean isStarting;

  /** The limit itself, for all shards. Thread-safe. */
  static final class Slots {
    private final ArrayDeque<ConcurrencyLimit> queue = new ArrayDeque<>();
    private int free;

    Slots(int count) {
      this.free = count;
    }

    private synchronized boolean takeOrQueue(ConcurrencyLimit shard) {
      if (free == 0) {
        queue.add(shard);
        return false;
      }
      free--;
      return true;
    }

    /** Returns the shard that has the slot now; null if none was waiting. */
    private synchronized @Nullable ConcurrencyLimit release() {
      if (queue.isEmpty()) {
        free++;
      }
      return queue.poll();
    }
  }

  /**
   * @param handBack runs a task on the shard's thread; called on any thread
   */
  ConcurrencyLimit(Workers pool, Slots slots, Executor handBack) {
    this.pool = pool;
    this.slots = slots;
    this.handBack = handBack;
  }

  /** The pool for whoever has a slot. */
  public Workers pool() {
    return pool;
  }

  /** Begins some work now or when a slot is free; it must call {@link #end} once. */
  public void take(Runnable work) {
    waiting.add(work);
    if (slots.takeOrQueue(this)) {
      onGranted();
    }
  }

  public void end() {
    ConcurrencyLimit next = slots.release();
    if (next == this) {
      onGranted();
    } else if (next != null) {
      next.handBack.execute(next::onGranted);
    }
  }

  private void onGranted() {
    granted++;
    if (isStarting) {
      return;
    }
    isStarting = true;
    try {
      while (granted > 0) {
        granted--;
        waiting.remove().run();
      }
    } finally {
      isStarting = false;
    }
  }

  /** Runs one task in a slot of its own. */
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
