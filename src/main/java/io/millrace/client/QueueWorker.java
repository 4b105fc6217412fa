package io.millrace.client;

import io.millrace.model.StreamException;
import io.millrace.model.config.SettingValues;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A reactive worker of a queue: the workers with the same {@code group.id} share the records of
 * their topics, each record is locked for one of them, and {@link QueueRecord} reports the outcome.
 * Delivery is at least once. A worker holds at most {@code max.locked.records}. A lost connection
 * is replaced; the records that the worker held may then be delivered again.
 *
 * <p>Threading: safe from any thread. Handlers and futures are called on the worker's event loop:
 * the one it was made on, if it was made on one. They must not block.
 */
public final class QueueWorker {
  private static final Logger LOG = LoggerFactory.getLogger(QueueWorker.class);

  private final SettingValues settings;
  private final EventLoop loop;
  private final WorkerStream stream;
  private final Interception interception = new Interception();
  private volatile Handler<Throwable> onException =
      failure -> LOG.warn("A worker met an error: {}", failure.getMessage());
  private volatile Handler<@Nullable Void> onCaughtUp = nothing -> {};
  private volatile Handler<@Nullable Void> onEnd = nothing -> {};

  QueueWorker(SettingValues settings, EventLoop loop, Wire.Opener opener, RandomGenerator random) {
    this.settings = settings;
    this.loop = loop;
    this.stream = new WorkerStream(settings, loop, opener, random, false);
    loop.execute(stream.connection()::start);
  }

  /**
   * A worker with these settings ({@link QueueWorkerSettings}); it connects in the background.
   *
   * @throws StreamException INVALID_CONFIG
   */
  public static QueueWorker create(Vertx vertx, Map<String, String> settings) {
    SettingValues values = QueueWorkerSettings.of(settings);
    return new QueueWorker(
        values, VertxEventLoop.of(vertx), Wire.Opener.of(vertx, values), new Random());
  }

  /**
   * Begins to work on these topics; a worker subscribes once.
   *
   * @param handler gets each record; if it throws, that is reported and the record is released
   * @return completes when the worker has joined, and a new queue has its start; fails with
   *     StreamException, for instance GROUP_ID_NOT_FOUND if the id is that of a consumer group;
   *     while no broker can be reached it waits, as {@code reconnect.timeout.ms} says
   */
  public Future<Void> subscribe(List<String> topics, Handler<QueueRecord> handler) {
    return start(topics, new Handlers(handler));
  }

  Future<Void> start(List<String> topics, WorkerStream.Taker taker) {
    List<String> names = List.copyOf(topics);
    return onLoop(() -> stream.subscribe(names, taker));
  }

  /**
   * Changes how many records the worker may hold, in place of {@code max.locked.records}. With 0 it
   * gets none but those that are on their way.
   *
   * @return completes when acknowledgements that are made from then on follow the change
   */
  public Future<Void> limit(int records) {
    if (records < 0) {
      throw new IllegalArgumentException("a limit of " + records + " records, expected 0 or more");
    }
    return onLoop(
        () -> {
          stream.limit(records);
          return Future.succeededFuture();
        });
  }

  /**
   * Completes when all acknowledgements so far are answered; fails with the first of them that has
   * failed since the last flush.
   */
  public Future<Void> flush() {
    return onLoop(stream.acknowledgements()::flush);
  }

  /**
   * Sends the acknowledgements that were made, releases all other records, and closes the
   * connection. A record that the application was not given keeps its attempt.
   */
  public Future<Void> close() {
    return onLoop(stream::close);
  }

  /** Sets the handler that is told of errors; if one ends the subscription, its end follows. */
  public QueueWorker exceptionHandler(Handler<Throwable> handler) {
    onException = handler;
    return this;
  }

  /** Sets the handler that is told when the worker holds no records, and none is there for it. */
  public QueueWorker caughtUpHandler(Handler<@Nullable Void> handler) {
    onCaughtUp = handler;
    return this;
  }

  /** Sets the handler that is told when no more records come. */
  public QueueWorker endHandler(Handler<@Nullable Void> handler) {
    onEnd = handler;
    return this;
  }

  /** Sets the interceptor that surrounds each call of the handler. */
  public QueueWorker interceptor(ClientInterceptor interceptor) {
    interception.set(interceptor);
    return this;
  }

  /** The live figures of this worker. */
  public ClientMetrics metrics() {
    return stream.connection().metrics();
  }

  SettingValues settings() {
    return settings;
  }

  EventLoop loop() {
    return loop;
  }

  WorkerAcknowledgements acknowledgements() {
    return stream.acknowledgements();
  }

  void tellCaughtUp() {
    loop.runReporting(() -> onCaughtUp.handle(null));
  }

  void tell(StreamException failure) {
    loop.runReporting(() -> onException.handle(failure));
  }

  private Future<Void> onLoop(Supplier<Future<Void>> task) {
    Promise<Void> done = Promise.promise();
    loop.execute(() -> task.get().onComplete(done));
    return done.future();
  }

  /** Passes events on to the application's handlers. */
  private final class Handlers implements WorkerStream.Taker {
    private final Handler<QueueRecord> onRecord;
    private long seenAnswers;
    private long givenSinceAnswer;
    private long givenNanos;

    Handlers(Handler<QueueRecord> onRecord) {
      this.onRecord = onRecord;
    }

    @Override
    public void onRecords(List<QueueRecord> records) {
      for (QueueRecord record : records) {
        if (record.lock().give(loop.nanoTime())) {
          handle(record);
        }
      }
    }

    private void noteAnswers() {
      long answers = acknowledgements().programCalls();
      if (answers != seenAnswers) {
        seenAnswers = answers;
        givenSinceAnswer = 0;
      }
    }

    /**
     * A program that was given all it may hold and has answered nothing since may hang. The broker
     * cannot tell, because the event loop still answers its pings.
     */
    @Override
    public long absentMs() {
      noteAnswers();
      return givenSinceAnswer < Math.max(1, stream.maxRecords())
          ? 0
          : TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - givenNanos);
    }

    private void handle(QueueRecord record) {
      noteAnswers();
      if (givenSinceAnswer++ == 0) {
        givenNanos = loop.nanoTime();
      }
      try {
        interception.handle(record.record(), onRecord, record);
        metrics().handled.incrementAndGet();
      } catch (Exception e) {
        metrics().errors.incrementAndGet();
        loop.report(e);
        record.release(null, ClientExceptions.withCauses(e));
      }
    }

    @Override
    public void onCaughtUp() {
      tellCaughtUp();
    }

    @Override
    public void onFailure(StreamException failure) {
      tell(failure);
    }

    @Override
    public void onEnd() {
      loop.runReporting(() -> onEnd.handle(null));
    }
  }
}
