package io.millrace.partition;

import io.millrace.log.KeyHistoryFolder;
import io.millrace.log.LogTask;
import io.millrace.log.PartitionLog;
import io.millrace.log.TransientDiskException;
import io.millrace.log.WriteAheadLog;
import io.millrace.model.EpochEnd;
import io.millrace.model.PartitionId;
import io.millrace.model.Removal.Cut;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.status.RecordLoss;
import io.millrace.record.Erasure;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The store of this node's partition logs: opens, deletes and checkpoints them. Its tasks block and
 * run on a pool, several at a time but one at a time for each partition; an exception takes that
 * partition offline.
 */
public interface PartitionLogs {
  /**
   * Opens a partition's log, recovering it if needed, or creates it. The log of a replica that is
   * out of sync begins empty if it has lost files and another node leads, or if it is being added;
   * its former files are kept until {@link #endRepair}.
   *
   * @param image assigns the partition to this node
   * @return a task that fails with {@link io.millrace.log.LostRecordsException} if files are lost
   *     otherwise, and with {@link NameInUseException} until an older topic of this name is given
   *     up by {@link #remove}
   */
  LogTask<OpenedLog> open(
      PartitionId id, TopicPartition name, SettingValues topicSettings, ClusterImage image);

  /**
   * Gives up partitions whose logs are closed. Their files go to the trash if the image proves that
   * they are not needed, and set aside if it only does not assign them to this node.
   */
  LogTask<?> remove(Collection<PartitionId> ids, ClusterImage image);

  /**
   * The end of a closed log that its leader must confirm before {@link #remove}; empty if it has no
   * records, or is set aside anyway. Blocks.
   */
  default Optional<EpochEnd> endToConfirm(PartitionId id) {
    return Optional.empty();
  }

  /** Notes that no leader has confirmed that end, so {@link #remove} sets the files aside. */
  default void onUnconfirmed(PartitionId id) {}

  /**
   * The partitions of all shards whose files a shortage has kept in place, at {@link #remove} or at
   * the start. Does not block.
   */
  default Set<PartitionId> awaitingSpace() {
    return Set.of();
  }

  /**
   * The records that a replica had and has lost, also while it fetches them again, until {@link
   * #endRepair}. Does not block.
   */
  default Optional<RecordLoss> loss(PartitionId id) {
    return Optional.empty();
  }

  /**
   * Makes a closed log whole without the records that it has lost or that are damaged. It then ends
   * where it did before the loss, and all records that are left keep their offsets.
   *
   * @param leaderEpoch the epoch in which this replica is going to lead
   */
  LogTask<?> acceptLoss(PartitionId id, TopicPartition name, int leaderEpoch);

  /**
   * Sets the files of a closed log aside, so that it is opened empty and copied from its leader.
   */
  LogTask<?> copyAnew(PartitionId id, TopicPartition name, PartitionImage partition, String why);

  /** The partitions whose former files wait for {@link #endRepair}. Does not block. */
  default Set<PartitionId> inRepair() {
    return Set.of();
  }

  /**
   * Called on the log's owner thread when a repaired replica is in sync again, or its leader was
   * elected uncleanly. The former files go to the trash if the log has all their records, and are
   * else set aside for an operator.
   *
   * @param neededFromOffset the partition's start offset, which is below the log's if only the
   *     object store is meant to have the records between them
   */
  default LogTask<?> endRepair(PartitionId id, boolean isLeaderUnclean, long neededFromOffset) {
    return () -> id;
  }

  /**
   * Wraps the truncation of an open log, so that it is checkpointed: otherwise records appended
   * after it would look damaged after a power loss. To be called before another checkpoint can see
   * the log's new end.
   *
   * @param highWatermark as it was before the truncation
   * @param after the progress of the truncated log
   */
  default LogTask<?> truncating(
      PartitionId id, Cut cut, long highWatermark, Progress after, LogTask<?> truncation) {
    LogTask<?> checkpoint = checkpoint(Map.of(id, after));
    return () -> {
      checkpoint.run();
      return truncation.run();
    };
  }

  /** Notes that such a truncation met a shortage, so the next opening recovers. Does not block. */
  default void onCutInterrupted(PartitionId id, Cut cut, TransientDiskException cause) {}

  /**
   * Wraps a task that deletes a log's oldest segments, so that its new first offset is checkpointed
   * before. A segment that is missing at a start is then known to be lost.
   */
  default LogTask<?> deletingBefore(PartitionId id, long firstOffset, LogTask<?> deletion) {
    return deletion;
  }

  /** Notes that an open log starts earlier than before; the task stores that. */
  default LogTask<?> lowerStart(PartitionId id, long startOffset) {
    return () -> id;
  }

  /** Stores the progress of these partitions durably; that of the others stays unchanged. */
  LogTask<?> checkpoint(Map<PartitionId, Progress> changed);

  /**
   * Stores durably whether a replica has lost committed records and is fetching them again. If the
   * process dies meanwhile, the node registers as in sync nowhere at its next start.
   */
  LogTask<?> lacksCommitted(PartitionId id, boolean isSo);

  /**
   * Sets or removes the mark that a replica has synced all that it has confirmed, and returns
   * whether that is a change. The next {@link #checkpoint} stores it. Does not block.
   */
  default boolean noteSynced(PartitionId id, boolean isSo) {
    return false;
  }

  /** Returns true until the removal of that mark is stored. Does not block. */
  default boolean mayBeMarkedSynced(PartitionId id) {
    return false;
  }

  /**
   * Notes that a closing log has no acknowledged record above its high watermark. Does not block.
   */
  default void noteUnacknowledgedTail(PartitionId id) {}

  /** Returns true if {@code stray/} has unconfirmed records of the partition. Does not block. */
  default boolean hasUnconfirmed(PartitionId id) {
    return false;
  }

  /** The next step in moving those of them to the trash that have expired, if there is one. */
  default Optional<LogTask<?>> expireUnconfirmed(PartitionId id, RetainedRange retained) {
    return Optional.empty();
  }

  /** The folder of the node's key history indexes; empty if the logs are not on a disk. */
  default Optional<KeyHistoryFolder> keyHistory() {
    return Optional.empty();
  }

  /** The progress of the node's erasures; empty if the logs are not on a disk. */
  default Optional<NodeErasures> erasures() {
    return Optional.empty();
  }

  /**
   * Durably removes erased records from the partition's trash and from the write-ahead log.
   *
   * @param durableNanos a monotonic time at which the markers were durable
   */
  default LogTask<?> eraseCopies(PartitionId id, List<Erasure> erasures, long durableNanos) {
    return () -> id;
  }

  /** The node's write-ahead log; empty if it uses none. */
  default Optional<WriteAheadLog> writeAheadLog() {
    return Optional.empty();
  }

  /** Notes the present image of an open log's topic, for the trash. Does not block. */
  default void onTopic(PartitionId id, TopicImage topic) {}

  /** Notes the present size of an open log, for the limits of the trash. Does not block. */
  default void onSize(PartitionId id, long sizeBytes) {}

  /** Whether at most a tenth of the disk is free. */
  default boolean isNearlyFull() {
    return false;
  }

  /** The task that applies the limits of the node's trash, if needed; one shard runs it. */
  default Optional<LogTask<Boolean>> maintainTrash() {
    return Optional.empty();
  }

  /**
   * An open log with its checkpointed high watermark.
   *
   * @param highWatermark as last checkpointed; not above the log's end
   */
  record OpenedLog(PartitionLog log, long highWatermark, UncomparedTail tail) {
    /** A log with nothing to compare. */
    public OpenedLog(PartitionLog log, long highWatermark) {
      this(log, highWatermark, new UncomparedTail());
    }
  }

  /**
   * The progress of a partition: the offsets that a checkpoint stores.
   *
   * @param durableEndOffset all records below it are on stable storage, with their epochs
   */
  record Progress(long durableEndOffset, long highWatermark, long logStartOffset) {}
}
