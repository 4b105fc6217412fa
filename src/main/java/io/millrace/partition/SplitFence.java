package io.millrace.partition;

import io.millrace.log.AppendOutcome;
import io.millrace.log.PartitionLog;
import io.millrace.model.ErrorCode;
import io.millrace.model.OffsetResult;
import io.millrace.model.image.TopicSplits;
import org.jspecify.annotations.Nullable;

/**
 * A partition's part in the splits of its topic. From the start of a split, it refuses batches that
 * were placed by the old partition count. So all such batches lie before its boundary.
 *
 * <p>Threading: the partition's owner thread.
 */
public final class SplitFence {
  private final Partition partition;
  private TopicSplits splits = TopicSplits.NONE;

  /**
   * The log's end at the first question to this leader. Writers without a count move the real end
   * on.
   */
  private TopicSplits.@Nullable Boundary candidate;

  SplitFence(Partition partition) {
    this.partition = partition;
  }

  /** Applies an image, before the partition takes its role from it. */
  public void follow(TopicSplits next) {
    if (!next.equals(splits)) {
      splits = next;
      candidate = null;
    }
  }

  /**
   * The check of a batch that is no duplicate. During a split, a former leader may still hold an
   * earlier attempt of it. So only a refusal after the split lets the writer move its records.
   */
  PartitionLog.Precondition checkOf(int partitionCount) {
    TopicSplits.Split split = splits.outdating(partitionCount).orElse(null);
    if (split == null) {
      return PartitionLog.Precondition.NONE;
    }
    ErrorCode error =
        split.isFinished() ? ErrorCode.STALE_PARTITION_COUNT : ErrorCode.SPLIT_IN_PROGRESS;
    return batch -> new AppendOutcome.Refused(error, error.sentence());
  }

  /**
   * The boundary for the unfinished split of so many partitions, once no later leader can have
   * other records before it.
   */
  public OffsetResult boundary(int parents) {
    LeaderRole leading = partition.leading();
    if (leading == null || !partition.hasLease() || splits.outdating(parents).isEmpty()) {
      return OffsetResult.failed(ErrorCode.NOT_LEADER_OR_FOLLOWER, PartitionReader.NOT_LEADING);
    }
    TopicSplits.Boundary end = candidate;
    if (end == null || end.leaderEpoch() != partition.leaderEpoch()) {
      end =
          new TopicSplits.Boundary(
              partition.id().partition(), partition.log().endOffset(), partition.leaderEpoch());
      candidate = end;
    }
    return leading.replica().confirmedEndOffset() < end.offset()
        ? OffsetResult.failed(ErrorCode.OFFSET_NOT_AVAILABLE, "the boundary is not committed yet")
        : new OffsetResult(
            ErrorCode.NONE,
            "",
            end.offset(),
            -1,
            end.leaderEpoch(),
            partition.logStartOffset(),
            partition.highWatermark());
  }
}
