package io.millrace.client;

import io.millrace.model.OutputState;
import io.millrace.model.StreamException;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * {@link Outputs} for threads that may block. Failures are thrown as {@link StreamException}.
 *
 * <p>Threading: any thread but an event loop.
 */
public final class BlockingOutputs implements AutoCloseable {
  private final Outputs outputs;
  private final Vertx owned;

  private BlockingOutputs(Outputs outputs, Vertx owned) {
    this.outputs = outputs;
    this.owned = owned;
  }

  /**
   * A client with an event loop of its own.
   *
   * @throws StreamException INVALID_CONFIG
   */
  public static BlockingOutputs open(Map<String, String> settings) {
    return BlockingCalls.withOwnLoop(
        vertx -> new BlockingOutputs(Outputs.create(vertx, settings), vertx));
  }

  /** The reactive client behind this one. */
  public Outputs reactive() {
    return outputs;
  }

  /** Waits for {@link Outputs#open(String, String)}. */
  public Writer open(String topic, String key) throws InterruptedException {
    return new Writer(await(() -> outputs.open(topic, key)));
  }

  /** Waits for {@link Outputs#open(String, QueueRecord)}. */
  public Writer open(String topic, QueueRecord job) throws InterruptedException {
    return new Writer(await(() -> outputs.open(topic, job)));
  }

  /** Waits for {@link Outputs#cancel}. */
  public OutputState cancel(String topic, String key) throws InterruptedException {
    return await(() -> outputs.cancel(topic, key));
  }

  /** Waits for {@link Outputs#awaitEnd}. */
  public OutputEnd awaitEnd(String topic, String key, Duration wait) throws InterruptedException {
    return follow(topic, key, wait, null);
  }

  /** As {@link Outputs#read}, until the end. The listener runs on the calling thread. */
  public OutputEnd read(String topic, String key, Duration wait, OutputListener listener)
      throws InterruptedException {
    return follow(topic, key, wait, Objects.requireNonNull(listener, "listener"));
  }

  private OutputEnd follow(
      String topic, String key, Duration wait, @Nullable OutputListener listener)
      throws InterruptedException {
    BlockingCalls.requireMayBlock(outputs.requests.loop.isCurrent());
    // The reader's credit limits it.
    BlockingQueue<Runnable> calls = new LinkedBlockingQueue<>();
    try (OutputReader reader = outputs.read(topic, key, wait, listener, calls::add)) {
      Future<OutputEnd> end = reader.ended().onComplete(_ -> calls.add(() -> {}));
      while (!end.isComplete()) {
        calls.take().run();
      }
      return BlockingCalls.await(end);
    }
  }

  @Override
  public void close() {
    BlockingCalls.requireMayBlock(outputs.requests.loop.isCurrent());
    BlockingCalls.awaitAndClose(outputs.close(), owned);
  }

  private <T> T await(Supplier<Future<T>> call) throws InterruptedException {
    BlockingCalls.requireMayBlock(outputs.requests.loop.isCurrent());
    return BlockingCalls.await(call.get());
  }

  /** An {@link OutputWriter} whose appends wait only while much is unsent. */
  public final class Writer {
    private final OutputWriter writer;

    private Writer(OutputWriter writer) {
      this.writer = writer;
    }

    /** Queues a piece of text, or throws the failure of an earlier piece. */
    public void append(String piece) throws InterruptedException {
      pace(writer.append(piece));
    }

    /** Queues a piece, or throws the failure of an earlier one. */
    public void append(byte[] piece) throws InterruptedException {
      pace(writer.append(piece));
    }

    private void pace(Future<Void> written) throws InterruptedException {
      if (written.failed() || writer.isFull()) {
        await(() -> written);
      }
    }

    /** Waits for {@link OutputWriter#finish(String)}. */
    public void finish(String result) throws InterruptedException {
      await(() -> writer.finish(result));
    }

    /** Waits for {@link OutputWriter#finish(byte[])}. */
    public void finish(byte[] result) throws InterruptedException {
      await(() -> writer.finish(result));
    }

    /** Waits for {@link OutputWriter#fail}. */
    public void fail(String reason) throws InterruptedException {
      await(() -> writer.fail(reason));
    }
  }
}
