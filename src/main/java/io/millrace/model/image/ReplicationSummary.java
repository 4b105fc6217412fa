package io.millrace.model.image;

import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A summary of an image's partitions: how they are spread over nodes, and how many are offline or
 * under-replicated.
 *
 * @param offline partitions without a leader, or whose leader cannot serve them
 * @param underReplicated partitions with a replica that is missing or not in sync
 * @param byNode the share of each node that is registered or has a replica
 */
public record ReplicationSummary(int offline, int underReplicated, Map<NodeId, NodeShare> byNode) {

  /**
   * The partitions of one node.
   *
   * @param leads partitions that the node leads
   * @param replicas partitions that the node has a replica of
   * @param outOfSync those of its replicas that are not in sync
   */
  public record NodeShare(int leads, int replicas, int outOfSync) {
    static final NodeShare NONE = new NodeShare(0, 0, 0);

    private NodeShare plus(NodeShare other) {
      return new NodeShare(
          leads + other.leads, replicas + other.replicas, outOfSync + other.outOfSync);
    }
  }

  /** Counts all partitions of an image. */
  public static ReplicationSummary of(ClusterImage image) {
    return of(image, Set.of());
  }

  /**
   * Counts all partitions of an image.
   *
   * @param unserved partitions that have a leader which cannot serve them
   */
  public static ReplicationSummary of(ClusterImage image, Set<PartitionId> unserved) {
    int offline = 0;
    int underReplicated = 0;
    Map<NodeId, NodeShare> byNode = new TreeMap<>((a, b) -> Integer.compare(a.value(), b.value()));
    image.brokers().forEach(broker -> byNode.put(broker.id(), NodeShare.NONE));
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        boolean isServed =
            partition.leader().isPresent()
                && !unserved.contains(topic.partitionId(partition.partition()));
        offline += isServed ? 0 : 1;
        underReplicated += isUnderReplicated(topic, partition) ? 1 : 0;
        partition
            .replicas()
            .forEach(node -> byNode.merge(node, share(partition, node), NodeShare::plus));
      }
    }
    return new ReplicationSummary(offline, underReplicated, Map.copyOf(byNode));
  }

  /** Whether a replica is missing or not in sync. */
  public static boolean isUnderReplicated(TopicImage topic, PartitionImage partition) {
    return topic.missingReplicas(partition) > 0 || !lagging(topic, partition).isEmpty();
  }

  /**
   * The replicas that should be in sync and are not. One that is being added counts only while
   * fewer than the topic's factor are in sync.
   */
  public static List<NodeId> lagging(TopicImage topic, PartitionImage partition) {
    List<NodeId> lagging = new ArrayList<>(partition.replicas());
    lagging.removeAll(partition.inSyncReplicas());
    if (partition.inSyncReplicas().size() >= topic.replicationFactor()) {
      lagging.removeAll(partition.addingReplicas());
    }
    return lagging;
  }

  /**
   * Whether the node is in sync wherever it can be. A replica that is being added does not count:
   * nothing depends on it yet, and a move can take hours.
   */
  public static boolean isInSync(ClusterImage image, NodeId node) {
    return image.topics().stream()
        .flatMap(topic -> topic.partitions().stream())
        .filter(partition -> partition.replicas().contains(node))
        .filter(partition -> partition.leader().isPresent() || awaitsCopy(image, partition, node))
        .allMatch(
            partition ->
                partition.inSyncReplicas().contains(node)
                    || partition.addingReplicas().contains(node));
  }

  /** Whether the node lacks records of a partition that another node is about to lead. */
  private static boolean awaitsCopy(ClusterImage image, PartitionImage partition, NodeId node) {
    return !partition.mayLead(node)
        && image.brokers().stream()
            .anyMatch(other -> !other.fenced() && partition.mayLead(other.id()));
  }

  private static NodeShare share(PartitionImage partition, NodeId node) {
    boolean leads = partition.leader().filter(node::equals).isPresent();
    return new NodeShare(leads ? 1 : 0, 1, partition.inSyncReplicas().contains(node) ? 0 : 1);
  }

  /** The node's share; zero for an unknown node. */
  public NodeShare of(NodeId node) {
    return byNode.getOrDefault(node, NodeShare.NONE);
  }
}
