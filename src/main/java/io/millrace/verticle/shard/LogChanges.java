package io.millrace.verticle.shard;

import io.millrace.log.LogTask;
import io.millrace.log.TransientDiskException;
import io.millrace.model.PartitionId;
import io.millrace.model.Removal.Cut;
import io.millrace.partition.FollowerAction;
import io.millrace.partition.Partition;
import io.millrace.partition.PartitionLogs;
import io.millrace.verticle.replication.HostedReplica;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The truncations and deletions by which a log follows its leader, its source or the object store.
 *
 * <p>Threading: the shard's thread.
 */
final class LogChanges {
  private static final Logger LOGGER = LoggerFactory.getLogger(LogChanges.class);

  private final PartitionLogs logs;
  private final FlushScheduler flushes;
  private final ShardMaintenance upkeep;

  LogChanges(PartitionLogs logs, FlushScheduler flushes, ShardMaintenance upkeep) {
    this.logs = logs;
    this.flushes = flushes;
    this.upkeep = upkeep;
  }

  /** The partition as the fetcher sees it. */
  HostedReplica replicaOf(HostedPartition hosted) {
    return new HostedReplica() {
      @Override
      public Partition partition() {
        return hosted.partition();
      }

      @Override
      public boolean isStartStored() {
        return hosted.isStartStored();
      }

      @Override
      public boolean hasStartFailed() {
        return hosted.hasStartFailed();
      }

      @Override
      public void scheduleFlush() {
        flushes.touched(hosted);
      }

      @Override
      public void truncate(FollowerAction.Truncate truncate, Runnable whenDone) {
        LogChanges.this.truncate(hosted, truncate, whenDone);
      }

      @Override
      public void delete(LogTask<?> task) {
        LogChanges.this.delete(hosted, task);
      }

      @Override
      public void storeRepaired() {
        LogChanges.this.storeRepaired(hosted);
      }
    };
  }

  /** An earlier checkpoint must not overwrite the new recovery point, so it finishes first. */
  void truncate(HostedPartition hosted, FollowerAction.Truncate truncate, Runnable whenDone) {
    Partition partition = hosted.partition();
    LogTask<?> truncation = truncation(partition, truncate);
    if (truncate.cut() == Cut.LOST_BY_LEADER) {
      LOGGER.error(
          "the leader lacks committed records, keeping them in stray/: topic={} partition={} fromOffset={} highWatermark={}",
          partition.name().topic(),
          partition.name().partition(),
          partition.log().endOffset(),
          truncate.highWatermark());
    }
    LOGGER.info(
        "truncating log to match the leader: topic={} partition={} offset={}",
        partition.name().topic(),
        partition.name().partition(),
        partition.log().endOffset());
    upkeep.whenNotCheckpointing(
        () ->
            hosted.maintain(
                () -> HostedPartition.ignoringResult(truncation),
                done -> {
                  partition.replication().onTruncated();
                  flushes.touched(hosted);
                  whenDone.run();
                },
                failure -> {
                  if (failure instanceof TransientDiskException shortage) {
                    logs.onCutInterrupted(partition.id(), truncate.cut(), shortage);
                  }
                  partition.replication().onTruncationFailed(failure);
                  whenDone.run();
                }));
  }

  private LogTask<?> truncation(Partition partition, FollowerAction.Truncate truncate) {
    PartitionId id = partition.id();
    LogTask<?> truncation =
        logs.truncating(
            id, truncate.cut(), truncate.highWatermark(), partition.progress(), truncate.task());
    LogTask<?> lacks = truncate.lacksCommitted() ? logs.lacksCommitted(id, true) : () -> id;
    return () -> {
      lacks.run();
      return truncation.run();
    };
  }

  /**
   * Stores that the replica has all committed records again. If this fails, the node only starts
   * more cautiously than needed.
   */
  private void storeRepaired(HostedPartition hosted) {
    hosted.maintain(
        () -> HostedPartition.ignoringResult(logs.lacksCommitted(hosted.partition().id(), false)),
        done -> {},
        failure ->
            LOGGER.warn(
                "cannot store that the replica is repaired: topic={} partition={} cause={}",
                hosted.partition().name().topic(),
                hosted.partition().name().partition(),
                failure.getMessage()));
  }

  /** Deletes the segments that a log has given up, as the log that it copies has. */
  void delete(HostedPartition hosted, LogTask<?> task) {
    hosted.storeStart(
        logs,
        task,
        done -> {
          hosted.reportSize();
          flushes.onDeleted(hosted);
        },
        failure ->
            LOGGER.warn(
                "cannot delete old segments: topic={} partition={} cause={}",
                hosted.partition().name().topic(),
                hosted.partition().name().partition(),
                failure.getMessage()));
  }
}
