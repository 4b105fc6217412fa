package io.millrace.client;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The future of a {@link BlockingProducer}'s send, or a stage that depends on it. A thread that
 * waits for it adds no more records, so the batch is sent at once.
 *
 * <p>Threading: any.
 */
abstract class SendFuture<T> extends LoopFuture<T> {
  SendFuture(EventLoop loop) {
    super(loop);
  }

  abstract Acknowledgement send();

  @Override
  void beforeWait() {
    super.beforeWait();
    send().hurry();
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new Stage<>(send());
  }

  private static final class Stage<T> extends SendFuture<T> {
    private final Acknowledgement send;

    Stage(Acknowledgement send) {
      super(send.loop);
      this.send = send;
    }

    @Override
    Acknowledgement send() {
      return send;
    }
  }

  /**
   * The future that the producer completes directly, so that there is one object for each record.
   */
  static final class Acknowledgement extends SendFuture<RecordMetadata> implements AwaitedSend {
    private final boolean mayHurry;
    private @Nullable PartitionQueue queue; // Published by batch.
    private volatile @Nullable ProduceBatch batch;
    private volatile boolean isAwaited;

    /**
     * @param mayHurry false if the application has set {@code linger.ms}
     */
    Acknowledgement(EventLoop loop, boolean mayHurry) {
      super(loop);
      this.mayHurry = mayHurry;
    }

    @Override
    Acknowledgement send() {
      return this;
    }

    @Override
    public boolean onBatched(PartitionQueue of, ProduceBatch in) {
      queue = of;
      batch = in;
      return isAwaited;
    }

    private void hurry() {
      if (mayHurry && !isDone()) {
        isAwaited = true;
        ProduceBatch in = batch;
        PartitionQueue of = queue;
        if (in != null && of != null) {
          of.hurry(in, PartitionQueue.Haste.AWAITED);
        }
      }
    }

    @Override
    public void complete(RecordMetadata metadata, @Nullable Throwable failure) {
      queue = null;
      batch = null;
      if (failure == null) {
        complete(metadata);
      } else {
        completeExceptionally(failure);
      }
    }
  }
}
