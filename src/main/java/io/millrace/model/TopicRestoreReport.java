package io.millrace.model;

import java.util.List;

/**
 * The outcome of the restore of a topic.
 *
 * @param source the trash or the store
 * @param backupMs the time at which the backup was written; -1 for the trash
 * @param groups the groups and queues that got their positions; 0 for the trash
 * @param partitions those that came from the trash; empty for the store
 * @param warnings sentences on what is not as it was
 */
public record TopicRestoreReport(
    RestoreSource source,
    long backupMs,
    int groups,
    List<Partition> partitions,
    List<String> warnings) {
  /**
   * The offsets of a partition that are back.
   *
   * @param nodeId the node that had kept them
   * @param endOffset exclusive
   */
  public record Partition(int partition, int nodeId, long startOffset, long endOffset) {}

  public TopicRestoreReport {
    partitions = List.copyOf(partitions);
    warnings = List.copyOf(warnings);
  }

  /** The report of a restore from the object store. */
  public static TopicRestoreReport ofStore(RestoreReport report) {
    return new TopicRestoreReport(
        RestoreSource.STORE, report.backupMs(), report.groups(), List.of(), report.warnings());
  }
}
