package io.millrace.bus.client;

import io.millrace.model.image.ClusterImage;

/**
 * The bus clients of one event loop. The local ones reach only the partitions and coordinators of
 * this node, for a protocol whose clients find the other nodes themselves; the rest reach all
 * nodes.
 *
 * <p>Threading: called and completing on that loop.
 */
public record NodeClients(
    MetadataClient metadata,
    PartitionClient partitions,
    GroupClient groups,
    TransactionClient transactions,
    ShareClient shares,
    KeyClient keys,
    NodeReportClient reports,
    ShareStateClient shareStates,
    SchemaClient schemas,
    PartitionClient localPartitions,
    GroupClient localGroups,
    TransactionClient localTransactions,
    ShareClient localShares) {
  /** The newest image that this node knows; safe from any thread. */
  public ClusterImage image() {
    return metadata.image();
  }
}
