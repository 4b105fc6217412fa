package io.millrace.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A future that a client's event loop completes, or a stage that depends on one. Its callbacks run
 * on that loop, where a wait would stop the whole client, so it throws IllegalStateException.
 *
 * <p>Threading: any.
 */
class LoopFuture<T> extends CompletableFuture<T> {
  final EventLoop loop;

  LoopFuture(EventLoop loop) {
    this.loop = loop;
  }

  /** The calling thread is about to wait for this future, which is not done. */
  void beforeWait() {
    BlockingCalls.requireMayBlock(loop.isCurrent());
  }

  private void beforeResult() {
    if (!isDone()) {
      beforeWait();
    }
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    beforeResult();
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    beforeResult();
    return super.get(timeout, unit);
  }

  @Override
  public T join() {
    beforeResult();
    return super.join();
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new LoopFuture<>(loop);
  }
}
