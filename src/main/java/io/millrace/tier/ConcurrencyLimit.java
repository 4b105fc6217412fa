package io.millrace.tier;

import io.millrace.log.LogTask;
import io.millrace.log.Workers;
import io.millrace.model.limit.Permits;
import java.io.IOException;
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
  private final Permits slots;
  private final Executor handBack;

  /**
   * @param slots the limit itself, for all shards
   * @param handBack runs a task on the shard's thread; called on any thread
   */
  ConcurrencyLimit(Workers pool, Permits slots, Executor handBack) {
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
    if (slots.tryAcquire()) {
      work.run();
    } else {
      slots.acquire(() -> handBack.execute(work));
    }
  }

  public void end() {
    slots.release();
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
