package io.millrace.client;

import io.millrace.model.TopicPartition;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A series of calls of a consumer's handler on a worker thread or virtual thread. The loop can
 * recall those that have not begun, so a pause, seek or revocation is exact, although the threads
 * do not meet for each record.
 *
 * <p>Threading: {@link #run} on the handler's thread; the rest on any.
 */
final class HandlerRun {
  final RecordChunk chunk;
  final long postedNanos;

  /** Empty if the handler takes the whole chunk. */
  final List<ConsumerRecord> records;

  // Guarded by this.
  private int begun;
  private boolean isRecalled;
  private @Nullable Thread working;
  private boolean hasFailed;

  HandlerRun(RecordChunk chunk, List<ConsumerRecord> records, long postedNanos) {
    this.chunk = chunk;
    this.postedNanos = postedNanos;
    this.records = records;
  }

  /**
   * @param call makes the call with this index, and returns whether the next may follow
   */
  void run(IntPredicate call, BooleanSupplier mayBegin, EventLoop clock) {
    long startNanos = clock.nanoTime();
    for (int at = 0; at < Math.max(1, records.size()) && mayBegin.getAsBoolean() && begin(); at++) {
      try {
        if (!call.test(at)) {
          return;
        }
      } finally {
        finishOwnCall();
      }
      if (clock.nanoTime() - startNanos >= EventLoop.SLICE_NANOS) {
        return;
      }
    }
  }

  private synchronized boolean begin() {
    if (!isRecalled) {
      begun++;
      working = Thread.currentThread();
    }
    return !isRecalled;
  }

  synchronized boolean isOwnCall() {
    return Thread.currentThread().equals(working);
  }

  /** Counts the call that the present thread is in as finished. */
  synchronized void finishOwnCall() {
    if (isOwnCall()) {
      working = null;
    }
  }

  /** Counts the present call as failed, and so as unfinished. */
  synchronized void fail() {
    hasFailed = true;
    working = null;
  }

  synchronized boolean hasFailed() {
    return hasFailed;
  }

  /** The record of the last call that has begun; null if the handler takes the whole chunk. */
  synchronized @Nullable ConsumerRecord lastBegun() {
    return records.isEmpty() ? null : records.get(begun - 1);
  }

  /**
   * Lets no more calls begin. Returns the number of those that have, or -1 if it was recalled
   * before.
   */
  synchronized int recall() {
    int count = isRecalled ? -1 : begun;
    isRecalled = true;
    return count;
  }

  /**
   * The offset that the handler is working on in a partition, or has failed at; Long.MAX_VALUE if
   * there is none.
   */
  synchronized long unfinishedOffset(TopicPartition partition) {
    if ((working == null && !hasFailed) || !partition.equals(chunk.topicPartition())) {
      return Long.MAX_VALUE;
    }
    return records.isEmpty() ? chunk.firstOffset() : records.get(begun - 1).offset();
  }
}
