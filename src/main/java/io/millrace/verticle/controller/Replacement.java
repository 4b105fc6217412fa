package io.millrace.verticle.controller;

import io.millrace.model.NodeId;
import io.millrace.model.config.FlushModes;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.function.Predicate;

/** The rules for whether the other nodes of an image can do without one. */
record Replacement(NodeId node, ClusterImage image, NodeSettings settings) {
  /**
   * Whether the others can commit the node's fence. Without a majority of healthy voters, that
   * write would block the metadata log, which also confirms every lease.
   */
  boolean hasQuorum(Predicate<NodeId> isHealthy) {
    long healthy = image.voters().stream().filter(other(isHealthy)).count();
    return 2 * healthy > image.voters().size();
  }

  /**
   * Whether the writes of some partition wait for the node's disk, and would continue without it.
   *
   * @param onlySyncsWait whether the topics with {@code flush.mode=async} still take writes
   */
  boolean helps(Predicate<NodeId> isHealthy, boolean onlySyncsWait) {
    for (TopicImage topic : image.topics()) {
      SettingValues ofTopic = settings.ofTopic(topic);
      if (onlySyncsWait && !FlushModes.flushesBeforeAck(ofTopic)) {
        continue;
      }
      for (PartitionImage partition : topic.partitions()) {
        if (partition.leader().isPresent()
            && partition.inSyncReplicas().contains(node)
            && hasEnough(partition, ofTopic, isHealthy)) {
          return true;
        }
      }
    }
    return false;
  }

  /** Whether a partition with a replica on the node takes no writes without it. */
  boolean isMissed() {
    for (TopicImage topic : image.topics()) {
      SettingValues ofTopic = settings.ofTopic(topic);
      for (PartitionImage partition : topic.partitions()) {
        if (partition.replicas().contains(node)
            && (partition.leader().isEmpty() || !hasEnough(partition, ofTopic, any -> true))) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean hasEnough(
      PartitionImage partition, SettingValues ofTopic, Predicate<NodeId> isHealthy) {
    return partition.inSyncReplicas().stream().filter(other(isHealthy)).count()
        >= TopicSettings.minInSyncReplicas(ofTopic, partition.settledReplicas());
  }

  private Predicate<NodeId> other(Predicate<NodeId> isHealthy) {
    return each -> !each.equals(node) && isHealthy.test(each);
  }
}
