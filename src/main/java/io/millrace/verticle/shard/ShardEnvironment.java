package io.millrace.verticle.shard;

import io.millrace.bus.TypedBus;
import io.millrace.bus.client.TransactionClient;
import io.millrace.link.Mirrors;
import io.millrace.log.compaction.NodeCompaction;
import io.millrace.log.keys.NodeKeyIndexes;
import io.millrace.model.Metrics;
import io.millrace.model.NodeId;
import io.millrace.model.TimeSource;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.UnservedPartitions;
import io.millrace.partition.PartitionLogs;
import io.millrace.verticle.replication.FetcherEnvironment;
import java.util.function.Supplier;

/**
 * The dependencies of a log shard.
 *
 * @param shard the shard's number, from 0
 * @param shards the number of shards on this node
 * @param settings the broker's
 * @param topicMeters shared by the shards of this node
 * @param compaction shared by the shards of this node
 * @param keyIndexes shared by the shards of this node
 * @param replication the connection to the cluster, or {@link ReplicationEnvironment#ALONE}
 * @param transactions the client for transaction coordinators of the event loop that asks for it
 * @param check what clients' batches must pass before they go to a log
 * @param unserved the registry of unserved partitions, shared by the shards of this node
 * @param mirrors shared by the shards of this node
 * @param limits shared by the shards of this node
 */
public record ShardEnvironment(
    int shard,
    int shards,
    NodeId self,
    TypedBus bus,
    PartitionLogs logs,
    SettingValues settings,
    TimeSource time,
    Metrics metrics,
    TopicMeters topicMeters,
    NodeCompaction compaction,
    NodeKeyIndexes keyIndexes,
    ReplicationEnvironment replication,
    Supplier<TransactionClient> transactions,
    BatchCheck check,
    UnservedPartitions unserved,
    Mirrors mirrors,
    ShareEnvironment shares,
    TierEnvironment tiers,
    NodeLimits limits) {
  boolean isAlone() {
    return replication.equals(ReplicationEnvironment.ALONE);
  }

  FetcherEnvironment ofFetcher() {
    return new FetcherEnvironment(
        shard,
        self,
        bus,
        settings,
        time,
        replication.brokerEpoch(),
        limits.fetchWindows(),
        limits.moveThrottle());
  }
}
