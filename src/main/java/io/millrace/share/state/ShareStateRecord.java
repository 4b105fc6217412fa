package io.millrace.share.state;

import io.millrace.model.PartitionId;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.group.ShareProgress;
import io.millrace.model.share.SharePage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A record in {@code __share_group_state}. All components but the value are its key; a null value
 * deletes it.
 */
public sealed interface ShareStateRecord {
  String groupId();

  PartitionId partition();

  /** The head of a queue's state in a partition; the state exists as long as it does. */
  record HeadStored(String groupId, PartitionId partition, @Nullable Head value)
      implements ShareStateRecord {}

  /** A page that is not in the head. */
  record PageStored(String groupId, PartitionId partition, long number, @Nullable OpaqueBytes value)
      implements ShareStateRecord {}

  /**
   * The part of the state that every write replaces.
   *
   * @param leaderEpoch of the latest leader that has loaded the state; -1 before the first
   * @param stateEpoch grows with each load and each reset
   * @param sequence of the last write in that epoch
   * @param partitionCount of the topic, when the queue began to read it
   * @param pages a few small ones, in ascending order. Those of records in flight live only for
   *     moments, and would each leave a tombstone if they had keys
   */
  record Head(
      int leaderEpoch,
      long stateEpoch,
      long sequence,
      int partitionCount,
      ShareProgress progress,
      List<SharePage> pages) {}
}
