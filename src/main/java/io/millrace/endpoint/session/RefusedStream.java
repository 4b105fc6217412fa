package io.millrace.endpoint.session;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.vertx.core.Future;
import java.util.function.Supplier;

/**
 * The subscription of a group or a queue that names a missing topic. Its refusal waits until the
 * attempt is stored, so that the reader gets all of that topic when it tries again.
 *
 * <p>Threading: its session's.
 */
public final class RefusedStream implements OpenStream {
  private final Future<Void> refusal;

  private RefusedStream(Future<Void> refusal) {
    this.refusal = refusal;
  }

  /**
   * Creates a stream, or one that fails at its start if a topic is missing.
   *
   * @param storeAttempt see {@link #refuse}
   */
  public static OpenStream unless(Supplier<OpenStream> create, Supplier<Future<?>> storeAttempt) {
    try {
      return create.get();
    } catch (StreamException e) {
      return new RefusedStream(refuse(e, storeAttempt));
    }
  }

  /**
   * Fails with the refusal of a missing topic, once the attempt is stored. If it cannot be stored
   * now, this fails with THROTTLED: a reader that gave up would later skip the topic's first
   * records.
   *
   * @throws StreamException any other refusal
   */
  public static <T> Future<T> refuse(StreamException refusal, Supplier<Future<?>> storeAttempt) {
    if (refusal.code() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
      throw refusal;
    }
    return storeAttempt
        .get()
        .transform(
            stored ->
                Future.failedFuture(
                    stored.failed()
                        ? unstored(refusal, StreamException.of(stored.cause()))
                        : refusal));
  }

  private static StreamException unstored(StreamException refusal, StreamException why) {
    return why.retriable() && why.code() != refusal.code()
        ? new StreamException(
            ErrorCode.THROTTLED,
            "%s, and this attempt cannot be stored now: %s"
                .formatted(refusal.getMessage(), why.getMessage()))
        : refusal;
  }

  @Override
  public Future<Void> start(Future<Void> after) {
    return after.transform(done -> refusal);
  }

  @Override
  public long countHeap() {
    return 0;
  }

  @Override
  public int sessionTimeoutMs() {
    return Integer.MAX_VALUE; // It ends at its start.
  }

  @Override
  public void grant(long records, long bytes) {
    // It sends no records.
  }

  @Override
  public void pump() {
    // It sends no records.
  }

  @Override
  public void onImage() {
    // The client subscribes again.
  }

  @Override
  public Future<Void> leaveGroup() {
    return Future.succeededFuture();
  }

  @Override
  public Future<Void> close(boolean forGood) {
    return Future.succeededFuture();
  }
}
