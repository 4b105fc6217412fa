package io.millrace.client;

import io.millrace.model.StreamException;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The calls of a client's {@link ClientInterceptor}, if it has one.
 *
 * <p>Threading: any.
 */
final class Interception {
  private volatile @Nullable ClientInterceptor interceptor;

  /** A record as the interceptor has returned it, and the future that tells it the outcome. */
  record Send(ProducerRecord record, CompletableFuture<RecordMetadata> outcome) {
    /** A callback that tells the interceptor first. */
    Completable<RecordMetadata> before(Completable<RecordMetadata> callback) {
      return AwaitedSend.around(
          callback,
          (metadata, failure) -> {
            if (failure == null) {
              outcome.complete(metadata);
            } else {
              outcome.completeExceptionally(failure);
            }
            callback.complete(metadata, failure);
          });
    }
  }

  void set(ClientInterceptor chosen) {
    interceptor = chosen;
  }

  /** Begins a send; null without an interceptor. */
  @Nullable Send begin(ProducerRecord record) {
    ClientInterceptor present = interceptor;
    return present == null ? null : begin(present, record);
  }

  private static Send begin(ClientInterceptor present, ProducerRecord record) {
    CompletableFuture<RecordMetadata> outcome = new CompletableFuture<>();
    try {
      RecordView view = new RecordView(record);
      ProducerRecord returned =
          Objects.requireNonNull(present.onSend(view.record(), outcome), "onSend returned null");
      return new Send(returned.withBuffers(view::unread), outcome);
    } catch (RuntimeException e) {
      outcome.completeExceptionally(e);
      throw ClientExceptions.of(e);
    }
  }

  /**
   * Sends records that share their outcome.
   *
   * @param written reads the metadata of all records, or of none, from the result
   */
  <T> Future<T> sendAll(
      List<ProducerRecord> records,
      Function<List<ProducerRecord>, Future<T>> send,
      Function<T, List<RecordMetadata>> written) {
    ClientInterceptor present = interceptor;
    if (present == null) {
      return send.apply(records);
    }
    List<Send> sends = new ArrayList<>();
    Future<T> result;
    try {
      records.forEach(record -> sends.add(begin(present, record)));
      result = send.apply(sends.stream().map(Send::record).toList());
    } catch (StreamException e) {
      result = Future.failedFuture(e);
    }
    return result.andThen(
        done -> {
          for (int i = 0; i < sends.size(); i++) {
            CompletableFuture<RecordMetadata> outcome = sends.get(i).outcome();
            if (done.failed()) {
              outcome.completeExceptionally(done.cause());
            } else if (written.apply(done.result()).isEmpty()) {
              outcome.cancel(false);
            } else {
              outcome.complete(written.apply(done.result()).get(i));
            }
          }
        });
  }

  /**
   * Calls a handler that returns a future. The interceptor surrounds the call, not the future.
   *
   * @return fails also if the handler throws or returns null
   */
  <T> Future<?> process(ConsumerRecord record, Function<T, ? extends Future<?>> handler, T value) {
    AtomicReference<Future<?>> work = new AtomicReference<>(Future.succeededFuture());
    try {
      handle(record, given -> work.set(handler.apply(given)), value);
      return Objects.requireNonNull(work.get(), "the handler has returned null, expected a future");
    } catch (Throwable e) {
      return Future.failedFuture(e);
    }
  }

  /** Calls a reactive handler with the value that stands for a record. */
  <T> void handle(ConsumerRecord record, Handler<T> handler, T value) throws Exception {
    ClientInterceptor present = interceptor;
    if (present == null) {
      handler.handle(value);
    } else {
      present.onHandle(List.of(record), () -> handler.handle(value));
    }
  }
}
