package io.millrace.model.share;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.util.List;

/**
 * The outcome of a range of records in one partition.
 *
 * @param lastOffset inclusive
 * @param deliveryCount of the delivery that this is about, whoever sends it; or {@link #BY_OWNER}
 * @param delayMs the time before a released record is delivered again; or {@link #BACKOFF}
 * @param reason for the dead letters that it makes; between nodes its request carries it, once
 */
public record Acknowledgement(
    long firstOffset,
    long lastOffset,
    AcknowledgeType type,
    int deliveryCount,
    long delayMs,
    String reason) {
  /** The delivery count for whatever the sender holds: Kafka's clients send none. */
  public static final int BY_OWNER = 0;

  /** The delay that the group's settings give. */
  public static final long BACKOFF = -1;

  /**
   * The reason of a release by a worker that stops. Nodes compare this text, so it never changes.
   */
  public static final String ABANDONED = "the worker stopped before it had finished the record";

  /** The end of the disowned fetches of a stream that its worker has replaced. */
  public static final long LAST_FETCH = Long.MAX_VALUE - 1;

  /** The longest delay: ten years. */
  public static final long MAX_DELAY_MS = 3_650L * 24 * 3_600_000;

  /**
   * @throws StreamException INVALID_REQUEST if a number is out of range
   */
  public Acknowledgement {
    if (firstOffset < 0 || lastOffset < firstOffset || lastOffset == Long.MAX_VALUE) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "an acknowledgement is for offsets %s to %s, expected a range that begins at 0 or later"
              .formatted(firstOffset, lastOffset));
    } else if (deliveryCount < 0) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "an acknowledgement has delivery count %s, expected that of its records"
              .formatted(deliveryCount));
    } else if (delayMs < BACKOFF || delayMs > MAX_DELAY_MS) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "an acknowledgement has a delay of %s ms, expected 0 to %s"
              .formatted(delayMs, MAX_DELAY_MS));
    }
  }

  public Acknowledgement(
      long firstOffset, long lastOffset, AcknowledgeType type, int deliveryCount, long delayMs) {
    this(firstOffset, lastOffset, type, deliveryCount, delayMs, "");
  }

  /** Whether one of these lets a count go back. */
  public static boolean anyReturns(List<Acknowledgement> acknowledgements) {
    return acknowledgements.stream().anyMatch(each -> each.type().returns());
  }

  /** Tells a release by a worker that stops, which says no more about the record than a crash. */
  public boolean isAbandoned() {
    return type == AcknowledgeType.RELEASE && delayMs == BACKOFF && reason.equals(ABANDONED);
  }

  /** Disowns a range of the sender's fetches; see {@link Worker#connectionId}. */
  public static Acknowledgement disown(long firstFetch, long lastFetch) {
    return new Acknowledgement(firstFetch, lastFetch, AcknowledgeType.DISOWN, BY_OWNER, 0);
  }

  /**
   * Marks an accept that may have counted before. The mark is a delay, which older nodes ignore.
   */
  public Acknowledgement repeated() {
    return type == AcknowledgeType.ACCEPT
        ? new Acknowledgement(firstOffset, lastOffset, type, deliveryCount, 0, reason)
        : this;
  }

  public boolean isRepeatedAccept() {
    return type == AcknowledgeType.ACCEPT && deliveryCount != BY_OWNER && delayMs == 0;
  }

  public Acknowledgement withReason(String text) {
    return new Acknowledgement(firstOffset, lastOffset, type, deliveryCount, delayMs, text);
  }

  /** The same outcome, for whichever delivery of these records the sender holds. */
  public Acknowledgement byOwner() {
    return new Acknowledgement(firstOffset, lastOffset, type, BY_OWNER, delayMs, reason);
  }

  /** The same outcome for other offsets. */
  public Acknowledgement of(long first, long last) {
    return new Acknowledgement(first, last, type, deliveryCount, delayMs, reason);
  }
}
