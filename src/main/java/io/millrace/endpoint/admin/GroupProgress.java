package io.millrace.endpoint.admin;

import io.millrace.model.group.PartitionProgress;
import java.util.List;

/**
 * A group, and how far it has read.
 *
 * @param partitions by topic and number, of the topics that the client may describe
 * @param nowMs wall-clock time
 */
public record GroupProgress(
    GroupDescription group, List<PartitionProgress> partitions, long nowMs) {
  /**
   * Whether the totals are known: a partition that does not answer may hold any number of unread
   * records.
   */
  public boolean isKnown() {
    return partitions.stream().allMatch(each -> each.isKnown() || !each.hasCommitted());
  }

  public long lag() {
    return partitions.stream().mapToLong(PartitionProgress::lag).sum();
  }

  /**
   * The records in partitions without a committed offset. They are not in the lag, since only a
   * consumer knows whether it will start before or after them.
   */
  public long withoutPosition() {
    return partitions.stream()
        .filter(each -> each.isKnown() && !each.hasCommitted())
        .mapToLong(each -> Math.max(0, each.endOffset() - each.firstUnread()))
        .sum();
  }

  public long behindTransaction() {
    return partitions.stream()
        .filter(each -> each.hasCommitted() || !each.memberId().isEmpty())
        .mapToLong(PartitionProgress::behindTransaction)
        .sum();
  }

  /** The age of the oldest unread record that was looked up; 0 if there is none. */
  public long behindMs() {
    return partitions.stream().mapToLong(this::behindMs).max().orElse(0);
  }

  /** The age of the first unread record of a partition; 0 if there is none, or it is not known. */
  public long behindMs(PartitionProgress partition) {
    return Math.max(0, nowMs - partition.first().timestampMs());
  }
}
