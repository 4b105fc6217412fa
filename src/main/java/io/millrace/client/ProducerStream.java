package io.millrace.client;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.streams.WriteStream;
import org.jspecify.annotations.Nullable;

/**
 * A {@link WriteStream} into a {@link Producer}, for pipes. A write's future completes when the
 * record is acknowledged; a caller that keeps writing while the queue is full gets BUFFER_EXHAUSTED
 * in the end.
 *
 * <p>Threading: as the producer's.
 */
final class ProducerStream implements WriteStream<ProducerRecord> {
  private final Producer producer;
  private final Callbacks callbacks;
  private final Runnable listener = this::onRelease;
  private @Nullable Runnable drain; // Guarded by this.
  private boolean awaitsRoom; // Guarded by this.
  private volatile boolean isEnding;
  private volatile @Nullable Throwable unreported;
  private volatile long maxBytes;
  private volatile @Nullable Handler<Throwable> onFailure;

  ProducerStream(Producer producer) {
    this.producer = producer;
    this.maxBytes = producer.memory().totalBytes() / 2;
    this.callbacks = producer.loop().callbacks();
  }

  @Override
  public WriteStream<ProducerRecord> exceptionHandler(@Nullable Handler<Throwable> handler) {
    onFailure = handler;
    return this;
  }

  @Override
  public Future<Void> write(ProducerRecord record) {
    return producer.send(record).onFailure(this::failed).mapEmpty();
  }

  private void failed(Throwable failure) {
    if (isEnding) {
      unreported = failure;
    }
    Handler<Throwable> handler = onFailure;
    if (handler != null) {
      handler.handle(failure);
    }
  }

  /**
   * Fails if one of the last writes does, because a pipe whose source has ended no longer watches
   * them.
   */
  @Override
  public Future<Void> end() {
    isEnding = true;
    return (callbacks.followsContexts() ? producer.flush() : producer.close())
        .compose(
            done ->
                unreported == null ? Future.succeededFuture() : Future.failedFuture(unreported));
  }

  /** In bytes; a size above {@code buffer.memory} counts as {@code buffer.memory}. */
  @Override
  public WriteStream<ProducerRecord> setWriteQueueMaxSize(int maxSize) {
    maxBytes = Math.min(maxSize, producer.memory().totalBytes());
    return this;
  }

  @Override
  public boolean writeQueueFull() {
    boolean isFull = producer.memory().reservedBytes() >= maxBytes;
    if (isFull && callbacks.followsContexts()) {
      awaitRoom();
    }
    return isFull;
  }

  /**
   * Sets the handler that is called when half of the queue is free. With a {@link MillraceClient}
   * it is called again each time the queue was full.
   */
  @Override
  public synchronized WriteStream<ProducerRecord> drainHandler(@Nullable Handler<Void> handler) {
    ContextInternal caller = callbacks.caller();
    if (handler == null) {
      drain = null;
    } else if (caller == null) {
      drain = () -> producer.loop().execute(() -> handler.handle(null));
    } else {
      drain = () -> caller.runOnContext(handler);
    }
    awaitRoom();
    return this;
  }

  /** The producer knows only the streams that wait, so that the others need not be ended. */
  private synchronized void awaitRoom() {
    awaitsRoom = drain != null;
    if (awaitsRoom) {
      producer.memory().addListener(listener);
      onRelease();
    } else {
      producer.memory().removeListener(listener);
    }
  }

  private synchronized void onRelease() {
    if (awaitsRoom && drain != null && producer.memory().reservedBytes() <= maxBytes / 2) {
      awaitsRoom = false;
      producer.memory().removeListener(listener);
      drain.run();
    }
  }
}
