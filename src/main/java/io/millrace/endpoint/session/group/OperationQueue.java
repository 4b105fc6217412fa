package io.millrace.endpoint.session.group;

import io.millrace.endpoint.session.Pump;
import io.millrace.model.StreamException;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A queue of operations that take requests to other parts of the cluster: the moves of a stream's
 * positions, or the commits of a group member. Each begins when the one before it is done, so that
 * they take effect in the order in which the client sent them.
 *
 * <p>Bounded by the session's requests in flight.
 *
 * <p>Threading: its session's.
 */
final class OperationQueue {
  private static final class Operation<P, T> {
    private final Supplier<Future<P>> request;
    private final Function<@Nullable P, T> apply;
    private final Promise<T> promise = Promise.promise();

    Operation(Supplier<Future<P>> request, Function<@Nullable P, T> apply) {
      this.request = request;
      this.apply = apply;
    }

    void finish(AsyncResult<P> found) {
      if (found.failed()) {
        promise.tryFail(found.cause());
        return;
      }
      Future.<P>succeededFuture(found.result())
          .map(apply)
          .onSuccess(promise::tryComplete)
          .onFailure(promise::tryFail);
    }
  }

  private final ArrayDeque<Operation<?, ?>> waiting = new ArrayDeque<>(2);
  private final Pump pump = new Pump(this::step);
  private @Nullable Operation<?, ?> running;

  /**
   * Adds an operation that runs after all earlier ones.
   *
   * @param request begins it
   * @param apply takes the request's result; not called if {@link #fail} was called before
   */
  <P, T> Future<T> add(Supplier<Future<P>> request, Function<@Nullable P, T> apply) {
    Operation<P, T> operation = new Operation<>(request, apply);
    waiting.add(operation);
    pump.run();
    return operation.promise.future();
  }

  boolean isIdle() {
    return running == null && waiting.isEmpty();
  }

  /** Fails all operations; the result of the one that has begun is ignored. */
  void fail(StreamException why) {
    if (running != null) {
      waiting.addFirst(running);
      running = null;
    }
    failWaiting(why);
  }

  /** Fails all operations that have not begun. */
  void failWaiting(StreamException why) {
    List<Operation<?, ?>> failed = List.copyOf(waiting);
    waiting.clear();
    failed.forEach(operation -> operation.promise.tryFail(why));
  }

  private void step() {
    Operation<?, ?> next = running == null ? waiting.poll() : null;
    if (next != null) {
      running = next;
      begin(next);
    }
  }

  private <P, T> void begin(Operation<P, T> operation) {
    Future<P> found;
    try {
      found = operation.request.get();
    } catch (StreamException e) {
      found = Future.failedFuture(e);
    }
    found.onComplete(
        result -> {
          if (running == operation) {
            operation.finish(result);
            running = null;
            pump.run();
          }
        });
  }
}
