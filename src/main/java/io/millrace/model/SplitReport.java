package io.millrace.model;

import java.util.List;

/**
 * The result of a topic's split, or its plan.
 *
 * @param finished whether the new partitions exist; false only after a dry run
 * @param newLeaders the leader of each new partition, or the planned one; -1 for none
 * @param unorderedClients the clients that were seen, and for which the split needs force, each
 *     with what will happen to it
 * @param notChecked the {@link #unseen} kinds of clients, and the {@link #warnings}
 */
public record SplitReport(
    boolean finished,
    List<Integer> newLeaders,
    List<String> unorderedClients,
    List<String> notChecked) {
  /** The beginning of the entries of {@link #notChecked} that are warnings. */
  public static final String WARNING = "warning: ";

  public SplitReport {
    newLeaders = List.copyOf(newLeaders);
    unorderedClients = List.copyOf(unorderedClients);
    notChecked = List.copyOf(notChecked);
  }

  /** The clients that were seen and may be affected, but for which the split needs no force. */
  public List<String> warnings() {
    return notChecked.stream()
        .filter(each -> each.startsWith(WARNING))
        .map(each -> each.substring(WARNING.length()))
        .toList();
  }

  /** The kinds of clients that could not be seen. */
  public List<String> unseen() {
    return notChecked.stream().filter(each -> !each.startsWith(WARNING)).toList();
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
