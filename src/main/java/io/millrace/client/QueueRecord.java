package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A record of a queue that is locked for this worker. Call {@link #accept}, {@link #release} or
 * {@link #reject} once, before the lock ends; otherwise the record is delivered again.
 *
 * <p>Their futures complete when the outcome is committed. They fail with INVALID_RECORD_STATE if
 * the lock had ended, with UNKNOWN_OUTCOME if it is not known whether the call has counted, and
 * with REQUEST_TIMED_OUT if no broker was reached. Calls that are made together share one request.
 *
 * <p>Threading: safe from any thread.
 */
public final class QueueRecord {
  /** The broker refuses the whole request for a longer one. */
  private static final Duration MAX_DELAY = Duration.ofDays(3_650);

  private final ConsumerRecord record;
  private final String topicId;
  private final int deliveryCount;
  private final int lockMs;
  private final long receivedNanos;
  private final WorkerAcknowledgements acknowledgements;
  private final AtomicBoolean isSettled = new AtomicBoolean();
  private volatile boolean isDropped;

  QueueRecord(
      ConsumerRecord record,
      String topicId,
      int deliveryCount,
      int lockMs,
      long receivedNanos,
      WorkerAcknowledgements acknowledgements) {
    this.record = record;
    this.topicId = topicId;
    this.deliveryCount = deliveryCount;
    this.lockMs = lockMs;
    this.receivedNanos = receivedNanos;
    this.acknowledgements = acknowledgements;
  }

  /** Its topic, partition, offset, timestamp, key, value and headers. */
  public ConsumerRecord record() {
    return record;
  }

  /** The value as UTF-8. */
  public @Nullable String valueText() {
    return record.valueText();
  }

  /** 1 for the first delivery. */
  public int deliveryCount() {
    return deliveryCount;
  }

  /** The duration of its lock, from its delivery or from a renewal. */
  public int lockMs() {
    return lockMs;
  }

  /** Finishes the record. */
  public Future<Void> accept() {
    return settle("accept", null);
  }

  /** Has it delivered again after the group's backoff, unless this was its last attempt. */
  public Future<Void> release() {
    return settle("release", null);
  }

  /**
   * Has it delivered again after this delay, unless this was its last attempt.
   *
   * @throws IllegalArgumentException if the delay is negative, or above ten years
   */
  public Future<Void> release(Duration delay) {
    if (delay.isNegative() || delay.compareTo(MAX_DELAY) > 0) {
      throw new IllegalArgumentException("a delay of " + delay + ", expected 0 to ten years");
    }
    return settle("release", delay.toMillis());
  }

  /** Makes it a dead letter. */
  public Future<Void> reject() {
    return settle("reject", null);
  }

  /** Begins its lock again. */
  public Future<Void> renew() {
    return isSettled.get()
        ? settledBefore()
        : acknowledgements.add(this, WorkerAcknowledgements.RENEW, null);
  }

  private Future<Void> settle(String type, @Nullable Long delayMs) {
    return isSettled.getAndSet(true) ? settledBefore() : acknowledgements.add(this, type, delayMs);
  }

  private Future<Void> settledBefore() {
    return Future.failedFuture(
        new StreamException(
            ErrorCode.INVALID_RECORD_STATE, this + " was accepted, released or rejected before"));
  }

  /** Releases a record that the application never got, which therefore hears of no failure. */
  void drop() {
    isDropped = true;
    release(Duration.ZERO);
  }

  String topicId() {
    return topicId;
  }

  boolean isDropped() {
    return isDropped;
  }

  /** Whether the lock of its delivery has ended. */
  boolean isExpired(long nowNanos) {
    return nowNanos - receivedNanos >= TimeUnit.MILLISECONDS.toNanos(lockMs);
  }

  @Override
  public String toString() {
    return record.topic() + "-" + record.partition() + "@" + record.offset();
  }
}
