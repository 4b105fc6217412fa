package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.SettingValues;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The logic of a {@link JobWorker} and of {@link QueueWorker#process}: it passes records to the
 * handler's threads, keeps their locks, and answers for them. A handler that runs on without a lock
 * still takes up its thread, so the worker's credit is lower meanwhile.
 *
 * <p>Threading: the loop; only the handler runs on the executor.
 */
final class JobRunner implements WorkerStream.Taker {
  private static final Logger LOG = LoggerFactory.getLogger(LoggerNames.JOB_WORKER);

  /** Causes can form a cycle. */
  private static final int MAX_CAUSES = 16;

  private final EventLoop loop;
  private final WorkerStream stream;
  private final WorkerStream.@Nullable Taker observer;
  private final Executor threads;
  private final Function<QueueRecord, Future<?>> handler;
  private final int timeoutMs;
  private final JitteredBackoff backoff;
  private final ArrayDeque<QueueRecord> waiting = new ArrayDeque<>();
  private final Map<QueueRecord, Job> running = new LinkedHashMap<>();
  private final Promise<Void> idle = Promise.promise();
  private final Promise<Void> ended = Promise.promise();
  private @Nullable StreamException lastFailure;
  private int concurrency;
  private int withoutLock;
  private long lastBegunNanos;
  private boolean isPosted; // A job waits for its context.
  private boolean isFinishing;
  private boolean isStopped;

  JobRunner(
      SettingValues settings,
      EventLoop loop,
      Wire.Opener opener,
      RandomGenerator random,
      int concurrency,
      Executor threads,
      JobHandler handler) {
    this(
        settings,
        loop,
        new WorkerStream(settings, loop, opener, random, true),
        random,
        threads,
        job ->
            Callbacks.outcome(
                () -> {
                  handler.handle(job);
                  return Future.succeededFuture();
                }),
        null);
    limit(concurrency);
  }

  /**
   * @param handler does not throw
   * @param observer gets the events other than records for a {@link QueueWorker}, whose threads are
   *     not interrupted; else null
   */
  JobRunner(
      SettingValues settings,
      EventLoop loop,
      WorkerStream stream,
      RandomGenerator random,
      Executor threads,
      Function<QueueRecord, Future<?>> handler,
      WorkerStream.@Nullable Taker observer) {
    this.loop = loop;
    this.stream = stream;
    this.observer = observer;
    this.concurrency = stream.maxRecords();
    this.threads = threads;
    this.handler = handler;
    this.timeoutMs = settings.get(QueueWorkerSettings.JOB_TIMEOUT_MS);
    this.backoff =
        new JitteredBackoff(
            settings.get(QueueWorkerSettings.JOB_BACKOFF_MS),
            settings.get(QueueWorkerSettings.JOB_BACKOFF_MAX_MS),
            random);
  }

  /** Connects; completes when the worker has joined its queue. */
  Future<Void> start(List<String> topics) {
    stream.connection().start();
    return stream.subscribe(topics, this).onFailure(cause -> end(isStopped ? null : cause));
  }

  /** Sets the number of jobs that run at once. */
  void limit(int jobs) {
    concurrency = jobs;
    beginWaiting();
    updateLimit();
  }

  private void updateLimit() {
    stream.limit(Math.max(0, concurrency - withoutLock));
  }

  ClientMetrics metrics() {
    return stream.connection().metrics();
  }

  void stop() {
    isStopped = true;
    if (stream.isUnused()) {
      end(null);
    } else {
      stream.stop();
    }
  }

  /** Completes when the connection is closed; fails unless {@link #stop} was the cause. */
  Future<Void> ended() {
    return ended.future();
  }

  @Override
  public void onRecords(List<QueueRecord> records) {
    lastFailure = null;
    waiting.addAll(records);
    beginWaiting();
  }

  private void beginWaiting() {
    long nowNanos = loop.nanoTime();
    while (hasRoom() && !waiting.isEmpty()) {
      QueueRecord record = waiting.remove();
      if (loop.callbacks().isOffLoop() && record.lock().isWaiting()) {
        isPosted = true;
        lastBegunNanos = nowNanos;
        threads.execute(() -> beginPosted(record));
      } else if (record.lock().give(nowNanos)) {
        Job job = new Job(record, nowNanos);
        running.put(record, job);
        lastBegunNanos = nowNanos;
        threads.execute(job::run);
      }
    }
  }

  private boolean hasRoom() {
    return !isPosted && running.size() < concurrency;
  }

  /**
   * Begins a job on a verticle's thread. That runs one task at a time, so only one job waits for
   * it, and can be returned until now.
   */
  private void beginPosted(QueueRecord record) {
    if (ended().isComplete()) {
      return;
    }
    long nowNanos = loop.nanoTime();
    Job job = record.lock().give(nowNanos) ? new Job(record, nowNanos) : null;
    loop.execute(
        () -> {
          isPosted = false;
          if (job != null) {
            running.put(record, job);
          }
          beginWaiting();
        });
    if (job != null) {
      job.run();
    }
  }

  private void onReturned(Job job, @Nullable Throwable thrown) {
    Throwable failure = isOfEndedOutput(job.record, thrown) ? null : thrown;
    QueueRecord record = job.record;
    if (running.remove(record) == null) {
      return; // It was given up.
    }
    withoutLock -= job.isWithoutLock ? 1 : 0;
    (failure == null ? metrics().handled : metrics().errors).incrementAndGet();
    if (failure != null) {
      LOG.warn("Job {} has failed in attempt {}", record, record.deliveryCount(), failure);
    }
    if (!record.lock().isSettled()) {
      answer(job, failure);
    }
    beginWaiting();
    updateLimit();
  }

  /** A handler that returns after its interrupt may have left the job unfinished. */
  private void answer(Job job, @Nullable Throwable failure) {
    if (failure == null && job.cancellation == null) {
      job.record.accept();
      return;
    }
    long delayMs = backoff.delayMs(job.record.deliveryCount());
    String text =
        job.cancellation == null ? ClientExceptions.withCauses(failure) : job.cancellation;
    job.record.release(delayMs == 0 ? null : Duration.ofMillis(delayMs), text);
  }

  /** Whether a job has stopped because its output is finished or cancelled, so that it is done. */
  private static boolean isOfEndedOutput(QueueRecord job, @Nullable Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .limit(MAX_CAUSES)
        .anyMatch(each -> each instanceof EndedOutput output && output.isOf(job));
  }

  @Override
  public void onTick(long nowNanos) {
    if (isFinishing) {
      // Such a handler waits for the shutdown hook, which may wait for this worker.
      running.values().stream()
          .filter(Job::isEndingTheProcess)
          .toList()
          .forEach(job -> onReturned(job, new IllegalStateException("System.exit was called")));
    }
    for (Job job : List.copyOf(running.values())) {
      if (TimeUnit.NANOSECONDS.toMillis(nowNanos - job.begunNanos) >= timeoutMs) {
        job.cancel("the job has run for job.timeout.ms, " + timeoutMs + " ms");
        if (observer != null) {
          // No interrupt ends a future, so it would keep its place for ever.
          onReturned(job, new TimeoutException(job.cancellation));
          continue;
        }
      }
      if (job.cancellation == null) {
        job.record.lock().needFrom(nowNanos);
      }
      if (!job.isWithoutLock && (job.cancellation != null || job.record.lock().isSettled())) {
        job.isWithoutLock = true;
        withoutLock++;
      }
    }
    updateLimit();
    if (isFinishing
        && !stream.hasGivenRecords()
        && running.keySet().stream().noneMatch(each -> each.lock().isNeeded(nowNanos))) {
      idle.tryComplete();
    }
  }

  @Override
  public void onNotRenewed(QueueRecord record, StreamException failure) {
    Job job = running.get(record);
    if (job != null && WorkerLocks.isLost(failure)) {
      record.lock().settle();
      job.cancel("the job has lost its lock");
    } else {
      onRefused(failure);
    }
  }

  @Override
  public void onRefused(StreamException failure) {
    LOG.warn("A job may run again: {}", failure.getMessage());
  }

  @Override
  public Future<Void> finish() {
    isFinishing = true;
    return idle.future().compose(done -> stream.acknowledgements().answered());
  }

  @Override
  public long creditBytes(int fetchMaxBytes) {
    return (long) fetchMaxBytes * Math.max(1, concurrency);
  }

  @Override
  public long absentMs() {
    return hasRoom() ? 0 : TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - lastBegunNanos);
  }

  @Override
  public void onCaughtUp() {
    lastFailure = null;
    if (observer != null) {
      observer.onCaughtUp();
    }
  }

  @Override
  public void onFailure(StreamException failure) {
    lastFailure = failure;
    if (observer == null) {
      LOG.warn("A worker met an error: {}", failure.getMessage());
    } else {
      observer.onFailure(failure);
    }
  }

  @Override
  public void onEnd() {
    waiting.clear();
    running.values().forEach(job -> job.cancel("the worker has ended"));
    if (observer != null) {
      observer.onEnd();
    }
    if (isStopped) {
      end(null);
      return;
    }
    StreamException cause =
        lastFailure != null
            ? lastFailure
            : new StreamException(
                ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "the worker's topics are deleted");
    end(cause);
  }

  private void end(@Nullable Throwable cause) {
    if (cause != null) {
      LOG.error("A worker has ended: {}", cause.getMessage());
    }
    Future<Void> outcome = cause == null ? Future.succeededFuture() : Future.failedFuture(cause);
    loop.execute(() -> stream.close().transform(closed -> outcome).onComplete(ended));
  }

  /** One call of the handler. */
  private final class Job {
    private final QueueRecord record;
    private final long begunNanos;
    private boolean isWithoutLock;
    private @Nullable String cancellation; // Written on the loop, under this.
    private @Nullable Thread thread; // Guarded by this.

    Job(QueueRecord record, long begunNanos) {
      this.record = record;
      this.begunNanos = begunNanos;
    }

    void run() {
      callHandler()
          .onComplete(
              done -> {
                if (!ended.future().isComplete()) {
                  loop.execute(() -> onReturned(this, done.cause()));
                }
              });
    }

    /** An error such as a stack overflow is a failure of the job too. */
    private Future<?> callHandler() {
      try {
        enter();
        return handler.apply(record);
      } catch (Throwable e) {
        return Future.failedFuture(e);
      } finally {
        exit();
      }
    }

    private synchronized void enter() throws InterruptedException {
      if (cancellation != null) {
        throw new InterruptedException("the handler was not called");
      }
      thread = observer == null ? Thread.currentThread() : null;
    }

    private synchronized void exit() {
      thread = null;
    }

    synchronized boolean isEndingTheProcess() {
      return BlockingCalls.isEndingTheProcess(thread);
    }

    synchronized void cancel(String reason) {
      if (cancellation == null) {
        cancellation = reason;
        LOG.warn(
            "The handler of {} is {}: {}",
            record,
            observer == null ? "interrupted" : "given up",
            reason);
        if (thread != null) {
          thread.interrupt();
        }
      }
    }
  }
}
