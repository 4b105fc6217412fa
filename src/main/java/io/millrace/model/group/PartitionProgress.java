package io.millrace.model.group;

import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicPartition;

/**
 * The progress of a group in one partition, from which all that Millrace says of its lag follows.
 *
 * @param memberId of the member that reads it; empty if none does
 * @param committed -1 if the group has committed nothing
 * @param end the last stable offset, as the partition's leader has answered
 * @param first the first unread record, as far as it was searched for
 */
public record PartitionProgress(
    TopicPartition partition,
    PartitionId id,
    String memberId,
    long committed,
    OffsetResult end,
    FirstRecord first) {

  public boolean hasCommitted() {
    return committed >= 0;
  }

  /** Whether the leader has answered. If not, the figures below are 0 and mean nothing. */
  public boolean isKnown() {
    return end.error() == ErrorCode.NONE;
  }

  /** Only a group that reads uncommitted records gets past the last stable offset. */
  public Isolation isolation() {
    return committed > end.offset() ? Isolation.UNCOMMITTED : Isolation.COMMITTED;
  }

  /** The end of what the group can read now. */
  public long endOffset() {
    return isolation() == Isolation.COMMITTED ? end.offset() : end.highWatermark();
  }

  /** The first offset that the group has not read and that still exists. */
  public long firstUnread() {
    return Math.max(committed, end.logStartOffset());
  }

  /** The unread records that the group can read now; 0 if it has committed nothing. */
  public long lag() {
    return isKnown() && hasCommitted() ? first.lag(firstUnread(), endOffset()) : 0;
  }

  /** The records that it cannot read until an open transaction ends; they are not in the lag. */
  public long behindTransaction() {
    return isKnown() ? Math.max(0, end.highWatermark() - endOffset()) : 0;
  }

  /** The records that were deleted before the group read them. */
  public long deleted() {
    return isKnown() && hasCommitted() ? firstUnread() - committed : 0;
  }

  public PartitionProgress with(FirstRecord found) {
    return new PartitionProgress(partition, id, memberId, committed, end, found);
  }
}
