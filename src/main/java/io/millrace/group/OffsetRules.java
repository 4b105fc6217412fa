package io.millrace.group;

import io.millrace.model.PartitionId;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupRequest;
import java.util.OptionalLong;

/** A group's rules for its committed offsets, which are kept in {@link Offsets}. */
interface OffsetRules {
  /**
   * Since when this committed offset is unused, in milliseconds of wall-clock time; empty while it
   * is in use. It expires {@code offsets.retention.minutes} later.
   */
  OptionalLong unusedSinceMs(OffsetCommitValue position);

  /** Whether this client may commit; a member's commit also shows that it is alive. */
  GroupError checkCommit(GroupBatch batch, GroupRequest.CommitOffsets request);

  /**
   * Whether a client that passed {@link #checkCommit} may commit this partition: a member that does
   * not know its new epoch yet may commit the partitions that it keeps.
   */
  GroupError checkCommitted(GroupRequest.CommitOffsets request, PartitionId partition);

  /** Whether this client may read committed offsets. */
  GroupError checkFetch(GroupRequest.FetchOffsets request);

  /** Whether committed offsets may be deleted at all, whatever the topic. */
  GroupError checkOffsetDelete();
}
