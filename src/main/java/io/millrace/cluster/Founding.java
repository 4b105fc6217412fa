package io.millrace.cluster;

import io.millrace.model.config.ClusterSettings;
import io.millrace.model.config.SettingValues;
import java.util.List;

/**
 * The conditions under which a node with an empty data directory founds a cluster. The node may
 * replace a lost one. If no other seed can tell it so, it first gives the running nodes time to
 * find it: they keep trying the seeds and the addresses of absent nodes.
 *
 * @param bootstrap whether the node is told not to wait for seeds that are down
 * @param isOrdered whether that order is for this start, and is no standing setting
 * @param listenMs how long the node gives others to find it
 */
public record Founding(boolean bootstrap, boolean isOrdered, long listenMs) {

  /**
   * The conditions for a node with these settings.
   *
   * @param isStanding whether {@code cluster.bootstrap} is from a file or the environment
   */
  public static Founding of(SettingValues settings, boolean isStanding) {
    boolean bootstrap = settings.get(ClusterSettings.CLUSTER_BOOTSTRAP);
    boolean isOrdered = bootstrap && !isStanding;
    boolean isUnconfirmed = bootstrap || settings.get(ClusterSettings.CLUSTER_SEEDS).size() == 1;
    return new Founding(
        bootstrap,
        isOrdered,
        isUnconfirmed && !isOrdered ? settings.get(ClusterSettings.CLUSTER_FOUND_WAIT_MS) : 0);
  }

  /**
   * Decides for a node to which no other has named a cluster.
   *
   * @param isAddressed whether a cluster sends requests to this node's address
   * @param mute the seeds that run, but have not answered
   */
  JoinDecision decide(long listenedMs, boolean isAddressed, List<HostPort> mute) {
    if (!mute.isEmpty()) {
      return new JoinDecision.Wait(
          ("the seeds %s are running, but have not answered; to create a cluster without them,"
                  + " remove them from %s")
              .formatted(mute, ClusterSettings.CLUSTER_SEEDS));
    }
    if (isAddressed && !isOrdered) {
      return new JoinDecision.Wait(
          "a running cluster expects a node at this address; add one of its nodes to %s, or found another cluster here with --bootstrap"
              .formatted(ClusterSettings.CLUSTER_SEEDS));
    }
    if (listenedMs < listenMs) {
      return new JoinDecision.Wait(
          ("waiting %s ms more for a running cluster to discover this node before creating a new"
                  + " one; --bootstrap creates it immediately")
              .formatted(listenMs - listenedMs));
    }
    return new JoinDecision.Found();
  }
}
