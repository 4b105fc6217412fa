package io.millrace.metadata;

import io.millrace.model.NodeId;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.ImageChanges;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The number of replicas and of preferred leaders per broker, counted as if all moves in progress
 * were complete.
 */
final class BrokerLoad {
  private final Map<NodeId, Integer> replicas = new HashMap<>();
  private final Map<NodeId, Integer> leaders = new HashMap<>();

  static BrokerLoad of(ClusterImage image) {
    BrokerLoad load = new BrokerLoad();
    image.topics().forEach(load::add);
    return load;
  }

  /** Counts one topic only. */
  static BrokerLoad of(TopicImage topic) {
    BrokerLoad load = new BrokerLoad();
    load.add(topic);
    return load;
  }

  /** The load of a later image, at the cost of the changes alone. */
  BrokerLoad with(ImageChanges changes) {
    BrokerLoad load = copy();
    changes.deleted().forEach(load::remove);
    changes.created().forEach(load::add);
    for (ImageChanges.Change change : changes.changed()) {
      load.remove(change.before());
      load.add(change.now());
    }
    return load;
  }

  BrokerLoad copy() {
    BrokerLoad copy = new BrokerLoad();
    copy.replicas.putAll(replicas);
    copy.leaders.putAll(leaders);
    return copy;
  }

  private void remove(TopicImage topic) {
    topic.partitions().forEach(partition -> remove(partition.targetReplicas()));
  }

  private void add(TopicImage topic) {
    for (PartitionImage partition : topic.partitions()) {
      add(partition.targetReplicas());
    }
  }

  /** Adds a partition with these replicas, the first of which is the preferred leader. */
  void add(List<NodeId> partition) {
    count(partition, 1);
  }

  void addFollower(NodeId node) {
    replicas.merge(node, 1, Integer::sum);
  }

  /** Moves one replica, and leaves the leaders as they are. */
  void moveReplica(NodeId from, NodeId to) {
    replicas.merge(from, -1, Integer::sum);
    addFollower(to);
  }

  void remove(List<NodeId> partition) {
    count(partition, -1);
  }

  private void count(List<NodeId> partition, int difference) {
    partition.forEach(node -> replicas.merge(node, difference, Integer::sum));
    leaders.merge(partition.get(0), difference, Integer::sum);
  }

  int replicas(NodeId node) {
    return replicas.getOrDefault(node, 0);
  }

  int leaders(NodeId node) {
    return leaders.getOrDefault(node, 0);
  }
}
