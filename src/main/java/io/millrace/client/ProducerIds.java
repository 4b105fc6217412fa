package io.millrace.client;

import io.millrace.client.PendingRequests.Reply;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.message.InitProducer;
import io.millrace.protocol.stream.message.ProducerInitialized;
import io.vertx.core.Handler;
import org.jspecify.annotations.Nullable;

/**
 * The source of the producer id and epoch under which partitions begin to number their batches; a
 * retired one is replaced for partitions that ask afterwards.
 *
 * <p>Threading: the loop.
 */
final class ProducerIds {
  private final Connection connection;
  private final int requestTimeoutMs;
  private final JitteredBackoff backoff;
  private final EventLoop loop;
  private final Runnable onIdentity;
  private final Handler<StreamException> onRefusal;

  private @Nullable ProducerIdentity current;
  private boolean asking;
  private int failures;

  /**
   * @param onIdentity called when there is one that was asked for
   * @param onRefusal called if the user may write nowhere; the next batch asks again
   */
  ProducerIds(
      Connection connection,
      int requestTimeoutMs,
      JitteredBackoff backoff,
      EventLoop loop,
      Runnable onIdentity,
      Handler<StreamException> onRefusal) {
    this.connection = connection;
    this.requestTimeoutMs = requestTimeoutMs;
    this.backoff = backoff;
    this.loop = loop;
    this.onIdentity = onIdentity;
    this.onRefusal = onRefusal;
  }

  /** The identity; null if it has to be asked for first. */
  @Nullable ProducerIdentity identity() {
    if (current == null && !asking) {
      ask();
    }
    return current;
  }

  void retire(ProducerIdentity broken) {
    if (broken.equals(current)) {
      current = null;
    }
  }

  private void ask() {
    asking = true;
    connection.request(
        InitProducer::new,
        requestTimeoutMs,
        Reply.of(ProducerInitialized.class, this::onIdentity, this::onFailure));
  }

  private void onIdentity(ProducerInitialized initialized) {
    asking = false;
    failures = 0;
    current =
        new ProducerIdentity(initialized.getProducerId(), (short) initialized.getProducerEpoch());
    onIdentity.run();
  }

  private void onFailure(StreamException failure) {
    if (failure.code() == ErrorCode.CLUSTER_AUTHORIZATION_FAILED) {
      asking = false;
      onRefusal.handle(failure);
      return;
    }
    failures++;
    loop.schedule(backoff.delayMs(failures), this::askAgain);
  }

  private void askAgain() {
    if (asking) {
      ask();
    }
  }

  /** Asks no more. */
  void close() {
    asking = false;
  }
}
