package io.millrace.partition;

import io.millrace.log.LogTask;
import io.millrace.model.Removal.Cut;

/** The next action of a following partition, after a reply of its leader. */
public sealed interface FollowerAction {
  /** Send the next fetch. */
  record Fetch() implements FollowerAction {}

  /** Fetch again after a short delay, or at the next metadata image. */
  record BackOff(String reason) implements FollowerAction {}

  /**
   * Checkpoint the partition's progress, which already has the offsets after the truncation, then
   * run the task, then call {@link PartitionReplication#onTruncated}; nothing is fetched until
   * then.
   *
   * @param highWatermark as it was before the truncation
   */
  record Truncate(LogTask<?> task, Cut cut, long highWatermark) implements FollowerAction {
    /**
     * Whether the truncated log may lack committed records, which must be {@link
     * PartitionLogs#lacksCommitted stored} first.
     */
    public boolean lacksCommitted() {
      return cut == Cut.DAMAGED;
    }
  }

  /** The leader's log starts later than this one: run the task, and keep fetching meanwhile. */
  record Delete(LogTask<?> task) implements FollowerAction {}

  /** Stop fetching until the next metadata image: the partition does not follow, or is offline. */
  record Stop() implements FollowerAction {}
}
