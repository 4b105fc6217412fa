package io.millrace.endpoint.session;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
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
  private int running;

  Turns(int maxRunning) {
    this.maxRunning = maxRunning;
  }

  boolean hasWaiting() {
    return !waiting.isEmpty();
  }

  /** Makes a call when its turn has come. */
  public <T> Future<T> run(Supplier<Future<T>> call) {
    Promise<T> done = Promise.promise();
    waiting.add(
        () ->
            Future.succeededFuture()
                .compose(begun -> call.get())
                .onComplete(
                    result -> {
                      running--;
                      pump.run();
                      done.handle(result);
                    }));
    pump.run();
    return done.future();
  }

  private void step() {
    while (running < maxRunning && !waiting.isEmpty()) {
      running++;
      waiting.remove().run();
    }
  }
}
