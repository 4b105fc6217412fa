package io.millrace.client;

import io.millrace.client.PartitionQueue.Haste;
import java.util.ArrayDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The rule by which a topic's batches that are not full are sent, unless the application has set
 * {@code linger.ms}.
 *
 * <p>A batch leaves at once, unless its partition has just sent another that is not acknowledged.
 * That shows a sender that does not wait, so a steady stream may have begun. The batches of all its
 * partitions then leave together every 5 ms, until the records stop for half of that time.
 *
 * <p>Several senders that each wait for their acknowledgement also overlap. Lingering would stall
 * all of them, and add no record. So each stream that ends within its first round doubles the time
 * before the next attempt.
 *
 * <p>Threading: the loop, unless a method says otherwise.
 */
final class AdaptiveLinger {
  private static final long FIRST_HALF_MS = 2;
  private static final long SECOND_HALF_MS = 3;
  private static final long ROUND_NANOS =
      TimeUnit.MILLISECONDS.toNanos(FIRST_HALF_MS + SECOND_HALF_MS);

  /** The fewest records in each half of a round that make a stream: about 1,000 a second. */
  private static final int STREAM_RECORDS = 2;

  /** With this, senders that wait lose at most 1 % of their time to attempts. */
  private static final long MAX_BACKOFF_NANOS = 100 * ROUND_NANOS;

  private final EventLoop loop;
  private final RecordSender sender;
  private final ConcurrentLinkedQueue<Begun> begun = new ConcurrentLinkedQueue<>();
  private final AtomicInteger recentRecords = new AtomicInteger(); // Up to STREAM_RECORDS.
  private volatile boolean isStreaming;

  private final ArrayDeque<Begun> held = new ArrayDeque<>();
  private boolean hasTimer;
  private long backoffNanos;
  private long nextAttemptNanos;

  /** A batch that may still be open. One that follows a full batch is likely to fill too. */
  record Begun(PartitionQueue queue, ProduceBatch batch, boolean followsFull) {}

  AdaptiveLinger(EventLoop loop, RecordSender sender) {
    this.loop = loop;
    this.sender = sender;
    this.nextAttemptNanos = loop.nanoTime();
  }

  /** Counts a record, and notes the batch that it has begun, if any. Any thread. */
  void onRecord(@Nullable Begun batch) {
    if (recentRecords.get() < STREAM_RECORDS) {
      recentRecords.incrementAndGet();
    }
    if (batch != null) {
      begun.add(batch);
      // Read after the add: a stream that ends now either sees the batch or has said so before.
      if (!isStreaming) {
        sender.onBegun(this);
      }
    }
  }

  /** Whether batches wait for the end of a round, and not just for an acknowledgement. */
  boolean isStreaming() {
    return isStreaming;
  }

  /** Releases or holds the batches that were begun. */
  void serve() {
    long now = loop.nanoTime();
    for (Begun next = begun.poll(); next != null; next = begun.poll()) {
      if (isStreaming) {
        held.add(next);
      } else if (sender.hasUnacknowledgedSince(next.queue(), now - ROUND_NANOS)) {
        held.add(next);
        sender.onFull(next.queue()); // With acks=0, it leaves unless a stream begins now.
      } else {
        next.queue().hurry(next.batch(), Haste.READY);
      }
    }
    if (!held.isEmpty() && !hasTimer) {
      isStreaming = now - nextAttemptNanos >= 0;
      beginHalf(/* isSecond= */ false);
    }
  }

  private void beginHalf(boolean isSecond) {
    hasTimer = true;
    recentRecords.set(0);
    loop.schedule(isSecond ? SECOND_HALF_MS : FIRST_HALF_MS, () -> endHalf(isSecond));
  }

  private void endHalf(boolean isSecond) {
    long now = loop.nanoTime();
    if (isStreaming && recentRecords.get() < STREAM_RECORDS) {
      isStreaming = false;
      nextAttemptNanos = now + backoffNanos;
      backoffNanos = Math.min(MAX_BACKOFF_NANOS, Math.max(ROUND_NANOS, 2 * backoffNanos));
    } else if (isStreaming && isSecond) {
      backoffNanos = 0;
    }
    serve();
    // A batch that is likely to fill stays, if it is at most one round old after the next half.
    long filledByNanos =
        now - TimeUnit.MILLISECONDS.toNanos(isSecond ? SECOND_HALF_MS : FIRST_HALF_MS);
    for (int left = held.size(); left > 0; left--) {
      Begun next = held.remove();
      boolean isDue =
          next.followsFull() ? next.batch().createdNanos() - filledByNanos <= 0 : isSecond;
      if (isDue || !isStreaming) {
        next.queue().hurry(next.batch(), Haste.READY);
      } else {
        held.add(next);
      }
    }
    hasTimer = false;
    if (isStreaming) {
      beginHalf(!isSecond);
    }
  }
}
