package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.vertx.core.Future;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A record of a queue that is locked for this worker. Call {@link #accept}, {@link #release},
 * {@link #postpone} or {@link #reject} once, before the lock ends; otherwise the record is
 * delivered again.
 *
 * <p>Their futures complete when the outcome is committed. They fail with INVALID_RECORD_STATE if
 * the lock had ended, with UNKNOWN_OUTCOME if it is not known whether the call has counted, and
 * with REQUEST_TIMED_OUT if no broker was reached. Calls that are made together share one request.
 *
 * <p>Threading: safe from any thread.
 */
public final class QueueRecord {
  private static final Logger LOG = LoggerFactory.getLogger(QueueRecord.class);

  /** The broker refuses the whole request for a longer one. */
  private static final Duration MAX_DELAY = Duration.ofDays(3_650);

  private static final int MAX_REASON_CHARS = 1_000;

  private final ConsumerRecord record;
  private final String topicId;
  private final int deliveryCount;
  private final RecordLock lock;
  private final WorkerAcknowledgements acknowledgements;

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
    this.lock = new RecordLock(lockMs, receivedNanos);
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

  /** As {@link ConsumerRecord#value(Serde)}. */
  public <T> @Nullable T value(Serde<T> serde) {
    return record.value(serde);
  }

  /** 1 for the first delivery. */
  public int deliveryCount() {
    return deliveryCount;
  }

  /** The duration of its lock, from its delivery or from a renewal. */
  public int lockMs() {
    return lock.durationMs();
  }

  /** Finishes the record. */
  public Future<Void> accept() {
    return settle("accept", null, "");
  }

  /** Has it delivered again after the group's backoff, unless this was its last attempt. */
  public Future<Void> release() {
    return settle(WorkerAcknowledgements.RELEASE, null, "");
  }

  /**
   * Has it delivered again after this delay, unless this was its last attempt.
   *
   * @throws IllegalArgumentException if the delay is negative, or above ten years
   */
  public Future<Void> release(Duration delay) {
    return settle(WorkerAcknowledgements.RELEASE, checkedMs(delay), "");
  }

  /**
   * As {@link #release(Duration)}, with a text for the dead letter if this was its last attempt.
   *
   * @param delay null for the group's backoff
   * @param reason its first 1,000 characters are kept
   */
  public Future<Void> release(@Nullable Duration delay, String reason) {
    return settle(WorkerAcknowledgements.RELEASE, delay == null ? null : checkedMs(delay), reason);
  }

  /**
   * Has it delivered again after this delay, and uses no attempt: for a rate limit or an outage.
   *
   * @throws IllegalArgumentException if the delay is negative, or above ten years
   */
  public Future<Void> postpone(Duration delay) {
    return settle(WorkerAcknowledgements.RETURN, checkedMs(delay), "");
  }

  private static long checkedMs(Duration delay) {
    if (delay.isNegative() || delay.compareTo(MAX_DELAY) > 0) {
      throw new IllegalArgumentException("a delay of " + delay + ", expected 0 to ten years");
    }
    return delay.toMillis();
  }

  /** Makes it a dead letter. */
  public Future<Void> reject() {
    return reject("");
  }

  /** Makes it a dead letter that carries the first 1,000 characters of this text. */
  public Future<Void> reject(String reason) {
    if (!reason.isEmpty()) {
      // Without a dead-letter topic, this line is all that outlasts the partition's leader.
      LOG.info("Job {} is rejected: {}", this, reason.replaceAll("\\p{Cc}", " "));
    }
    return settle("reject", null, reason);
  }

  /** Begins its lock again. */
  public Future<Void> renew() {
    if (lock.isSettled()) {
      return settledBefore();
    }
    long nowNanos = acknowledgements.nanoTime();
    lock.needFrom(nowNanos);
    lock.onRenewing(nowNanos);
    Future<Void> renewal = acknowledgements.add(this, WorkerAcknowledgements.RENEW, null, "");
    return acknowledgements
        .callbacks()
        .forCaller(renewal.onSuccess(renewed -> lock.onRenewed(nowNanos)));
  }

  private Future<Void> settle(String type, @Nullable Long delayMs, String reason) {
    String kept = reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS));
    return lock.settle()
        ? acknowledgements.callbacks().forCaller(acknowledgements.add(this, type, delayMs, kept))
        : settledBefore();
  }

  private Future<Void> settledBefore() {
    if (acknowledgements.isClosed()) {
      return Future.failedFuture(ClientExceptions.closed("worker"));
    }
    return Future.failedFuture(
        new StreamException(
            ErrorCode.INVALID_RECORD_STATE, this + " was accepted, released or rejected before"));
  }

  /** The queue. */
  String group() {
    return acknowledgements.group();
  }

  String topicId() {
    return topicId;
  }

  RecordLock lock() {
    return lock;
  }

  @Override
  public String toString() {
    return record.topic() + "-" + record.partition() + "@" + record.offset();
  }
}
