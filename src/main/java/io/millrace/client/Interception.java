package io.millrace.client;

import io.millrace.model.StreamException;
import io.millrace.model.config.SettingValues;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The calls of a client's {@link ClientInterceptor} and of Vert.x's tracer, if they exist.
 *
 * <p>Threading: any.
 */
final class Interception {
  private static final String NO_FUTURE = "the handler has returned null, expected a future";

  private final boolean traces;
  private final String group;
  private volatile @Nullable ClientInterceptor interceptor;

  /**
   * @param group the id of the consumer's group or the worker's queue; empty if there is none
   */
  Interception(SettingValues settings, String group) {
    this.traces = settings.get(ClientSettings.TRACING_ENABLE);
    this.group = group;
  }

  /** Null if tracing is disabled, or the caller's context has no tracer. */
  @Nullable VertxTracing tracing() {
    return traces ? VertxTracing.ofCaller(group) : null;
  }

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

  /** Begins a send; null without an interceptor and a tracer. */
  @Nullable Send begin(ProducerRecord record) {
    VertxTracing tracing = tracing();
    return interceptor == null && tracing == null ? null : begin(record, tracing);
  }

  /** The tracer comes second, so that it sees which headers the interceptor has added. */
  private Send begin(ProducerRecord record, @Nullable VertxTracing tracing) {
    CompletableFuture<RecordMetadata> outcome = new CompletableFuture<>();
    try {
      ProducerRecord sent = intercept(record, outcome);
      return new Send(tracing == null ? sent : tracing.send(sent, outcome), outcome);
    } catch (RuntimeException e) {
      outcome.completeExceptionally(e);
      throw ClientExceptions.of(e);
    }
  }

  private ProducerRecord intercept(
      ProducerRecord record, CompletableFuture<RecordMetadata> outcome) {
    ClientInterceptor present = interceptor;
    if (present == null) {
      return record;
    }
    RecordView view = new RecordView(record);
    return Objects.requireNonNull(present.onSend(view.record(), outcome), "onSend returned null")
        .withBuffers(view::unread);
  }

  /**
   * Begins the sends of a transform's results when they are made, in the trace of the calling
   * handler.
   */
  Future<TransformOutput> sendLater(Future<List<ProducerRecord>> made) {
    VertxTracing tracing = tracing();
    return Objects.requireNonNull(made, NO_FUTURE)
        .compose(
            records -> {
              Objects.requireNonNull(records, "the handler's result is null, expected a list");
              Promise<TransformOutput> begun = Promise.promise();
              Function<List<ProducerRecord>, Future<List<RecordMetadata>>> keep =
                  sent -> {
                    var output =
                        new TransformOutput(ProducerRecord.detached(sent), Promise.promise());
                    begun.complete(output);
                    return output.written().future();
                  };
              Future<?> outcome = sendAll(records, tracing, keep, written -> written);
              return outcome.failed() ? Future.failedFuture(outcome.cause()) : begun.future();
            });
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
    return sendAll(records, tracing(), send, written);
  }

  private <T> Future<T> sendAll(
      List<ProducerRecord> records,
      @Nullable VertxTracing tracing,
      Function<List<ProducerRecord>, Future<T>> send,
      Function<T, List<RecordMetadata>> written) {
    if (interceptor == null && tracing == null) {
      return send.apply(records);
    }
    List<Send> sends = new ArrayList<>();
    Future<T> result;
    try {
      records.forEach(record -> sends.add(begin(record, tracing)));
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
  <T> Future<?> process(
      List<ConsumerRecord> records, Function<T, ? extends Future<?>> handler, T value) {
    VertxTracing tracing = tracing();
    return tracing == null
        ? outcome(records, handler, value)
        : tracing.handle(records, () -> outcome(records, handler, value));
  }

  private <T> Future<?> outcome(
      List<ConsumerRecord> records, Function<T, ? extends Future<?>> handler, T value) {
    AtomicReference<Future<?>> work = new AtomicReference<>(Future.succeededFuture());
    try {
      call(records, given -> work.set(handler.apply(given)), value);
      return Objects.requireNonNull(work.get(), NO_FUTURE);
    } catch (Throwable e) {
      return Future.failedFuture(e);
    }
  }

  /** Calls a reactive handler with the value that stands for a record. */
  <T> void handle(ConsumerRecord record, Handler<T> handler, T value) throws Exception {
    if (interceptor == null && tracing() == null) {
      handler.handle(value);
      return;
    }
    Function<T, Future<?>> finishing =
        given -> {
          handler.handle(given);
          return Future.succeededFuture();
        };
    Throwable thrown = process(List.of(record), finishing, value).cause();
    if (thrown instanceof Error error) {
      throw error;
    } else if (thrown != null) {
      throw thrown instanceof Exception exception ? exception : ClientExceptions.of(thrown);
    }
  }

  private <T> void call(List<ConsumerRecord> records, Handler<T> handler, T value)
      throws Exception {
    ClientInterceptor present = interceptor;
    if (present == null) {
      handler.handle(value);
    } else {
      present.onHandle(records, () -> handler.handle(value));
    }
  }
}
