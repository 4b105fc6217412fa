package io.millrace.verticle.replication;

import io.millrace.bus.TypedBus;
import io.millrace.model.NodeId;
import io.millrace.model.TimeSource;
import io.millrace.model.config.SettingValues;
import io.millrace.model.limit.ByteRateLimit;
import java.util.function.LongSupplier;

/**
 * The dependencies of a shard's {@link ReplicaFetcher}.
 *
 * @param shard the shard's number, from 0
 * @param settings the broker's
 * @param brokerEpoch this node's present broker epoch, -1 before its registration
 * @param windows shared by the shards of this node
 * @param moveThrottle shared by the shards of this node
 */
public record FetcherEnvironment(
    int shard,
    NodeId self,
    TypedBus bus,
    SettingValues settings,
    TimeSource time,
    LongSupplier brokerEpoch,
    FetchWindows windows,
    ByteRateLimit moveThrottle) {}
