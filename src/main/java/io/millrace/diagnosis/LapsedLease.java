package io.millrace.diagnosis;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.NodeId;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The state of a node whose lease has ended. Its metadata may be old, so this comes before anything
 * else that it says.
 *
 * @param sinceMs when the lease ended, wall-clock time
 * @param voters as last known
 * @param answering the nodes that this one reaches
 */
public record LapsedLease(
    NodeId self, long sinceMs, Collection<NodeId> voters, Collection<NodeId> answering) {

  /**
   * The problem, which every client sees.
   *
   * @param namesNodes whether the client may know the cluster's nodes
   */
  public Problem problem(boolean namesNodes, long nowMs) {
    List<NodeId> silent =
        voters.stream().filter(voter -> !voter.equals(self) && !answering.contains(voter)).toList();
    boolean lacksMajority = !silent.isEmpty() && 2 * silent.size() >= voters.size();
    String since = time(nowMs);
    String text =
        lacksMajority
            ? "No controller since " + since
            : "No lease from a controller since " + since;
    if (namesNodes && !silent.isEmpty()) {
      text +=
          (silent.size() == 1 ? "; voter %s is unreachable" : "; voters %s are unreachable")
              .formatted(list(silent));
    }
    return new Problem(
        Kind.NO_CONTROLLER,
        List.of("node " + self),
        sinceMs,
        text + ".",
        (lacksMajority
                ? "This node cannot reach a majority of the voters: they are down, or the"
                    + " network is partitioned."
                : "A majority of the voters is reachable, but they have not elected a controller"
                    + " yet, or the controller has fenced this node.")
            + " Without a lease it serves no partitions, and its view of the cluster may be"
            + " stale.",
        namesNodes
            ? List.of(new Evidence("voters", list(voters)), new Evidence("silent", list(silent)))
            : List.of(),
        lacksMajority
            ? "Ask another node. If none has a controller, restart the unreachable voters with"
                + " their existing disks. Only if a majority has permanently lost its disks,"
                + " stop this node and run 'millrace cluster recover --data DIR', which first"
                + " reports the possible data loss. Do not delete anything."
            : "No action is needed if this resolves within seconds. Otherwise check this node's"
                + " log and the load on the voters' machines.",
        "millrace cluster status",
        List.of());
  }

  private String time(long nowMs) {
    String pattern =
        nowMs - sinceMs < TimeUnit.DAYS.toMillis(1) ? "HH:mm 'UTC'" : "yyyy-MM-dd HH:mm 'UTC'";
    return DateTimeFormatter.ofPattern(pattern, Locale.ROOT)
        .format(Instant.ofEpochMilli(sinceMs).atOffset(ZoneOffset.UTC));
  }

  /** {@code 1, 2 and 3}. */
  private static String list(Collection<NodeId> nodes) {
    return nodes.isEmpty()
        ? "none"
        : nodes.stream()
            .sorted(Comparator.comparingInt(NodeId::value))
            .map(NodeId::toString)
            .collect(Collectors.joining(", "))
            .replaceFirst(", (\\d+)$", " and $1");
  }
}
