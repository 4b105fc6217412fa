package io.millrace.model.share;

import io.millrace.model.PartitionId;

/**
 * A question about a queue's partition to its leader, which takes no locks.
 *
 * @param lastOffset inclusive
 * @param maxRecords the number of unfinished records in the range to list; at most {@link
 *     #MAX_RECORDS} are
 * @param purges whether the records in the range that no worker has are finished first
 */
public record ShareInspection(
    PartitionId partition, long firstOffset, long lastOffset, int maxRecords, boolean purges) {
  public static final int MAX_RECORDS = 1_000;

  /** The last offset of a range without an end. */
  public static final long ALL = Long.MAX_VALUE - 1;

  /** Asks only for the figures. */
  public static ShareInspection of(PartitionId partition) {
    return new ShareInspection(partition, 0, ALL, 0, false);
  }
}
