package io.millrace.cluster;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.ClusterSettings;
import io.millrace.model.control.NodeIdentity;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The decision whether a node founds a cluster, joins one or resumes in its own. Two nodes that
 * both founded one would each take writes as if the other did not exist. So a node with an empty
 * data directory founds a cluster only if it is told to, or if every seed says that it knows of no
 * cluster and this node is the lowest of them. A seed that cannot be asked may know of one.
 */
public sealed interface JoinDecision {
  /** This node's directory belongs to this cluster already. */
  record Resume(String clusterId) implements JoinDecision {}

  /**
   * Joins this cluster.
   *
   * @param via the reply of a member, which can be asked further
   */
  record Join(String clusterId, NodeIdentity via) implements JoinDecision {}

  /** Begins a new cluster with this node alone. */
  record Found() implements JoinDecision {}

  /**
   * Asks again later.
   *
   * @param reason for people
   */
  record Wait(String reason) implements JoinDecision {}

  /** This decision for a node that rejoins, which never founds a cluster. */
  default JoinDecision toRejoin() {
    return this instanceof Join
        ? this
        : new Wait("this node is rejoining, and no seed of a working cluster is responding");
  }

  /**
   * Decides from the replies of the seeds.
   *
   * @param ownCluster the cluster id in this node's data directory; empty if the directory is empty
   * @param bootstrap whether this node is told to found a cluster
   * @param self this node's address for discovery
   * @param seeds the configured seeds, with or without this node
   * @param answers the replies by seed; a seed without one could not be asked
   * @throws StreamException CLUSTER_ID_MISMATCH if clusters differ, with both ids and advice
   */
  static JoinDecision decide(
      Optional<String> ownCluster,
      boolean bootstrap,
      HostPort self,
      Collection<HostPort> seeds,
      Map<HostPort, NodeIdentity> answers) {
    Set<String> clusters =
        answers.values().stream()
            .flatMap(answer -> answer.clusterId().stream())
            .collect(Collectors.toCollection(TreeSet::new));
    ownCluster.ifPresent(clusters::add);
    if (clusters.size() > 1) {
      throw mismatch(ownCluster, clusters, answers);
    }
    if (ownCluster.isPresent()) {
      return new Resume(ownCluster.get());
    }
    Optional<NodeIdentity> member =
        answers.values().stream()
            .filter(answer -> answer.clusterId().isPresent() && !answer.founder().isEmpty())
            .findFirst();
    if (member.isPresent()) {
      return new Join(clusters.iterator().next(), member.get());
    }
    if (!clusters.isEmpty()) {
      return new Wait("the seeds that belong to a cluster are still starting");
    }
    return bootstrap ? new Found() : foundOrWait(self, seeds, answers);
  }

  private static JoinDecision foundOrWait(
      HostPort self, Collection<HostPort> seeds, Map<HostPort, NodeIdentity> answers) {
    List<HostPort> silent = new ArrayList<>();
    for (HostPort seed : seeds) {
      if (!seed.equals(self) && !answers.containsKey(seed)) {
        silent.add(seed);
      }
    }
    if (!silent.isEmpty()) {
      return new Wait(
          String.format(
              "no answer from %s, which may belong to a cluster; start it, remove it from %s, or"
                  + " create a new cluster here with --bootstrap",
              texts(silent), ClusterSettings.CLUSTER_SEEDS));
    }
    HostPort lowest =
        seeds.stream()
            .min(Comparator.comparing(HostPort::host).thenComparingInt(HostPort::port))
            .orElse(self);
    if (lowest.equals(self)) {
      return new Found();
    }
    return new Wait(
        "no seed belongs to a cluster yet; "
            + lowest
            + " is the first seed and will create one, or you can create one here with"
            + " --bootstrap");
  }

  private static String texts(List<HostPort> addresses) {
    return addresses.stream().map(HostPort::toString).collect(Collectors.joining(", "));
  }

  private static StreamException mismatch(
      Optional<String> own, Set<String> clusters, Map<HostPort, NodeIdentity> answers) {
    String found =
        answers.entrySet().stream()
            .filter(entry -> entry.getValue().clusterId().isPresent())
            .map(
                entry ->
                    entry.getKey()
                        + " belongs to cluster "
                        + entry.getValue().clusterId().orElseThrow())
            .sorted()
            .collect(Collectors.joining(", "));
    return new StreamException(
        ErrorCode.CLUSTER_ID_MISMATCH,
        own.map(id -> "this data directory belongs to cluster " + id + ", but ")
                .orElse("the seeds belong to " + clusters.size() + " clusters: ")
            + found
            + "; name the seeds of the right cluster in "
            + ClusterSettings.CLUSTER_SEEDS
            + own.map(
                    id ->
                        ", or run 'millrace node rejoin' on each node that should join the other"
                            + " cluster")
                .orElse(""));
  }
}
