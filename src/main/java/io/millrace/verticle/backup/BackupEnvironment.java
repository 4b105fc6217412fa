package io.millrace.verticle.backup;

import io.millrace.bus.client.NodeClients;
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
    NodeClients clients,
    ObjectStore store,
    long maxSchemaBytes,
    BackupThreads threads,
    TimeSource time) {}
