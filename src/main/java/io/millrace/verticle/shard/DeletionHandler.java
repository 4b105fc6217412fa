package io.millrace.verticle.shard;

import io.millrace.bus.request.ShardRequest;
import io.millrace.log.LogTask;
import io.millrace.model.ErrorCode;
import io.millrace.model.TimeSource;
import io.millrace.partition.Partition;
import io.millrace.partition.PartitionLogs;
import io.millrace.partition.RecordDeletion;
import io.millrace.verticle.replication.PendingDeletions;
import java.util.Map;

/**
 * The handler of requests to raise log start offsets. It answers once the new start is
 * checkpointed; otherwise deleted records could reappear after a crash. For the same reason it then
 * waits for the in-sync followers. The start of a tiered partition is raised in its pointer first.
 */
final class DeletionHandler {
  private final ShardPartitions partitions;
  private final PartitionLogs logs;
  private final FlushScheduler flushes;
  private final PendingDeletions pending;
  private final TimeSource time;

  DeletionHandler(
      ShardPartitions partitions,
      PartitionLogs logs,
      FlushScheduler flushes,
      PendingDeletions pending,
      TimeSource time) {
    this.time = time;
    this.flushes = flushes;
    this.partitions = partitions;
    this.logs = logs;
    this.pending = pending;
  }

  void handle(ShardRequest.DeleteRecords request) {
    handle(request, request.beforeOffset());
  }

  private void handle(ShardRequest.DeleteRecords request, long beforeOffset) {
    HostedPartition hosted = partitions.get(request.partition()).orElse(null);
    if (hosted == null) {
      MissingPartitionError error = MissingPartitionError.of(partitions, request.partition());
      pending.answer(request, error.error(), error.reason(), -1);
      return;
    }
    hosted.maintain(
        () -> begin(hosted, beforeOffset),
        deletion -> finish(hosted, request, deletion),
        failure ->
            pending.answer(
                request,
                ErrorCode.STORAGE_ERROR,
                "cannot delete old segments; see the server's log",
                -1));
  }

  /** Starts the deletion on the shard's thread; the returned task runs on the pool. */
  private LogTask<RecordDeletion> begin(HostedPartition hosted, long beforeOffset) {
    RecordDeletion deletion = hosted.partition().deleteRecords(beforeOffset);
    if (!(deletion instanceof RecordDeletion.Raised raised)) {
      return () -> deletion;
    }
    LogTask<Boolean> task = hosted.deleting(logs, raised.task());
    return () -> {
      task.run();
      return deletion;
    };
  }

  private void onCommitted(ShardRequest.DeleteRecords request, long offset, ErrorCode error) {
    if (error == ErrorCode.FENCED_LEADER_EPOCH || error == ErrorCode.NOT_LEADER_OR_FOLLOWER) {
      pending.answer(
          request, ErrorCode.NOT_LEADER_OR_FOLLOWER, "the leader has changed meanwhile", -1);
    } else if (error != ErrorCode.NONE || time.monotonicNanos() - request.deadlineNanos() >= 0) {
      String reason = "the controller has not confirmed the new log start offset in time; retry";
      pending.answer(request, ErrorCode.REQUEST_TIMED_OUT, reason, -1);
    } else {
      handle(request, offset);
    }
  }

  private void finish(
      HostedPartition hosted, ShardRequest.DeleteRecords request, RecordDeletion deletion) {
    switch (deletion) {
      case RecordDeletion.Refused refused ->
          pending.answer(request, refused.error(), refused.reason(), -1);
      case RecordDeletion.ByPointer first -> {
        long offset = first.logStartOffset();
        hosted.partition().tier().commitStart(offset, error -> onCommitted(request, offset, error));
      }
      case RecordDeletion.Raised raised -> storeStart(hosted, request, raised.logStartOffset());
    }
  }

  private void storeStart(
      HostedPartition hosted, ShardRequest.DeleteRecords request, long logStartOffset) {
    Partition partition = hosted.partition();
    flushes.onDeleted(hosted);
    hosted.maintain(
        () ->
            HostedPartition.ignoringResult(
                logs.checkpoint(Map.of(partition.id(), partition.progress()))),
        done -> pending.add(request, logStartOffset),
        failure ->
            pending.answer(
                request,
                ErrorCode.STORAGE_ERROR,
                "cannot store the new log start offset; see the server's log",
                -1));
  }
}
