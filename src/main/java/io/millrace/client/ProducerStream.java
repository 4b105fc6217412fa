package io.millrace.client;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.streams.WriteStream;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A {@link WriteStream} into a {@link Producer}, for pipes. A write's future completes when the
 * record is acknowledged; a caller that keeps writing while the queue is full gets BUFFER_EXHAUSTED
 * in the end.
 *
 * <p>Threading: as the producer's.
 */
final class ProducerStream implements WriteStream<ProducerRecord> {
  private final EventLoop loop;
  private final BufferMemory memory;
  private final ToLongFunction<String> failingBytesBeside;
  private final Function<ProducerRecord, Future<RecordMetadata>> send;
  private final Supplier<Future<Void>> finish;
  private final Callbacks callbacks;
  private final Runnable listener = this::onRelease;
  private @Nullable Runnable drain; // Guarded by this.
  private boolean awaitsRoom; // Guarded by this.
  private volatile boolean isEnding;
  private volatile @Nullable Throwable unreported;
  private volatile long maxBytes;
  private volatile String lastTopic = "";
  private volatile @Nullable Handler<Throwable> onFailure;

  /**
   * @param failingBytesBeside the memory of failing topics that does not count for a given topic
   * @param finish flushes or closes the producer when the stream ends
   */
  ProducerStream(
      EventLoop loop,
      BufferMemory memory,
      ToLongFunction<String> failingBytesBeside,
      Function<ProducerRecord, Future<RecordMetadata>> send,
      Supplier<Future<Void>> finish) {
    this.loop = loop;
    this.memory = memory;
    this.failingBytesBeside = failingBytesBeside;
    this.send = send;
    this.finish = finish;
    this.maxBytes = memory.totalBytes() / 2;
    this.callbacks = loop.callbacks();
  }

  @Override
  public WriteStream<ProducerRecord> exceptionHandler(@Nullable Handler<Throwable> handler) {
    onFailure = handler;
    return this;
  }

  @Override
  public Future<Void> write(ProducerRecord record) {
    lastTopic = record.topic();
    return send.apply(record).onFailure(this::failed).mapEmpty();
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
    return finish
        .get()
        .compose(
            done ->
                unreported == null ? Future.succeededFuture() : Future.failedFuture(unreported));
  }

  /** In bytes; a size above {@code buffer.memory} counts as {@code buffer.memory}. */
  @Override
  public WriteStream<ProducerRecord> setWriteQueueMaxSize(int maxSize) {
    maxBytes = Math.min(maxSize, memory.totalBytes());
    return this;
  }

  /** The use of memory at which the queue has its size divided by this number. */
  private long markBytes(int divisor) {
    long failingBytes = failingBytesBeside.applyAsLong(lastTopic);
    long sizeBytes =
        failingBytes == 0 ? maxBytes : Math.min(maxBytes, (memory.totalBytes() - failingBytes) / 2);
    return failingBytes + sizeBytes / divisor;
  }

  @Override
  public boolean writeQueueFull() {
    boolean isFull = memory.reservedBytes() >= markBytes(1);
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
      drain = () -> loop.execute(() -> handler.handle(null));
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
      memory.addListener(listener);
      onRelease();
    } else {
      memory.removeListener(listener);
    }
  }

  private synchronized void onRelease() {
    if (awaitsRoom && drain != null && memory.reservedBytes() <= markBytes(2)) {
      awaitsRoom = false;
      memory.removeListener(listener);
      drain.run();
    }
  }
}
