package io.millrace.model.share;

/**
 * A range of unfinished records that have the same state.
 *
 * @param lastOffset inclusive
 * @param deliveryCount how often they were given out
 * @param dueMs wall-clock time at which a timed state ends; for MOVING the id of the {@link
 *     DeadLetterCause}; for REQUEUED the claim; else 0
 */
public record Run(
    long firstOffset, long lastOffset, RecordState state, int deliveryCount, long dueMs) {
  public Run(long firstOffset, long lastOffset, RecordState state, int deliveryCount) {
    this(firstOffset, lastOffset, state, deliveryCount, 0);
  }

  public long length() {
    return lastOffset - firstOffset + 1;
  }

  /** Other offsets in the same state. */
  public Run of(long first, long last) {
    return first == firstOffset && last == lastOffset
        ? this
        : new Run(first, last, state, deliveryCount, dueMs);
  }

  /** The same records in a state without a time. */
  public Run in(RecordState next) {
    return new Run(firstOffset, lastOffset, next, deliveryCount);
  }

  /** Whether the two are one run. */
  public boolean isContinuedBy(Run next) {
    return lastOffset + 1 == next.firstOffset
        && state == next.state
        && deliveryCount == next.deliveryCount
        && dueMs == next.dueMs;
  }
}
