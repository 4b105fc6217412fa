package io.millrace.verticle.shard;

import io.millrace.bus.request.ShardRequest;
import io.millrace.log.LogTask;
import io.millrace.model.ErrorCode;
import io.millrace.partition.Partition;
import io.millrace.partition.PartitionLogs;
import io.millrace.partition.RecordDeletion;
import java.util.Map;

/**
 * The handler of requests to raise log start offsets. It answers once the new start is
 * checkpointed; otherwise deleted records could reappear after a crash. For the same reason it then
 * waits for the in-sync followers.
 */
final class DeletionHandler {
  private final ShardPartitions partitions;
  private final PartitionLogs logs;
  private final FlushScheduler flushes;
  private final PendingDeletions pending;

  DeletionHandler(
      ShardPartitions partitions,
      PartitionLogs logs,
      FlushScheduler flushes,
      PendingDeletions pending) {
    this.flushes = flushes;
    this.partitions = partitions;
    this.logs = logs;
    this.pending = pending;
  }

  void handle(ShardRequest.DeleteRecords request) {
    HostedPartition hosted = partitions.get(request.partition()).orElse(null);
    if (hosted == null) {
      MissingPartitionError error = MissingPartitionError.of(partitions, request.partition());
      pending.answer(request, error.error(), error.reason(), -1);
      return;
    }
    hosted.maintain(
        () -> begin(hosted, request.beforeOffset()),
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

  private void finish(
      HostedPartition hosted, ShardRequest.DeleteRecords request, RecordDeletion deletion) {
    if (deletion instanceof RecordDeletion.Refused refused) {
      pending.answer(request, refused.error(), refused.reason(), -1);
      return;
    }
    long logStartOffset = ((RecordDeletion.Raised) deletion).logStartOffset();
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
