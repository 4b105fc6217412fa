package io.millrace.client;

import io.millrace.model.TopicPartition;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.internal.ContextInternal;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The place where one client calls its application. A client of a {@link MillraceClient} runs
 * handlers on its creator's context, and completes futures on their callers'. Any other does both
 * on its loop.
 *
 * <p>Threading: any.
 */
final class Callbacks {
  static final Callbacks ON_LOOP = new Callbacks(null, null);

  private final @Nullable ContextInternal loop;
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>(); // Guarded by itself.
  private volatile @Nullable ContextInternal creator;

  Callbacks(@Nullable ContextInternal creator, @Nullable ContextInternal loop) {
    this.creator = creator;
    this.loop = loop;
  }

  boolean followsContexts() {
    return creator != null;
  }

  ContextInternal creatorOr(ContextInternal other) {
    return Objects.requireNonNullElse(creator, other);
  }

  /** Moves all calls to the loop, for a blocking client that takes this one over. */
  void moveToLoop() {
    creator = null;
  }

  /** True if handlers run on worker threads or virtual threads. */
  @SuppressWarnings("ReferenceEquality") // The same context.
  boolean isOffLoop() {
    ContextInternal context = creator;
    return context != null && context != loop;
  }

  /** The context on which the present caller expects its answer; null for the loop. */
  @Nullable ContextInternal caller() {
    return creator == null ? null : ContextInternal.current();
  }

  <T> Promise<T> promise() {
    ContextInternal caller = caller();
    return caller == null ? Promise.promise() : caller.promise();
  }

  <T> Future<T> forCaller(Future<T> result) {
    ContextInternal caller = caller();
    return caller == null ? result : caller.future(result::onComplete);
  }

  /** Makes a call whose future completes on the loop, since its caller is going to block. */
  <T> Future<T> forBlocking(Supplier<Future<T>> call) {
    return loop == null || caller() == null ? call.get() : within(loop, call);
  }

  /** Makes a call on this thread, with another context as the current one. */
  static <T> T within(ContextInternal context, Supplier<T> call) {
    ContextInternal before = context.beginDispatch();
    try {
      return call.get();
    } finally {
      context.endDispatch(before);
    }
  }

  /** The future of a call; it fails if the call throws. */
  static <T> Future<T> outcome(Callable<Future<T>> call) {
    try {
      return call.call();
    } catch (Throwable e) {
      return Future.failedFuture(e);
    }
  }

  /** The task, with what it throws as the failure of the promise that it should have settled. */
  static Runnable orFailing(Promise<?> promise, Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (RuntimeException e) {
        if (!promise.tryFail(e)) {
          throw e;
        }
      }
    };
  }

  /**
   * The application's future, whose listeners run on the handlers' context whichever completes it.
   */
  static <T> Future<T> continuing(Executor context, Future<T> work) {
    if (work.isComplete()) {
      return work.succeeded()
          ? Future.succeededFuture(work.result())
          : Future.failedFuture(work.cause());
    }
    Promise<T> done = Promise.promise();
    work.onComplete(outcome -> context.execute(() -> done.handle(outcome)));
    return done.future();
  }

  /** Runs a task on the loop's thread, which other verticles and requests may share. */
  void runOnLoop(Runnable task) {
    if (loop == null || creator == null) {
      task.run();
    } else {
      loop.dispatch(task);
    }
  }

  /**
   * Calls a handler. Off the loop, it begins when the one before has returned: a context alone
   * would begin it as soon as a virtual thread awaits something.
   */
  @SuppressWarnings("ReferenceEquality") // The same context.
  void inOrder(Runnable call) {
    ContextInternal context = creator;
    if (context == null) {
      call.run();
      return;
    } else if (context == loop) {
      context.emit(call, Runnable::run);
      return;
    }
    synchronized (waiting) {
      waiting.add(call);
      if (waiting.size() == 1) {
        begin(context, call);
      }
    }
  }

  private void begin(ContextInternal context, Runnable call) {
    context.runOnContext(
        nothing -> {
          context.dispatch(call);
          synchronized (waiting) {
            waiting.remove();
            if (!waiting.isEmpty()) {
              begin(context, waiting.element());
            }
          }
        });
  }

  /** The executor of handlers whose calls may overlap. */
  @SuppressWarnings("ReferenceEquality") // The same context.
  Executor executor(EventLoop own) {
    ContextInternal context = creator;
    return context == null || context == loop
        ? own::executeAfterIo
        : task -> context.runOnContext(nothing -> task.run());
  }

  /** The listener, with its calls in order with those of the other handlers. */
  RebalanceListener ordering(RebalanceListener listener) {
    if (!isOffLoop()) {
      return listener;
    }
    return new RebalanceListener() {
      @Override
      public void onAssigned(Map<TopicPartition, Long> positions) {
        inOrder(() -> listener.onAssigned(positions));
      }

      @Override
      public Future<Void> onRevoked(Set<TopicPartition> partitions) {
        Promise<Void> done = Promise.promise();
        inOrder(
            () -> {
              Future<Void> worked = Future.succeededFuture();
              try {
                worked = Objects.requireNonNull(listener.onRevoked(partitions));
              } finally {
                worked.onComplete(done);
              }
            });
        return done.future();
      }

      @Override
      public void onLost(Set<TopicPartition> partitions) {
        inOrder(() -> listener.onLost(partitions));
      }
    };
  }
}
