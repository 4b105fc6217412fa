package io.millrace.model;

import java.util.List;

/**
 * The result of a topic's split, or its plan.
 *
 * @param finished whether the new partitions exist; false only after a dry run
 * @param newLeaders the leader of each new partition, or the planned one; -1 for none
 * @param unorderedClients the clients that were seen, and for which a key's order is not kept
 * @param notChecked the kinds of such clients that could not be seen
 */
public record SplitReport(
    boolean finished,
    List<Integer> newLeaders,
    List<String> unorderedClients,
    List<String> notChecked) {
  public SplitReport {
    newLeaders = List.copyOf(newLeaders);
    unorderedClients = List.copyOf(unorderedClients);
    notChecked = List.copyOf(notChecked);
  }

  /** The partition count before the split. */
  public int fromPartitions() {
    return newLeaders.size();
  }

  /** The partition count after the split. */
  public int partitions() {
    return 2 * fromPartitions();
  }
}
