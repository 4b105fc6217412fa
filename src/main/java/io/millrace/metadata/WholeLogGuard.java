package io.millrace.metadata;

import static io.millrace.model.config.TopicSettings.LOCAL_RETENTION_BYTES;
import static io.millrace.model.config.TopicSettings.LOCAL_RETENTION_MS;

import io.millrace.metadata.TierRemovalGuard.Replica;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TieredTopics;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TierPointer;
import io.millrace.model.image.TopicImage;
import java.util.List;
import java.util.Map;

/**
 * The rule that a tiered topic begins to {@link TieredTopics#keepsWholeLog keep its whole log} on
 * the nodes only while every replica has it. The log then starts where the leader's local log does,
 * so records that only the object store has would vanish. The request has the replicas download
 * those, and can then be repeated.
 *
 * @param changes those that are requested for the topic's settings
 */
public record WholeLogGuard(TopicName name, Map<String, String> changes) {
  /** The replicas whose starts must be known; none for other changes, or without uploads. */
  public List<Replica> replicas(ClusterImage image) {
    return image.topic(name).filter(topic -> gainsWholeLog(image, topic)).stream()
        .flatMap(
            topic -> topic.partitions().stream().map(each -> topic.partitionId(each.partition())))
        .filter(id -> image.tier(id).filter(TierPointer::hasRecords).isPresent())
        .flatMap(id -> partition(image, id).replicas().stream().map(node -> new Replica(id, node)))
        .toList();
  }

  private static PartitionImage partition(ClusterImage image, PartitionId id) {
    return image.partition(id).orElseThrow();
  }

  /** A topic with pointers inherits none of the settings that decide this. */
  private boolean gainsWholeLog(ClusterImage image, TopicImage topic) {
    if (!image.tiers().hasPointers(topic) || TieredTopics.keepsWholeLog(topic.settings())) {
      return false;
    }
    SettingValues next = topic.settings().with(changes);
    return TieredTopics.isBackupOnly(next)
        && !changes.getOrDefault(TopicSettings.REMOTE_STORAGE_ENABLE.name(), "").equals("false");
  }

  /**
   * Checks that every replica has all records, and keeps them until it learns of the change.
   *
   * @param broker the settings that this node was started with
   * @param starts the first local offset of each replica that has answered
   * @throws StreamException POLICY_VIOLATION
   */
  public void check(ClusterImage image, SettingValues broker, Map<Replica, Long> starts) {
    List<Replica> replicas = replicas(image);
    for (Replica replica : replicas) {
      if (hasAcceptedLoss(image, replica)) {
        throw refused(
            "partition %s has accepted a loss, and reads older records from the object store. Create a topic with these settings, and copy the records into it"
                .formatted(replica.partition().partition()));
      }
    }
    replicas.forEach(replica -> check(image, broker, replica, starts));
    if (!replicas.isEmpty() && hasLocalRetention(image, broker)) {
      throw refused("local retention could delete some meanwhile. " + endOfLocalRetention());
    }
  }

  /** Whether the replicas are to download what they lack, as nothing else is in the way. */
  public boolean startsDownloads(ClusterImage image, SettingValues broker) {
    List<Replica> replicas = replicas(image);
    return !replicas.isEmpty()
        && !hasLocalRetention(image, broker)
        && replicas.stream().noneMatch(replica -> hasAcceptedLoss(image, replica));
  }

  private static boolean hasAcceptedLoss(ClusterImage image, Replica replica) {
    return partition(image, replica.partition()).lossAcceptedEpoch() >= 0;
  }

  private boolean hasLocalRetention(ClusterImage image, SettingValues broker) {
    return TieredTopics.hasLocalRetention(
        new NodeSettings(broker, () -> image).ofTopic(image.topic(name).orElseThrow()));
  }

  private String endOfLocalRetention() {
    return "First run 'millrace topic alter %s --config %s=%s --config %s=%3$s'"
        .formatted(name, LOCAL_RETENTION_MS, TopicSettings.AS_RETENTION, LOCAL_RETENTION_BYTES);
  }

  private void check(
      ClusterImage image, SettingValues broker, Replica replica, Map<Replica, Long> starts) {
    PartitionId id = replica.partition();
    NodeId node = replica.node();
    long logStart = image.tier(id).orElseThrow().startOffset();
    Long start = starts.get(replica);
    if (start == null) {
      throw refused(
          "node %s has not told which records of partition %s it has. Try again once it responds, or move the partition off that node"
              .formatted(node, id.partition()));
    } else if (start > logStart) {
      throw refused(
          "node %s lacks the offsets %s to %s of partition %s. %s"
              .formatted(
                  node,
                  logStart,
                  start - 1,
                  id.partition(),
                  adviceForMissingRecords(image, broker)));
    }
  }

  private String adviceForMissingRecords(ClusterImage image, SettingValues broker) {
    if (startsDownloads(image, broker)) {
      return "The nodes are now downloading what they lack from the object store. Repeat this change when 'millrace why topic %s' shows no download"
          .formatted(name);
    }
    return hasLocalRetention(image, broker)
        ? endOfLocalRetention()
        : "To let the nodes download them, finish the cluster's upgrade, and repeat this change";
  }

  private StreamException refused(String why) {
    return TierRules.refused(
        "this change needs all records of topic '%s' on its nodes, but %s".formatted(name, why));
  }
}
