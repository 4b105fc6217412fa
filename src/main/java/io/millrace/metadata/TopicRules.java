package io.millrace.metadata;

import io.millrace.metadata.MetadataRecord.PartitionsAdded;
import io.millrace.metadata.MetadataRecord.TopicCreated;
import io.millrace.metadata.MetadataRecord.TopicDeleted;
import io.millrace.metadata.MetadataRecord.TopicSettingsChanged;
import io.millrace.metadata.RuleResult.Deny;
import io.millrace.metadata.RuleResult.Grant;
import io.millrace.model.ErrorCode;
import io.millrace.model.InternalTopics;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.ControllerSettings;
import io.millrace.model.config.OutputTopics;
import io.millrace.model.config.PresenceTopics;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.StateTopics;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.SplitObstacle;
import io.millrace.model.image.TopicImage;
import io.millrace.model.system.Windows;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** The rules for creating, changing and deleting topics, and the records that they write. */
final class TopicRules {
  private final NodeSettings settings;
  private final RandomGenerator random;
  private final ReplicaPlacement placement;
  private final TopicSettingRules settingRules;
  private final boolean ignoresCase;

  TopicRules(NodeSettings settings, RandomGenerator random, boolean ignoresCase) {
    this.ignoresCase = ignoresCase;
    this.settings = settings;
    this.random = random;
    this.placement = new ReplicaPlacement(random);
    this.settingRules = new TopicSettingRules(settings);
  }

  RuleResult<TopicImage> create(
      MetadataState state,
      TopicName name,
      int requestedPartitions,
      int requestedReplicationFactor,
      Map<String, String> topicSettings) {
    ClusterImage image = state.cluster();
    if (image.topic(name).isPresent()) {
      return new Deny<>(
          ErrorCode.TOPIC_ALREADY_EXISTS,
          "topic '" + name + "' already exists; choose another name, or use the existing topic");
    }
    int partitions =
        requestedPartitions == -1
            ? settings.get(ServerSettings.NUM_PARTITIONS)
            : requestedPartitions;
    List<NodeId> brokers = ReplicaPlacement.candidates(image);
    int defaultReplicas = settings.get(ControllerSettings.DEFAULT_REPLICATION_FACTOR);
    int replicationFactor =
        requestedReplicationFactor != -1
            ? requestedReplicationFactor
            : defaultReplicas > 0
                ? defaultReplicas
                : Math.max(1, Math.min(Balancer.DEFAULT_REPLICAS, brokers.size()));
    Optional<Deny<TopicImage>> denied =
        partitionsDenied(image, name, 0, partitions)
            .or(() -> replicationDenied(brokers, replicationFactor))
            .or(() -> nameDenied(image, name));
    if (denied.isPresent()) {
      return denied.get();
    }
    boolean isOfQueues = name.equals(InternalTopics.SHARE_STATE);
    Map<String, String> given =
        new LinkedHashMap<>(isOfQueues ? StateTopics.SHARE_STATE_SETTINGS : Map.of());
    try {
      given.putAll(settingRules.changes(state, name, TopicSettings.of(given), topicSettings));
    } catch (StreamException e) {
      return new Deny<>(e.code(), String.valueOf(e.getMessage()));
    }
    TopicId id = newId(image);
    return new Grant<>(
        List.of(
            new TopicCreated(
                id,
                name,
                placement.place(image, List.of(), partitions, replicationFactor),
                given,
                requestedReplicationFactor == -1 && (name.isInternal() || defaultReplicas == 0),
                image.version() + 1)),
        topicOf(id));
  }

  SplitRules splits() {
    return new SplitRules(settings, this);
  }

  /** The chooser of brokers, for the partitions that a restore or a split adds. */
  ReplicaPlacement placement() {
    return placement;
  }

  RuleResult<TopicImage> delete(ClusterImage image, TopicName name) {
    Optional<TopicImage> topic = image.topic(name);
    if (topic.isEmpty()) {
      return unknown(name);
    }
    if (!settings.get(ServerSettings.DELETE_TOPIC_ENABLE)) {
      return new Deny<>(
          ErrorCode.POLICY_VIOLATION, "topic deletion is disabled (delete.topic.enable=false)");
    }
    if (topic.get().settings().get(TopicSettings.DELETION_PROTECTION)) {
      return new Deny<>(ErrorCode.POLICY_VIOLATION, TopicSettings.protectedFromDeletion(name));
    }
    if (topic.get().isInternal()) {
      return new Deny<>(
          ErrorCode.POLICY_VIOLATION,
          "topic '%s' is an internal topic for groups and transactions and cannot be deleted"
              .formatted(name));
    }
    if (StateTopics.holdsState(name, topic.get().settings())) {
      return new Deny<>(
          ErrorCode.POLICY_VIOLATION,
          StateTopics.describe(name)
              + "; without it their ids would be given again. To replace it by that of another"
              + " registry, set its schema.registry to false first");
    }
    return new Grant<>(List.of(new TopicDeleted(topic.get().id())), state -> topic.get());
  }

  RuleResult<TopicImage> alter(MetadataState state, TopicName name, Map<String, String> requested) {
    Optional<TopicImage> found = state.cluster().topic(name);
    if (found.isEmpty()) {
      return unknown(name);
    }
    TopicImage topic = found.get();
    Map<String, String> changes;
    try {
      PresenceTopics.requireUnchanged(topic.settings(), topic.settings().with(requested));
      OutputTopics.requireUnchanged(topic.settings(), topic.settings().with(requested));
      changes = settingRules.changes(state, name, topic.settings(), requested);
      settings.checkRetention(topic, settings.ofTopic(name, topic.settings().with(changes)));
    } catch (StreamException e) {
      return new Deny<>(e.code(), String.valueOf(e.getMessage()));
    }
    SettingValues next = topic.settings().with(changes);
    if (topic.splits().isInProgress()
        && SplitObstacle.of(topic, settings.ofTopic(name, next)).isPresent()) {
      return SplitRules.inProgress(name);
    }
    if (next.equals(topic.settings())) {
      return new Grant<>(List.of(), topicOf(topic.id()));
    }
    List<MetadataRecord> records = new ArrayList<>();
    records.add(new TopicSettingsChanged(topic.id(), changes));
    if (!next.get(TopicSettings.REMOTE_STORAGE_ENABLE)
        && state.cluster().tiers().hasPointers(topic)) {
      records.add(new MetadataRecord.TierRemoved(topic.id()));
    }
    if (changes.containsKey(TopicSettings.MIN_INSYNC_REPLICAS.name())) {
      // First, so that no replica is still eligible when leaders commit without it.
      records.addAll(
          0, new EligibilityRules(settings).onTopicChanged(state.cluster(), topic, next).records());
    }
    return new Grant<>(records, topicOf(topic.id()));
  }

  RuleResult<TopicImage> addPartitions(ClusterImage image, TopicName name, int totalPartitions) {
    Optional<TopicImage> found = image.topic(name);
    if (found.isEmpty()) {
      return unknown(name);
    }
    TopicImage topic = found.get();
    int present = topic.partitions().size();
    if (topic.splits().isInProgress()) {
      return SplitRules.inProgress(name);
    }
    if (topic.isInternal()) {
      return new Deny<>(
          ErrorCode.INVALID_PARTITIONS,
          String.format(
              "topic '%s' keeps its %s partitions: their number determines where groups and"
                  + " transactional ids have their state",
              name, present));
    }
    if (topic.settings().get(TopicSettings.PRESENCE_ENABLE) && topic.readOnlyMirror().isEmpty()) {
      return new Deny<>(
          ErrorCode.INVALID_PARTITIONS,
          "the presence topic '%s' keeps its %s partitions; create another one with more"
              .formatted(name, present));
    }
    // A mirror follows its source, which places the keys.
    if (topic.settings().get(TopicSettings.KEY_INDEX_ENABLE) && topic.readOnlyMirror().isEmpty()) {
      return new Deny<>(
          ErrorCode.INVALID_PARTITIONS,
          String.format(
              "topic '%s' keeps its %s partitions while it has %s: with more, keys would be written"
                  + " to other partitions than their earlier records. Stop its writers, turn the"
                  + " index off, add the partitions, and turn it on again",
              name, present, TopicSettings.KEY_INDEX_ENABLE));
    }
    if (totalPartitions <= present) {
      return new Deny<>(
          ErrorCode.INVALID_PARTITIONS,
          "topic '%s' has %s partitions and %s were requested; the number can only grow"
              .formatted(name, present, totalPartitions));
    }
    List<NodeId> brokers = ReplicaPlacement.candidates(image);
    int wanted = topic.partitions().get(0).targetReplicas().size();
    int replicationFactor =
        topic.replicationGrows() ? Math.max(1, Math.min(wanted, brokers.size())) : wanted;
    Optional<Deny<TopicImage>> denied =
        partitionsDenied(image, name, present, totalPartitions)
            .or(() -> replicationDenied(brokers, replicationFactor));
    if (denied.isPresent()) {
      return denied.get();
    }
    return new Grant<>(
        List.of(
            new PartitionsAdded(
                topic.id(),
                placement.place(
                    image, topic.partitions(), totalPartitions - present, replicationFactor))),
        topicOf(topic.id()));
  }

  static RuleResult<TopicImage> unknown(TopicName name) {
    return new Deny<>(
        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no topic '" + name + "'; create it first");
  }

  private static Function<MetadataState, TopicImage> topicOf(TopicId id) {
    return state -> state.cluster().topic(id).orElseThrow();
  }

  /** Refuses a name whose directories would be devices, or those of another topic. */
  private Optional<Deny<TopicImage>> nameDenied(ClusterImage image, TopicName name) {
    if (Windows.isThisSystem() && Windows.isDeviceName(new TopicPartition(name, 0).toString())) {
      return Optional.of(
          new Deny<>(
              ErrorCode.INVALID_TOPIC,
              "topic '%s' begins with the name of a device of Windows; choose another name"
                  .formatted(name)));
    }
    if (!ignoresCase) {
      return Optional.empty();
    }
    return Stream.concat(
            image.topics().stream().map(TopicImage::name), InternalTopics.createdOnDemand())
        .filter(other -> !other.equals(name) && other.value().equalsIgnoreCase(name.value()))
        .findFirst()
        .map(
            other ->
                new Deny<>(
                    ErrorCode.INVALID_TOPIC,
                    "topic '%s' collides with '%s', because the broker's disk ignores case; choose another name"
                        .formatted(name, other)));
  }

  private Optional<Deny<TopicImage>> partitionsDenied(
      ClusterImage image, TopicName name, int present, int total) {
    int mostPerTopic = settings.get(ServerSettings.MAX_PARTITIONS_PER_TOPIC);
    if (total < 1 || total > mostPerTopic) {
      return Optional.of(
          new Deny<>(
              ErrorCode.INVALID_PARTITIONS,
              String.format(
                  "topic '%s' cannot have %s partitions, expected 1 to %s"
                      + " (max.partitions.per.topic)",
                  name, total, mostPerTopic)));
    }
    int most = settings.get(ServerSettings.MAX_PARTITIONS);
    long sum = (long) image.partitionCount() + total - present;
    if (sum > most) {
      return Optional.of(
          new Deny<>(
              ErrorCode.POLICY_VIOLATION,
              "the cluster would have %s partitions, expected at most %s (max.partitions)"
                  .formatted(sum, most)));
    }
    return Optional.empty();
  }

  private static Optional<Deny<TopicImage>> replicationDenied(
      List<NodeId> brokers, int replicationFactor) {
    if (brokers.isEmpty()) {
      return Optional.of(
          new Deny<>(
              ErrorCode.LEADER_NOT_AVAILABLE,
              "no broker is available for the partitions yet; retry shortly"));
    }
    if (replicationFactor < 1 || replicationFactor > brokers.size()) {
      return Optional.of(
          new Deny<>(
              ErrorCode.INVALID_REPLICATION_FACTOR,
              String.format(
                  "the replication factor is %s, expected 1 to %s (the number of available brokers), or -1"
                      + " for the default",
                  replicationFactor, brokers.size())));
    }
    return Optional.empty();
  }

  /**
   * Generates an id that is unused, not all zero, and does not look like an option on a command
   * line.
   */
  private TopicId newId(ClusterImage image) {
    while (true) {
      TopicId id = new TopicId(random.nextLong(), random.nextLong());
      if (image.topic(id).isEmpty()
          && !image.deletedTopics().contains(id)
          && !id.equals(new TopicId(0, 0))
          && !id.toString().startsWith("-")) {
        return id;
      }
    }
  }
}
