package io.millrace.partition;

import io.millrace.log.LogTask;
import io.millrace.log.PartitionLog;
import io.millrace.model.Removal.Trim;
import io.millrace.record.ReadResult;
import java.util.Optional;

/**
 * The deletion of a partition's oldest records, on request and by retention.
 *
 * <p>Threading: the partition's owner thread.
 */
record PartitionRetention(Partition partition) {
  /**
   * Raises the log start offset, at most to the last stable offset, for which -1 stands: no replica
   * may lose the beginning of an open transaction.
   */
  RecordDeletion deleteRecords(long beforeOffset) {
    Optional<ReadResult> refused = partition.reader().refuse(-1, false);
    if (refused.isPresent()) {
      return new RecordDeletion.Refused(refused.get().error(), refused.get().reason());
    }
    long stable = partition.lastStableOffset();
    long end = partition.highWatermark();
    long target = beforeOffset == -1 ? stable : beforeOffset;
    Optional<RecordDeletion.Refused> wrong =
        partition
            .mirror()
            .refuseDeletion()
            .or(
                () ->
                    RecordDeletion.refusal(
                        partition.name().topic(), partition.settings(), target, stable, end));
    if (wrong.isPresent()) {
      return wrong.get();
    } else if (partition.tier().needsCommitToStartAt(target)) {
      return new RecordDeletion.ByPointer(target);
    }
    PartitionLog log = partition.log();
    long start = Math.max(target, Math.min(stable, partition.logStartOffset()));
    LogTask<?> task = log.deleteRecordsBefore(start, Trim.DELETE_RECORDS);
    LeaderRole leading = partition.leading();
    if (leading != null) {
      leading.starts().require(log.startOffset());
    }
    partition.changed();
    partition.consumerFetches().fireAll();
    return new RecordDeletion.Raised(start, task);
  }

  /**
   * Deletes old segments below the last stable offset that need no upload; the task removes the
   * files. If that needs an fsync first, one becomes due now.
   *
   * @param neededOffset the first offset that a queue may need
   */
  LogTask<?> enforce(long nowMs, long neededOffset) {
    PartitionLog log = partition.log();
    PartitionTier tier = partition.tier();
    long end = Math.min(partition.lastStableOffset(), MessageIds.firstRetainedOffset(partition));
    LogTask<?> task = log.enforceRetention(nowMs, Math.min(end, tier.uploadedEnd()), neededOffset);
    partition.consumerFetches().onLogStart(partition.logStartOffset());
    partition.changed();
    if (log.retentionAwaitsFlush()) {
      partition.requestFlush();
    }
    return task;
  }
}
