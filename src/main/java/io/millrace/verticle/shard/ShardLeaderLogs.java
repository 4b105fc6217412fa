package io.millrace.verticle.shard;

import io.millrace.bus.request.ReplicaFetchReply;
import io.millrace.bus.request.ReplicaFetchRequest;
import io.millrace.log.Workers;
import io.millrace.model.PartitionId;
import io.millrace.partition.Partition;
import io.millrace.verticle.replication.LeaderLogs;
import java.util.Optional;

/** A shard's partitions and its read pool, as the handler of followers' fetches sees them. */
record ShardLeaderLogs(ShardPartitions partitions, Tasks tasks) implements LeaderLogs {
  @Override
  public Optional<Partition> get(PartitionId id) {
    return partitions.get(id).map(HostedPartition::partition);
  }

  @Override
  public ReplicaFetchReply.Result missing(ReplicaFetchRequest.Entry entry) {
    MissingPartitionError error = MissingPartitionError.of(partitions, entry.partition());
    return ReplicaFetchReply.Result.failed(
        entry.partition(), error.error(), error.reason(), entry.fetchOffset());
  }

  @Override
  public boolean hasRoomToRead() {
    return tasks.hasRoom(Tasks.Pool.READ);
  }

  @Override
  public Workers readers() {
    return tasks.on(Tasks.Pool.READ);
  }
}
