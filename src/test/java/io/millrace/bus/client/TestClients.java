package io.millrace.bus.client;

/**
 * The {@link NodeClients} of tests: the local clients are the same, and those not given are null.
 */
public final class TestClients {
  private TestClients() {}

  public static NodeClients of(
      MetadataClient metadata, PartitionClient partitions, GroupClient groups) {
    return of(metadata, partitions, groups, null, null, null, null);
  }

  public static NodeClients of(
      MetadataClient metadata,
      PartitionClient partitions,
      GroupClient groups,
      TransactionClient transactions,
      ShareClient shares,
      KeyClient keys,
      NodeReportClient reports) {
    return new NodeClients(
        metadata,
        partitions,
        groups,
        transactions,
        shares,
        keys,
        reports,
        null,
        null,
        partitions,
        groups,
        transactions,
        shares);
  }
}
