package io.millrace.model.share;

/**
 * A range of records that were locked for a worker. Each of its offsets has a record.
 *
 * @param lastOffset inclusive
 * @param deliveryCount 1 for the first delivery
 */
public record AcquiredRecords(long firstOffset, long lastOffset, int deliveryCount) {
  public int count() {
    return (int) (lastOffset - firstOffset + 1);
  }

  /** The acknowledgement of exactly this delivery. */
  public Acknowledgement acknowledge(AcknowledgeType type) {
    return new Acknowledgement(
        firstOffset, lastOffset, type, deliveryCount, Acknowledgement.BACKOFF);
  }
}
