package io.millrace.client;

import io.millrace.model.StreamException;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A {@link QueueWorker} for code that may block: {@link #poll} returns the records that have
 * arrived, or waits for some. Nothing is accepted by itself. A worker that has not polled for half
 * of a lock gets no more records until it does, and those that waited for it go back with their
 * attempt. Each acknowledgement gives the other records of the last poll the time of a lock again.
 *
 * <p>Threading: one thread polls and closes, never the worker's own event loop; records are
 * acknowledged, and {@link #wakeup()} is called, from any.
 */
public final class BlockingQueueWorker implements AutoCloseable {
  private final QueueWorker worker;
  private final EventLoop loop;
  private final @Nullable Vertx owned;
  private final int maxPollRecords;
  private final PollQueue<QueueRecord> queue = new PollQueue<>();
  private volatile List<QueueRecord> lastPolled = List.of();
  private volatile boolean isPolling;
  private volatile long polledNanos;
  private boolean isClosed;

  private BlockingQueueWorker(QueueWorker worker, @Nullable Vertx owned) {
    this.worker = worker;
    this.loop = worker.loop();
    loop.callbacks().moveToLoop();
    this.owned = owned;
    this.maxPollRecords = worker.settings().get(QueueWorkerSettings.MAX_POLL_RECORDS);
  }

  /**
   * A worker with an event loop of its own.
   *
   * @throws StreamException INVALID_CONFIG
   */
  public static BlockingQueueWorker open(Map<String, String> settings) {
    return BlockingCalls.withOwnLoop(
        vertx -> new BlockingQueueWorker(QueueWorker.create(vertx, settings), vertx));
  }

  /** Wraps a reactive worker that was just created; closing the wrapper closes it too. */
  public static BlockingQueueWorker of(QueueWorker worker) {
    return new BlockingQueueWorker(worker, null);
  }

  /**
   * Begins to work on these topics, and waits until {@link QueueWorker#subscribe} is complete.
   *
   * @throws StreamException for instance UNKNOWN_TOPIC_OR_PARTITION
   */
  public void subscribe(List<String> topics) throws InterruptedException {
    BlockingCalls.requireMayBlock(loop.isCurrent());
    BlockingCalls.await(start(topics));
  }

  Future<Void> start(List<String> topics) {
    polledNanos = loop.nanoTime();
    return worker.start(topics, new Arrivals());
  }

  /**
   * Returns the records that have arrived and are still locked, {@code max.poll.records} at most;
   * waits for the first.
   *
   * @return empty if none came in time, or after {@link #wakeup()}
   * @throws StreamException if the subscription reported an error that does not pass by itself;
   *     CLOSED when it has ended
   */
  public List<QueueRecord> poll(Duration patience) throws InterruptedException {
    BlockingCalls.requireMayBlock(loop.isCurrent());
    worker.acknowledgements().sendSoon();
    long deadlineNanos = loop.nanoTime() + patience.toNanos();
    lastPolled = List.of();
    isPolling = true;
    try {
      while (true) {
        List<QueueRecord> records = queue.poll(deadlineNanos - loop.nanoTime(), maxPollRecords);
        if (records.isEmpty()) {
          return records;
        }
        long nowNanos = loop.nanoTime();
        records.removeIf(record -> !record.lock().give(nowNanos));
        if (!records.isEmpty()) {
          lastPolled = List.copyOf(records);
          metrics().handled.addAndGet(records.size());
          return records;
        }
      }
    } finally {
      polledNanos = loop.nanoTime();
      isPolling = false;
    }
  }

  /** The live figures of this worker. */
  public ClientMetrics metrics() {
    return worker.metrics();
  }

  /** As {@link QueueWorker#limit}. */
  public void limit(int records) throws InterruptedException {
    BlockingCalls.requireMayBlock(loop.isCurrent());
    BlockingCalls.await(worker.limit(records));
  }

  /**
   * Waits until all acknowledgements so far are answered.
   *
   * @throws StreamException the first of them that has failed since the last flush
   */
  public void flush() throws InterruptedException {
    BlockingCalls.requireMayBlock(loop.isCurrent());
    BlockingCalls.await(worker.flush());
  }

  /** Makes the poll that waits, or else the next one, return at once and empty. */
  public void wakeup() {
    queue.wakeUp();
  }

  /** As {@link QueueWorker#close()}. */
  @Override
  public void close() {
    BlockingCalls.requireMayBlock(loop.isCurrent());
    if (!isClosed) {
      isClosed = true;
      BlockingCalls.awaitAndClose(worker.close(), owned);
    }
  }

  /** Keeps events for the thread that polls. */
  private final class Arrivals implements WorkerStream.Taker {
    private @Nullable StreamException passing;
    private long seenCalls;

    @Override
    public void onRecords(List<QueueRecord> records) {
      passing = null;
      queue.addAll(records);
    }

    @Override
    public void onCaughtUp() {
      worker.tellCaughtUp();
    }

    @Override
    public void onFailure(StreamException failure) {
      passing = failure.retriable() ? failure : null;
      if (passing == null) {
        queue.fail(failure);
      } else {
        worker.tell(failure);
      }
    }

    @Override
    public void onEnd() {
      queue.drop(record -> true);
      if (passing != null) {
        queue.fail(passing);
      }
      queue.end();
    }

    /** The records of a poll wait for each other in the program's loop. */
    @Override
    public void onTick(long nowNanos) {
      long calls = worker.acknowledgements().programCalls();
      if (calls != seenCalls) {
        seenCalls = calls;
        lastPolled.forEach(record -> record.lock().needFrom(nowNanos));
      }
    }

    @Override
    public long absentMs() {
      return isPolling ? 0 : TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - polledNanos);
    }
  }
}
