package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.OutputState;
import io.millrace.model.StreamException;
import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.message.CancelOutput;
import io.millrace.protocol.stream.message.OpenOutput;
import io.millrace.protocol.stream.message.OutputJob;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The client for outputs: keys of a topic with {@code output.enable}, which have one writer at a
 * time, and an end. All its writers and readers share one connection. Futures fail with a {@link
 * StreamException}.
 *
 * <p>Threading: any.
 */
public final class Outputs {
  final OutputRequests requests;
  private final Promise<Void> closed = Promise.promise();

  private Outputs(OutputRequests requests) {
    this.requests = requests;
  }

  /**
   * A client with the settings that all clients share, such as {@code bootstrap.servers}.
   *
   * @throws StreamException INVALID_CONFIG
   */
  public static Outputs create(Vertx vertx, Map<String, String> settings) {
    return on(VertxEventLoop.of(vertx), ClientSettings.of(settings));
  }

  static Outputs on(VertxEventLoop loop, SettingValues settings) {
    Outputs outputs =
        new Outputs(new OutputRequests(settings, loop, loop.opener(settings), new Random()));
    loop.closeWithOwner(new ClientOwner.Member(false, outputs::close, outputs.closed()));
    return outputs;
  }

  /**
   * Begins an attempt, which fences all earlier ones.
   *
   * @return fails with OUTPUT_ENDED if the output is finished or cancelled
   */
  public Future<OutputWriter> open(String topic, String key) {
    return open(topic, Objects.requireNonNull(key, "key"), null);
  }

  /**
   * As {@link #open(String, String)}, for the output with a job's key. A worker accepts a job whose
   * handler fails with the OUTPUT_ENDED of that key.
   *
   * @return fails with INVALID_RECORD_STATE if this delivery no longer holds the job
   */
  public Future<OutputWriter> open(String topic, QueueRecord job) {
    String key = job.record().keyText();
    if (key == null) {
      return Future.failedFuture(
          new StreamException(ErrorCode.INVALID_REQUEST, job + " has no key for its output"));
    } else if (job.lock().isSettled()) {
      // After a postponement, the next delivery has the same count.
      return Future.failedFuture(
          new StreamException(ErrorCode.INVALID_RECORD_STATE, job + " is no longer held"));
    }
    ConsumerRecord record = job.record();
    return open(
        topic,
        key,
        new OutputJob(
            job.group(), record.topic(), record.partition(), record.offset(), job.deliveryCount()));
  }

  private Future<OutputWriter> open(String topic, String key, @Nullable OutputJob job) {
    Objects.requireNonNull(topic, "topic");
    return forCaller(
        requests
            .ask(key, id -> new OpenOutput(id, topic, key, job))
            .map(opened -> new OutputWriter(requests, topic, key, opened.getEpoch())));
  }

  /**
   * Cancels an output, which need not have been opened. Its writer's next append fails.
   *
   * @return CANCELLED, or the end that the output had before
   */
  public Future<OutputState> cancel(String topic, String key) {
    Objects.requireNonNull(topic, "topic");
    Objects.requireNonNull(key, "key");
    return forCaller(
        requests
            .ask(key, id -> new CancelOutput(id, topic, key))
            .map(written -> OutputState.of(written.getState())));
  }

  /**
   * Reads an output from its beginning to its end.
   *
   * @param wait for the opening, up to a day; the output then counts as expired
   */
  public OutputReader read(String topic, String key, Duration wait, OutputListener listener) {
    return read(topic, key, wait, listener, requests.loop.callbacks()::inOrder);
  }

  /** As {@link #read}, for only the end. */
  public Future<OutputEnd> awaitEnd(String topic, String key, Duration wait) {
    return read(topic, key, wait, null, Runnable::run).ended();
  }

  OutputReader read(
      String topic, String key, Duration wait, @Nullable OutputListener listener, Executor calls) {
    OutputReader reader = new OutputReader(requests, topic, key, wait, listener, calls);
    if (closed().isComplete()) {
      reader.close();
    } else {
      requests.loop.execute(() -> requests.subscribe(reader));
    }
    return reader;
  }

  /** Closes the connection. Reads and unanswered writes fail with CLOSED, and no output ends. */
  public Future<Void> close() {
    if (!closed().isComplete()) {
      requests.loop.execute(
          () -> {
            requests.close();
            closed.tryComplete();
          });
    }
    return forCaller(closed());
  }

  Future<Void> closed() {
    return closed.future();
  }

  private <T> Future<T> forCaller(Future<T> result) {
    return requests.loop.callbacks().forCaller(result);
  }
}
