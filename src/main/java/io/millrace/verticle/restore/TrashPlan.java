package io.millrace.verticle.restore;

import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.config.TopicSettings.CleanupPolicy;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.TopicSplits;
import io.millrace.model.restore.KeptLog;
import io.millrace.model.restore.KeptTopic;
import io.millrace.model.restore.KeptTopic.Layout;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** One of the topics that had a name, as all nodes together could restore it. */
final class TrashPlan {
  private static final int DEFAULT_FACTOR = ControllerCommand.CreateTopic.DEFAULT;

  private final TopicId source;
  private final long deletedMs;
  private final Optional<Layout> layout;
  private final Optional<TopicSplits> splits;
  private final boolean isCompacted;
  private final List<PartitionChoice> partitions = new ArrayList<>();

  private TrashPlan(
      TopicId source, Map<NodeId, KeptTopic> byNode, ClusterImage image, boolean hasTime) {
    Optional<TopicImage> existing = image.topic(source);
    List<KeptTopic> newestFirst =
        byNode.values().stream()
            .sorted(Comparator.comparingLong(KeptTopic::removedMs).reversed())
            .toList();
    Optional<KeptTopic> described =
        newestFirst.stream().filter(each -> each.layout().isPresent()).findFirst();
    this.source = source;
    // A node that was down removes the topic late, and does not know its layout.
    this.deletedMs =
        existing.isPresent() ? Long.MAX_VALUE : described.orElse(newestFirst.get(0)).removedMs();
    this.layout = existing.map(TrashPlan::layoutOf).or(() -> described.flatMap(KeptTopic::layout));
    this.splits =
        layout
            .flatMap(Layout::splits)
            .or(
                () ->
                    newestFirst.stream()
                        .flatMap(each -> each.layout().flatMap(Layout::splits).stream())
                        .filter(known -> !known.isEmpty())
                        .findFirst());
    this.isCompacted =
        settings().get(TopicSettings.CLEANUP_POLICY).contains(CleanupPolicy.COMPACT)
            || newestFirst.stream()
                .flatMap(each -> each.logs().stream())
                .anyMatch(KeptLog::isCompacted);
    Map<Integer, Map<NodeId, KeptLog>> logs = new TreeMap<>();
    for (Map.Entry<NodeId, KeptTopic> node : byNode.entrySet()) {
      for (KeptLog log : node.getValue().logs()) {
        logs.computeIfAbsent(log.partition(), first -> new HashMap<>()).put(node.getKey(), log);
      }
    }
    boolean withDeleted = (existing.isPresent() || hasTime) && !isCompacted;
    logs.forEach(
        (number, ofNodes) ->
            partitions.add(
                new PartitionChoice(
                    ofNodes, image.partition(new PartitionId(source, number)), withDeleted)));
  }

  /**
   * The topics of which something can be brought back. The first is the one that is meant: the
   * newest, or the one that had the name at the given time.
   */
  static List<TrashPlan> of(
      Map<NodeId, List<KeptTopic>> surveys, ClusterImage image, OptionalLong beforeMs) {
    Map<TopicId, Map<NodeId, KeptTopic>> byId = new HashMap<>();
    for (Map.Entry<NodeId, List<KeptTopic>> node : surveys.entrySet()) {
      for (KeptTopic topic : node.getValue()) {
        byId.computeIfAbsent(topic.id(), first -> new HashMap<>()).put(node.getKey(), topic);
      }
    }
    Comparator<TrashPlan> oldestFirst = Comparator.comparingLong(TrashPlan::deletedMs);
    return byId.entrySet().stream()
        .map(each -> new TrashPlan(each.getKey(), each.getValue(), image, beforeMs.isPresent()))
        .filter(plan -> plan.deletedMs >= beforeMs.orElse(0))
        .filter(plan -> plan.isDeleted() || plan.hasDeletedRecords())
        .sorted(beforeMs.isPresent() ? oldestFirst : oldestFirst.reversed())
        .toList();
  }

  private static Layout layoutOf(TopicImage topic) {
    return new Layout(
        topic.partitions().size(),
        topic.replicationGrows() ? DEFAULT_FACTOR : topic.replicationFactor(),
        topic.settings().given(),
        Optional.of(topic.splits()));
  }

  TopicId source() {
    return source;
  }

  boolean isDeleted() {
    return deletedMs != Long.MAX_VALUE;
  }

  /** The time of the deletion; the largest long while the topic exists. */
  long deletedMs() {
    return deletedMs;
  }

  boolean isCompacted() {
    return isCompacted;
  }

  boolean isTiered() {
    return settings().get(TopicSettings.REMOTE_STORAGE_ENABLE);
  }

  /** Empty if no node knows whether the topic was split. */
  Optional<TopicSplits> splits() {
    return splits;
  }

  boolean isLayoutKnown() {
    return layout.isPresent();
  }

  boolean hasDeletedRecords() {
    return partitions.stream().anyMatch(PartitionChoice::hasDeletedRecords);
  }

  /** The partitions that some node has, in order. */
  List<PartitionChoice> partitions() {
    return partitions;
  }

  private SettingValues settings() {
    return TopicSettings.of(layout.map(Layout::settings).orElse(Map.of()));
  }

  /** The new topic: like the old one, but without the settings that would delete records again. */
  Layout restoredLayout() {
    Map<String, String> settings = new HashMap<>(settings().given());
    TopicSettings.all().stream()
        .filter(TopicSettings::isOfTiers)
        .forEach(setting -> settings.remove(setting.name()));
    settings.put(TopicSettings.RETENTION_MS.name(), "-1");
    settings.remove(TopicSettings.AUTOMATIC.name()); // So that no default deletes them either.
    settings.put(TopicSettings.RETENTION_BYTES.name(), "-1");
    int found = partitions.stream().mapToInt(PartitionChoice::partition).max().orElse(0) + 1;
    return new Layout(
        Math.max(found, layout.map(Layout::partitions).orElse(0)),
        layout.map(Layout::replicationFactor).orElse(DEFAULT_FACTOR),
        settings);
  }
}
