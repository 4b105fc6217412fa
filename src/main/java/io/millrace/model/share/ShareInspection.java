package io.millrace.model.share;

import io.millrace.model.PartitionId;

/**
 * A question about a queue's partition to its leader, which takes no locks.
 *
 * @param lastOffset inclusive
 * @param maxRecords the number of unfinished records in the range to list; at most {@link
 *     #MAX_RECORDS} are
 * @param purges whether the records in the range that no worker has are finished first
 * @param letters what to do with the dead letters in the range, instead
 * @param deliveryCount of the dead letters that are claimed
 * @param claim a number by which the claims of different copies of a dead letter differ; its lowest
 *     48 bits count
 */
public record ShareInspection(
    PartitionId partition,
    long firstOffset,
    long lastOffset,
    int maxRecords,
    boolean purges,
    DeadLetterAction letters,
    int deliveryCount,
    long claim) {
  public static final int MAX_RECORDS = 1_000;

  /** The last offset of a range without an end. */
  public static final long ALL = Long.MAX_VALUE - 1;

  /** A question about unfinished records. */
  public ShareInspection(
      PartitionId partition, long firstOffset, long lastOffset, int maxRecords, boolean purges) {
    this(partition, firstOffset, lastOffset, maxRecords, purges, DeadLetterAction.NONE, 0, 0);
  }

  public boolean isOfDeadLetters() {
    return letters != DeadLetterAction.NONE;
  }

  /** Asks only for the figures. */
  public static ShareInspection of(PartitionId partition) {
    return new ShareInspection(partition, 0, ALL, 0, false);
  }
}
