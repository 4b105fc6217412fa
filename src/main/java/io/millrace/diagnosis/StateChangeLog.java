package io.millrace.diagnosis;

import io.millrace.model.NodeId;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.ImageChanges;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lines of the broker's log that tell what has changed between two images. Partitions with the
 * same change share a line, so the failure of a node takes a few lines however much it led.
 */
final class StateChangeLog {
  private static final Logger LOG = LoggerFactory.getLogger(StateChangeLog.class);
  private static final int NAMED_PARTITIONS = 20;

  private final ClusterImage older;
  private final ClusterImage newer;
  private final Map<String, List<String>> partitionsByChange = new LinkedHashMap<>();

  private StateChangeLog(ClusterImage older, ClusterImage newer) {
    this.older = older;
    this.newer = newer;
  }

  /** Logs the differences, of which the caller has found those of the topics. */
  static void write(ClusterImage older, ClusterImage newer, ImageChanges topics) {
    StateChangeLog log = new StateChangeLog(older, newer);
    log.onCluster();
    newer.brokers().forEach(log::onBroker);
    for (TopicImage topic : topics.deleted()) {
      LOG.info(
          "topic is deleted: topic={} topicId={} partitions={}",
          topic.name(),
          topic.id(),
          topic.partitions().size());
    }
    topics.changed().forEach(change -> log.onTopic(change.before(), change.now()));
    log.partitionsByChange.forEach(StateChangeLog::writePartitions);
  }

  private void onCluster() {
    if (!older.quorum().equals(newer.quorum())) {
      LOG.info(
          "quorum changed: controller={} voters={} learners={}",
          text(newer.controller()),
          newer.voters(),
          newer.learners());
    }
    if (older.metadataVersion() != newer.metadataVersion()) {
      LOG.info(
          "metadata version changed: from={} to={}",
          older.metadataVersion(),
          newer.metadataVersion());
    }
    older.brokers().stream()
        .filter(broker -> newer.broker(broker.id()).isEmpty())
        .forEach(broker -> LOG.info("node is forgotten: nodeId={}", broker.id()));
    onSettings(
        "scope=cluster", older.storedSettings().ofCluster(), newer.storedSettings().ofCluster());
  }

  private void onBroker(BrokerImage now) {
    Optional<BrokerImage> before = older.broker(now.id());
    if (now.hasRegistered() && hasRestarted(now.id())) {
      LOG.info("node has registered: nodeId={} incarnation={}", now.id(), now.incarnation());
    }
    if (before.map(BrokerImage::fenced).orElse(true) != now.fenced()) {
      LOG.info("node is {}: nodeId={}", now.fenced() ? "fenced" : "unfenced", now.id());
    }
    if (before.map(BrokerImage::draining).orElse(false) != now.draining()) {
      LOG.info("drain {}: nodeId={}", now.draining() ? "begins" : "is cancelled", now.id());
    }
    Optional<NodeId> node = Optional.of(now.id());
    onSettings(
        "nodeId=" + now.id(), older.storedSettings().of(node), newer.storedSettings().of(node));
  }

  private static void onSettings(
      String owner, Map<String, String> before, Map<String, String> now) {
    for (String name : EventLog.changed(before, now)) {
      String change =
          "name=%s from=%s to=%s"
              .formatted(
                  name, before.getOrDefault(name, "default"), now.getOrDefault(name, "default"));
      // Clients choose the values, and must not be able to forge a line.
      LOG.info("setting changed: {} {}", owner, change.replaceAll("\\p{Cntrl}", "?"));
    }
  }

  private void onTopic(TopicImage before, TopicImage now) {
    onSettings("topic=" + now.name(), before.settings().given(), now.settings().given());
    if (before.replicationFactor() != now.replicationFactor()) {
      LOG.info(
          "replication factor changed: topic={} from={} to={}",
          now.name(),
          before.replicationFactor(),
          now.replicationFactor());
    }
    for (PartitionImage old : before.partitions()) {
      for (String change : changes(old, now.partitions().get(old.partition()))) {
        partitionsByChange
            .computeIfAbsent(change, any -> new ArrayList<>())
            .add(now.name() + "-" + old.partition());
      }
    }
  }

  private List<String> changes(PartitionImage before, PartitionImage now) {
    if (before.equals(now)) {
      return new ArrayList<>();
    }
    List<String> changes = new ArrayList<>();
    if (!before.leader().equals(now.leader()) || losesRecords(before, now)) {
      changes.add(
          "leader changed, as %s: from=%s to=%s"
              .formatted(whyElected(before, now), text(before.leader()), text(now.leader())));
    }
    int inSync = now.inSyncReplicas().size();
    for (NodeId node : without(before.inSyncReplicas(), now.inSyncReplicas())) {
      changes.add(
          "replica left the in-sync replicas, as it %s: nodeId=%s inSync=%s"
              .formatted(whyGone(node, now).orElse("lags or cannot use its log"), node, inSync));
    }
    for (NodeId node : without(now.inSyncReplicas(), before.inSyncReplicas())) {
      changes.add(
          "replica joined the in-sync replicas: nodeId=%s inSync=%s".formatted(node, inSync));
    }
    without(now.replicas(), before.replicas())
        .forEach(node -> changes.add("replica is being added: nodeId=" + node));
    without(before.replicas(), now.replicas())
        .forEach(node -> changes.add("replica is removed: nodeId=" + node));
    return changes;
  }

  private static boolean losesRecords(PartitionImage before, PartitionImage now) {
    return (now.leaderUnclean() && !before.leaderUnclean())
        || now.lossAcceptedEpoch() > before.lossAcceptedEpoch();
  }

  private String whyElected(PartitionImage before, PartitionImage now) {
    if (losesRecords(before, now)) {
      return "an unclean election accepts that records may be lost";
    } else if (before.leader().isEmpty()) {
      return "a replica can lead again";
    }
    NodeId former = before.leader().get();
    Optional<String> gone = whyGone(former, now);
    if (gone.isPresent()) {
      return "the former one " + gone.get();
    } else if (!now.inSyncReplicas().contains(former)) {
      return "the former one is no longer in sync";
    } else if (newer.broker(former).filter(BrokerImage::draining).isPresent()) {
      return "the former one is being drained";
    }
    return now.isLedBy(now.replicas().get(0))
        ? "the preferred replica is in sync"
        : "another replica was elected";
  }

  private Optional<String> whyGone(NodeId node, PartitionImage now) {
    if (!now.replicas().contains(node) || newer.broker(node).isEmpty()) {
      return Optional.of("was removed");
    } else if (hasRestarted(node)) {
      return Optional.of("has restarted");
    }
    return newer.broker(node).filter(BrokerImage::fenced).map(broker -> "is fenced");
  }

  private boolean hasRestarted(NodeId node) {
    return !older
        .broker(node)
        .map(BrokerImage::incarnation)
        .equals(newer.broker(node).map(BrokerImage::incarnation));
  }

  private static void writePartitions(String change, List<String> partitions) {
    boolean isCut = partitions.size() > NAMED_PARTITIONS && !LOG.isDebugEnabled();
    String names =
        partitions.stream()
            .sorted(Comparator.comparing(name -> name.startsWith("_"))) // Users' topics come first.
            .limit(isCut ? NAMED_PARTITIONS : partitions.size())
            .collect(Collectors.joining(",", "", isCut ? ",..." : ""));
    LOG.info("{} count={} partitions={}", change, partitions.size(), names);
  }

  private static List<NodeId> without(List<NodeId> nodes, List<NodeId> others) {
    return nodes.stream().filter(node -> !others.contains(node)).toList();
  }

  private static String text(Optional<NodeId> node) {
    return node.map(NodeId::toString).orElse("none");
  }
}
