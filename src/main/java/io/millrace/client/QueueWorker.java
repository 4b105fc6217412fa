package io.millrace.client;

import io.millrace.model.StreamException;
import io.millrace.model.config.SettingValues;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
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
 * <p>Threading: safe from any thread. Handlers and futures are called as {@link MillraceClient}
 * says. After {@link #create}, they are called on the worker's event loop: the one it was made on,
 * if it was made on one. They must not block.
 */
public final class QueueWorker {
  private static final Logger LOG = LoggerFactory.getLogger(QueueWorker.class);

  private final SettingValues settings;
  private final EventLoop loop;
  private final WorkerStream stream;
  private final RandomGenerator random;
  private final Promise<Void> closed = Promise.promise();
  private @Nullable JobRunner runner; // The loop's; set by process.
  private final Interception interception;
  private volatile Handler<Throwable> onException =
      failure -> LOG.warn("A worker met an error: {}", failure.getMessage());
  private volatile Handler<@Nullable Void> onCaughtUp = nothing -> {};
  private volatile Handler<@Nullable Void> onEnd = nothing -> {};

  QueueWorker(SettingValues settings, EventLoop loop, Wire.Opener opener, RandomGenerator random) {
    this.settings = settings;
    this.loop = loop;
    this.random = random;
    this.interception = new Interception(settings, settings.get(QueueWorkerSettings.GROUP_ID));
    this.stream = new WorkerStream(settings, loop, opener, random, false);
    loop.execute(stream.connection()::start);
  }

  /**
   * A worker with these settings ({@link QueueWorkerSettings}); it connects in the background. It
   * calls the application on its own event loop; in a verticle, use {@link
   * MillraceClient#queueWorker(Map)}.
   *
   * @throws StreamException INVALID_CONFIG
   */
  public static QueueWorker create(Vertx vertx, Map<String, String> settings) {
    return on(VertxEventLoop.of(vertx), QueueWorkerSettings.of(settings));
  }

  static QueueWorker on(VertxEventLoop loop, SettingValues settings) {
    QueueWorker worker = new QueueWorker(settings, loop, loop.opener(settings), new Random());
    loop.closeWithOwner(new ClientOwner.Member(true, worker::closeWithOwner, worker.closed()));
    return worker;
  }

  /**
   * As {@link #subscribe}, with the rules of a {@link JobWorker}. A job is accepted when the future
   * of its handler succeeds, and released with {@code job.backoff.ms} when it fails, unless the
   * handler has answered for it. Its lock is renewed meanwhile, for {@code job.timeout.ms} at most.
   * Up to {@code max.locked.records} jobs run at once.
   */
  public Future<Void> process(
      List<String> topics, Function<QueueRecord, ? extends Future<?>> handler) {
    Objects.requireNonNull(handler, "handler");
    List<String> names = List.copyOf(topics);
    return onLoop(
        () -> {
          JobRunner jobs =
              new JobRunner(
                  settings,
                  loop,
                  stream,
                  random,
                  loop.callbacks().executor(loop),
                  job -> interception.process(List.of(job.record()), handler, job),
                  new Handlers(job -> {}));
          if (stream.isUnused()) {
            runner = jobs;
            stream.keepLocks();
          }
          return stream.subscribe(names, jobs);
        });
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
          if (runner == null) {
            stream.limit(records);
          } else {
            runner.limit(records);
          }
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
   * connection. A record that the application was not given keeps its attempt. The running jobs of
   * {@link #process} are finished first, so they must not wait for this future. A worker of a
   * {@link MillraceClient} waits up to five seconds for the answers to the records that {@link
   * #subscribe} has given out.
   */
  public Future<Void> close() {
    return closed().isComplete()
        ? Future.succeededFuture()
        : onLoop(
            () -> {
              Future<Void> finished = Future.succeededFuture();
              if (runner != null && stream.isWanted()) {
                runner.stop();
                finished = stream.ended();
              } else if (stream.isWanted() && loop.callbacks().followsContexts()) {
                closeAfterGrace();
                stream.stop();
                finished = stream.ended();
              }
              return finished.compose(done -> stream.close()).andThen(done -> closed.tryComplete());
            });
  }

  private void closeWithOwner() {
    closeAfterGrace();
    close();
  }

  private void closeAfterGrace() {
    EventLoop.Timer limit = loop.schedule(ClientOwner.GRACE_MS, stream::close);
    closed().onComplete(done -> limit.cancel());
  }

  Future<Void> closed() {
    return closed.future();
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

  /** Gives a record out only when its schemas are fetched. */
  void fetchSchemasWith(SchemaGate.Fetcher fetcher) {
    loop.execute(() -> stream.schemas().use(fetcher, closed()));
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
    call(() -> onCaughtUp.handle(null));
  }

  void tell(StreamException failure) {
    call(() -> onException.handle(failure));
  }

  private void call(Runnable handler) {
    loop.callbacks().inOrder(() -> loop.runReporting(handler));
  }

  private Future<Void> onLoop(Supplier<Future<Void>> task) {
    Promise<Void> done = loop.callbacks().promise();
    loop.execute(Callbacks.orFailing(done, () -> task.get().onComplete(done)));
    return done.future();
  }

  /** Passes events on to the application's handlers. */
  private final class Handlers implements WorkerStream.Taker {
    private final Handler<QueueRecord> onRecord;
    private final Promise<Void> idle = Promise.promise();
    private boolean isFinishing; // The loop's.

    // Guarded by this.
    private boolean isInHandler;
    private long calledNanos;
    private long seenAnswers;
    private long givenSinceAnswer;
    private long givenNanos;

    Handlers(Handler<QueueRecord> onRecord) {
      this.onRecord = onRecord;
    }

    @Override
    public void onRecords(List<QueueRecord> records) {
      for (QueueRecord record : records) {
        loop.callbacks()
            .inOrder(
                () -> {
                  if (record.lock().give(loop.nanoTime())) {
                    handle(record);
                  }
                });
      }
    }

    @Override
    public Future<Void> finish() {
      if (!loop.callbacks().followsContexts()) {
        return Future.succeededFuture();
      }
      isFinishing = true;
      return idle.future();
    }

    @Override
    public void onTick(long nowNanos) {
      if (isFinishing && !stream.hasGivenRecords() && !delaysUndeployment()) {
        idle.tryComplete();
      }
    }

    /** Any other close does not wait for the handler to return, since that may be its caller. */
    private synchronized boolean delaysUndeployment() {
      return isInHandler && loop.isOwnerClosing();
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
    public synchronized long absentMs() {
      if (isInHandler) {
        return TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - calledNanos);
      }
      noteAnswers();
      return givenSinceAnswer < Math.max(1, stream.maxRecords())
          ? 0
          : TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - givenNanos);
    }

    private synchronized void onCall() {
      noteAnswers();
      isInHandler = true;
      calledNanos = loop.nanoTime();
      if (givenSinceAnswer++ == 0) {
        givenNanos = calledNanos;
      }
    }

    private synchronized void onReturn() {
      isInHandler = false;
    }

    private void handle(QueueRecord record) {
      onCall();
      try {
        interception.handle(record.record(), onRecord, record);
        metrics().handled.incrementAndGet();
      } catch (Exception e) {
        metrics().errors.incrementAndGet();
        if (loop.callbacks().followsContexts()) {
          loop.runReporting(() -> onException.handle(e));
        } else {
          loop.report(e);
        }
        record.release(null, ClientExceptions.withCauses(e));
      } finally {
        onReturn();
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
      call(() -> onEnd.handle(null));
    }
  }
}
