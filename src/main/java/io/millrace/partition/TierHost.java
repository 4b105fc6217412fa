package io.millrace.partition;

import io.millrace.log.LogTask;
import io.millrace.model.ErrorCode;
import io.millrace.model.image.TierPointer;
import io.millrace.tier.ShardTier;
import java.util.function.Consumer;

/**
 * The surroundings of one tiered partition.
 *
 * <p>Threading: called on the partition's owner thread, and calls back there, later.
 */
public interface TierHost {
  ShardTier shard();

  /** Whether the cluster may write to the object store. */
  boolean ownsStore();

  /** Whether a compaction of the log has begun and not ended. */
  boolean isCompacting();

  /**
   * Asks the controller for the next pointer.
   *
   * @param whenAnswered gets NONE once the partition has that pointer; after an error that is no
   *     refusal, the commit may count or not
   */
  void commit(int leaderEpoch, TierPointer next, Consumer<ErrorCode> whenAnswered);

  /** Carries a truncation out as for a follower. */
  void truncate(FollowerAction.Truncate truncation, Runnable whenDone);

  /** Runs the task that deletes the segments which the log has just given up. */
  void delete(LogTask<?> deletion);

  /** Called when the partition may need an fsync, or has taken a role without a new image. */
  void onChanged();
}
