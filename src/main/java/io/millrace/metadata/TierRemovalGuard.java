package io.millrace.metadata;

import static io.millrace.model.config.TopicSettings.REMOTE_LOG_COPY_DISABLE;
import static io.millrace.model.config.TopicSettings.REMOTE_LOG_DELETE_ON_DISABLE;
import static io.millrace.model.config.TopicSettings.REMOTE_STORAGE_ENABLE;

import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TieredTopics;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.TierPointer;
import io.millrace.model.image.TopicImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * The rule that tiering is turned off only while the replicas of each partition begin at the same
 * offset. Without a pointer, the log starts where its leader's does, so the shortest replica would
 * make the others delete their records once it leads.
 *
 * @param broker the settings that this node was started with
 * @param changes those that are requested for the topic's settings
 */
public record TierRemovalGuard(SettingValues broker, TopicName name, Map<String, String> changes) {
  /** A node's copy of a partition. */
  public record Replica(PartitionId partition, NodeId node) {}

  /** The replicas whose starts must be known; none unless the changes turn tiering off. */
  public List<Replica> replicas(ClusterImage image) {
    return partitions(image).stream()
        .flatMap(id -> nodesOf(image, id).stream().map(node -> new Replica(id, node)))
        .toList();
  }

  private List<PartitionId> partitions(ClusterImage image) {
    return image.topic(name).filter(topic -> dropsHistory(image, topic)).stream()
        .flatMap(
            topic -> topic.partitions().stream().map(each -> topic.partitionId(each.partition())))
        .filter(id -> image.tier(id).filter(TierPointer::hasRecords).isPresent())
        .filter(id -> nodesOf(image, id).size() > 1)
        .toList();
  }

  private static List<NodeId> nodesOf(ClusterImage image, PartitionId id) {
    return image.partition(id).orElseThrow().replicas();
  }

  private boolean dropsHistory(ClusterImage image, TopicImage topic) {
    if (!image.tiers().hasPointers(topic) || TieredTopics.keepsWholeLog(topic.settings())) {
      return false;
    }
    Map<String, String> switches = new HashMap<>(changes);
    switches
        .keySet()
        .retainAll(Set.of(REMOTE_STORAGE_ENABLE.name(), REMOTE_LOG_DELETE_ON_DISABLE.name()));
    SettingValues defaults = new NodeSettings(broker, () -> image).topicDefaults();
    SettingValues next = topic.settings().with(switches).orElse(defaults);
    return !next.get(REMOTE_STORAGE_ENABLE) && next.get(REMOTE_LOG_DELETE_ON_DISABLE);
  }

  /**
   * Checks that no replica lacks records that another one has.
   *
   * @param starts the first local offset of each replica that has answered
   * @throws StreamException POLICY_VIOLATION
   */
  public void check(ClusterImage image, Map<Replica, Long> starts) {
    for (PartitionId id : partitions(image)) {
      long logStart = image.tier(id).orElseThrow().startOffset();
      NavigableMap<Long, NodeId> byStart = new TreeMap<>();
      for (NodeId node : nodesOf(image, id)) {
        Long start = starts.get(new Replica(id, node));
        if (start == null) {
          throw refused(
              "node %s has not told which records of partition %s it has; it is down, busy or of an older release. Try again once it runs this release, or move the partition off that node"
                  .formatted(node, id.partition()));
        }
        byStart.putIfAbsent(Math.max(start, logStart), node);
      }
      if (byStart.size() > 1) {
        throw refused(
            "node %1$s lacks the offsets %2$s to %3$s of partition %4$s, which node %5$s has and would delete. To keep them, first move the partition off node %1$s with kafka-reassign-partitions.sh. To give them up, first run 'millrace topic delete-records %6$s --partition %4$s --before %7$s'"
                .formatted(
                    byStart.lastEntry().getValue(),
                    byStart.firstKey(),
                    byStart.lastKey() - 1,
                    id.partition(),
                    byStart.firstEntry().getValue(),
                    name,
                    byStart.lastKey()));
      }
    }
  }

  private StreamException refused(String why) {
    return TierRules.refused(
        "tiering of topic '%s' stays on: %s. To stop only the uploads, set %s=true"
            .formatted(name, why, REMOTE_LOG_COPY_DISABLE));
  }
}
