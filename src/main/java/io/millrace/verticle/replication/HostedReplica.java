package io.millrace.verticle.replication;

import io.millrace.log.LogTask;
import io.millrace.partition.FollowerAction;
import io.millrace.partition.Partition;

/**
 * A follower's replica, with the disk work that its shard does for it.
 *
 * <p>Threading: called on the shard's thread, and calls back there.
 */
public interface HostedReplica {
  Partition partition();

  /** Whether the log start offset is on disk. */
  boolean isStartStored();

  /** Whether storing the log start offset has failed, so that {@link #delete} must be repeated. */
  boolean hasStartFailed();

  /** Schedules the fsync that an append or a request has made necessary. */
  void scheduleFlush();

  /** Truncates the log's files; calls back later, exactly once, also after a failure. */
  void truncate(FollowerAction.Truncate truncate, Runnable whenDone);

  /** Runs a deletion of old segments, and stores the new log start offset. */
  void delete(LogTask<?> task);

  /** Stores that the replica has all committed records again. */
  void storeRepaired();
}
