package io.millrace.verticle.replication;

import io.millrace.bus.request.ReplicaFetchReply;
import io.millrace.bus.request.ReplicaFetchRequest;
import io.millrace.log.Workers;
import io.millrace.model.PartitionId;
import io.millrace.partition.Partition;
import java.util.Optional;

/**
 * The partitions of a shard, from which it serves followers.
 *
 * <p>Threading: called on the shard's thread, and calls back there.
 */
public interface LeaderLogs {
  /** The partition, if it is open on this shard. */
  Optional<Partition> get(PartitionId id);

  /** The error for a fetch from a partition that is not open. */
  ReplicaFetchReply.Result missing(ReplicaFetchRequest.Entry entry);

  /** Whether {@link #readers} accepts another task. */
  boolean hasRoomToRead();

  /** The workers that read from disk. */
  Workers readers();
}
