package io.millrace.cli.cluster;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.client.ClusterDetails;
import io.millrace.client.ClusterDetails.NodeDetails;
import io.millrace.client.ClusterProblems.ProblemDetails;
import io.millrace.model.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The health of a cluster's nodes and partitions. Groups, clients and transactions do not count.
 */
record ClusterHealth(
    ClusterDetails cluster,
    List<ProblemDetails> problems,
    Optional<Long> backupMs,
    int upgradeVersion) {
  private static final String NO_CONTROLLER = "no-controller:";
  private static final String EXPIRING = "certificate-expiring:";

  ClusterHealth(ClusterDetails cluster, List<ProblemDetails> problems) {
    this(cluster, problems, Optional.empty(), Feature.latestVersion());
  }

  /**
   * Asks a broker.
   *
   * @param withProblems whether the nodes examine themselves even if there is a controller
   */
  static ClusterHealth ask(ClientOptions client, boolean withProblems) throws InterruptedException {
    try (AdminSession session = new AdminSession(client)) {
      ClusterDetails cluster = AdminSession.await(session.admin().describeCluster());
      return new ClusterHealth(
          cluster,
          withProblems || cluster.controller() < 0
              ? AdminSession.await(session.admin().problems("")).problems()
              : List.of(),
          Optional.of(AdminSession.await(session.admin().cluster().lastBackupMs()))
              .filter(ms -> ms >= 0),
          AdminSession.await(session.admin().cluster().upgradeVersion()));
    }
  }

  /** The line that comes first if the node that answered has no lease. */
  Optional<String> warning() {
    return problems.stream()
        .filter(problem -> problem.id().startsWith(NO_CONTROLLER))
        .findFirst()
        .map(problem -> problem.text() + " Other information may be stale or missing.");
  }

  /** The certificates that expire soon, as sentences. They must not stall a rolling restart. */
  List<String> expiring() {
    return problems.stream()
        .filter(problem -> problem.id().startsWith(EXPIRING))
        .map(ProblemDetails::text)
        .toList();
  }

  /** The reasons why not all is well, as sentences; empty if it is. */
  List<String> faults() {
    List<String> faults = new ArrayList<>();
    if (cluster.controller() < 0 && warning().isEmpty()) {
      faults.add("No controller is known.");
    }
    for (NodeDetails node : cluster.nodes()) {
      boolean isDrained =
          node.draining() && node.replicas() == 0 && !cluster.voters().contains(node.nodeId());
      if (node.fenced() && !isDrained) {
        faults.add("Node " + node.nodeId() + " is down.");
      }
    }
    if (!cluster.learners().isEmpty() && !isPair(cluster)) {
      faults.add("These nodes are not voters yet: " + cluster.learners() + ".");
    }
    if (cluster.offlinePartitions() > 0) {
      faults.add("Partitions without a leader: " + cluster.offlinePartitions() + ".");
    }
    if (cluster.underReplicatedPartitions() > 0) {
      faults.add("Under-replicated partitions: " + cluster.underReplicatedPartitions() + ".");
    }
    problems.stream()
        .filter(problem -> problem.level().equals("warn"))
        .filter(problem -> !problem.subject().matches("(?s)(group|client) .*"))
        .filter(problem -> !problem.id().startsWith("open-transaction:"))
        .filter(problem -> !problem.id().startsWith(EXPIRING))
        .forEach(problem -> faults.add(problem.text()));
    return faults;
  }

  /** Whether two nodes stay and one of them is the only voter; the other is a learner for good. */
  static boolean isPair(ClusterDetails cluster) {
    List<Integer> staying =
        cluster.nodes().stream().filter(node -> !node.draining()).map(NodeDetails::nodeId).toList();
    return staying.size() == 2
        && cluster.voters().size() == 1
        && staying.containsAll(cluster.voters());
  }
}
