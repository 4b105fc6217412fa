package io.millrace.bus.client;

import io.millrace.bus.request.FetchRequest;
import io.millrace.model.PartitionId;

/** The routes from partitions to the shards that serve them. */
interface ShardPorts {
  /** The number of this partition's port; partitions with the same port share a message. */
  int portOf(PartitionId partition);

  /** The number of the port for requests that any replica on this node may answer. */
  default int portOfReplica(PartitionId partition) {
    return portOf(partition);
  }

  default int portOfRead(FetchRequest.Entry entry) {
    return entry.fromFollower() ? portOfReplica(entry.partition()) : portOf(entry.partition());
  }

  ShardPort port(int number);

  /** The number of this node's shards, which have the first ports. */
  int localCount();

  /** A version that changes whenever partitions may have moved to another port. */
  long version();
}
