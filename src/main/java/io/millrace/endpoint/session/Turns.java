package io.millrace.endpoint.session;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A limit on the asynchronous calls that run at once. The others wait in order.
 *
 * <p>Threading: one event loop.
 */
public final class Turns {
  private final int maxRunning;
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
  private final Pump pump = new Pump(this::step);
  private final Executor start;
  private int running;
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
    this.maxRunning = maxRunning;
    this.start = start;
  }

  public int waiting() {
    return waiting.size();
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
    waiting.add(
        () -> {
          Generation own = young;
          own.running++;
          Promise<Void> turn = Promise.promise();
          turn.future().onComplete(done -> release(own, Math.min(1, own.running)));
          start.execute(() -> task.accept(turn));
        });
    pump.run();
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
    running -= calls;
    pump.run();
  }

  private void step() {
    while (running < maxRunning && !waiting.isEmpty()) {
      running++;
      begun++;
      waiting.remove().run();
    }
  }
}
