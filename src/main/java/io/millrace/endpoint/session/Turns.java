package io.millrace.endpoint.session;

import io.millrace.model.limit.Permits;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * {@link Permits} for asynchronous calls, which can stop counting the calls that have stalled.
 *
 * <p>Threading: one event loop.
 */
public final class Turns {
  private final Permits permits;
  private final Executor start;
  private long begun;
  private Generation young = new Generation();
  private Generation old = new Generation();

  /** The calls that began between two looks for stalled ones, and that still count. */
  private static final class Generation {
    int running;
  }

  Turns(int maxRunning) {
    this(maxRunning, Runnable::run);
  }

  /**
   * @param start begins a call whose turn has come
   */
  Turns(int maxRunning, Executor start) {
    this.permits = new Permits(maxRunning);
    this.start = start;
  }

  public int waiting() {
    return permits.waiting();
  }

  /** The number of calls that have had their turn. */
  public long begun() {
    return begun;
  }

  /** Makes a call when its turn has come. */
  public <T> Future<T> run(Supplier<Future<T>> call) {
    Promise<T> done = Promise.promise();
    hold(
        turn ->
            Future.succeededFuture()
                .compose(now -> call.get())
                .onComplete(
                    result -> {
                      turn.complete();
                      done.handle(result);
                    }));
    return done.future();
  }

  /** Runs a task when its turn has come, which lasts until the task completes the promise. */
  public void hold(Consumer<Promise<Void>> task) {
    permits.acquire(
        () -> {
          begun++;
          Generation own = young;
          own.running++;
          Promise<Void> turn = Promise.promise();
          turn.future().onComplete(done -> release(own, Math.min(1, own.running)));
          start.execute(() -> task.accept(turn));
        });
  }

  /** Stops counting the calls that were already running when this was last called. */
  void passStalled() {
    Generation stalled = old;
    old = young;
    young = new Generation();
    release(stalled, stalled.running);
  }

  private void release(Generation generation, int calls) {
    generation.running -= calls;
    permits.release(calls);
  }
}
