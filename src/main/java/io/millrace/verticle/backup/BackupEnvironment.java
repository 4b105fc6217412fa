package io.millrace.verticle.backup;

import io.millrace.bus.client.GroupClient;
import io.millrace.bus.client.MetadataClient;
import io.millrace.bus.client.PartitionClient;
import io.millrace.model.NodeId;
import io.millrace.model.TimeSource;
import io.millrace.model.config.SettingValues;
import io.millrace.tier.ObjectStore;

/**
 * The parts of the node that backups use. The clients are of the verticle's context, and reach all
 * nodes.
 *
 * @param settings the broker's
 * @param maxSchemaBytes the budget for state, which limits the keys and batches of {@code _schemas}
 */
public record BackupEnvironment(
    NodeId self,
    SettingValues settings,
    MetadataClient metadata,
    PartitionClient partitions,
    GroupClient groups,
    ObjectStore store,
    long maxSchemaBytes,
    BackupThreads threads,
    TimeSource time) {}
