package io.millrace.endpoint;

import io.millrace.model.TimeSource;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.AbstractEventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The executor of one connection's TLS tasks. Only the first waits for its turn, as its client
 * waits for the server's hello anyway. Later ones run at once: a client may have written and closed
 * by then, and Netty discards what arrives while a task is out. Netty's {@code SslHandler} runs a
 * task itself if its executor is {@link #inEventLoop}.
 *
 * <p>Threading: the connection's event loop.
 */
final class HandshakeExecutor extends AbstractEventExecutor {
  private final Executor line;
  private BooleanSupplier isOver = () -> false;
  private boolean hasHadTurn;
  private volatile boolean isWaiting;
  private volatile long turnNanos = TimeSource.SYSTEM.monotonicNanos();

  HandshakeExecutor(Executor line) {
    this.line = line;
  }

  /** Skips the waiting task if the handshake of this handler fails first; returns the handler. */
  SslHandler serve(SslHandler handler) {
    isOver = handler.handshakeFuture()::isDone;
    return handler;
  }

  @Override
  public void execute(Runnable task) {
    hasHadTurn = true;
    isWaiting = true;
    line.execute(
        () -> {
          turnNanos = TimeSource.SYSTEM.monotonicNanos();
          isWaiting = false;
          if (!isOver.getAsBoolean()) {
            task.run();
          }
        });
  }

  /** The time since its turn, or since it connected if it has asked for none; 0 while it waits. */
  long nanosSinceTurn() {
    return isWaiting ? 0 : TimeSource.SYSTEM.monotonicNanos() - turnNanos;
  }

  /** A resumed session may have its first task after the handshake. */
  @Override
  public boolean inEventLoop(Thread thread) {
    return hasHadTurn || isOver.getAsBoolean();
  }

  // It has no thread of its own, and so never shuts down.

  @Override
  public boolean isShuttingDown() {
    return false;
  }

  @Override
  public boolean isShutdown() {
    return false;
  }

  @Override
  public boolean isTerminated() {
    return false;
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) {
    return false;
  }

  @Override
  public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
    return terminationFuture();
  }

  @Override
  public Future<?> terminationFuture() {
    return ImmediateEventExecutor.INSTANCE.terminationFuture();
  }

  @Override
  @Deprecated
  public void shutdown() {}
}
