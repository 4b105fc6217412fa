package io.millrace.client;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The life of a {@link GroupWorker} or {@link JobWorker}, which ends its threads and its loop.
 *
 * <pre>
 * BUILT --start--> STARTED --stop--> STOPPING --> ENDED
 *   '-----------stop-------------------^   An error also leads from STARTED to ENDED.
 * </pre>
 *
 * <p>Threading: any.
 */
final class WorkerLifecycle {
  private final EventLoop loop;
  private final HandlerThreads threads;
  private final Runner runner;
  private final Promise<Void> loopClosed = Promise.promise();
  private State state = State.BUILT; // Guarded by this.
  private volatile boolean wasStarted;

  private enum State {
    BUILT,
    STARTED,
    STOPPING,
    ENDED
  }

  /**
   * The logic of a worker.
   *
   * @param join connects, on the loop; its future completes when the worker has joined
   * @param stop lets the running calls finish, and ends the worker; for any thread
   * @param ended fails if an error was the cause
   */
  record Runner(Supplier<Future<Void>> join, Runnable stop, Future<Void> ended) {}

  WorkerLifecycle(Vertx vertx, EventLoop loop, HandlerThreads threads, Runner runner) {
    this.loop = loop;
    this.threads = threads;
    this.runner = runner;
    runner.ended().onComplete(ended -> onEnded(vertx));
  }

  /** Joins in the background; the future completes on the loop. */
  synchronized CompletableFuture<Void> start() {
    if (state != State.BUILT) {
      throw new IllegalStateException(
          "the worker was %s before; build another one"
              .formatted(wasStarted ? "started" : "closed"));
    }
    try {
      threads.start();
    } catch (RuntimeException | OutOfMemoryError e) {
      stop();
      throw e;
    }
    state = State.STARTED;
    wasStarted = true;
    CompletableFuture<Void> joined = new LoopFuture<>(loop);
    loop.execute(
        () ->
            runner
                .join()
                .get()
                .onComplete(
                    joined::complete,
                    cause -> joined.completeExceptionally(ClientExceptions.of(cause))));
    return joined;
  }

  /**
   * Waits for the result of {@link #start}. An interrupt stops the worker, which nobody has yet.
   */
  void awaitJoined(CompletableFuture<Void> joined) throws InterruptedException {
    try {
      BlockingCalls.await(joined);
    } catch (InterruptedException e) {
      stop();
      throw e;
    }
  }

  boolean isRunning() {
    return wasStarted && !runner.ended().isComplete();
  }

  void await() throws InterruptedException {
    BlockingCalls.requireMayBlock(loop.isCurrent());
    if (threads.isCurrent()) {
      throw new IllegalStateException("a handler cannot await its worker, which waits for it");
    }
    BlockingCalls.await(runner.ended());
  }

  /** Stops the worker, and waits for its end unless that waits for the caller. */
  void close() {
    stop();
    if (!threads.isCurrent() && !loop.isCurrent()) {
      // An error that has ended the worker is logged, and thrown by await.
      BlockingCalls.awaitAndClose(loopClosed.future(), null);
    }
  }

  private synchronized void stop() {
    if (state == State.BUILT || state == State.STARTED) {
      state = State.STOPPING;
      runner.stop().run();
    }
  }

  private synchronized void onEnded(Vertx vertx) {
    state = State.ENDED;
    threads.end();
    BlockingCalls.close(vertx).onComplete(loopClosed);
  }
}
