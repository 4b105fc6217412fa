package io.millrace.metadata;

import io.millrace.metadata.MetadataRecord.BrokerSettingsChanged;
import io.millrace.metadata.RuleResult.Deny;
import io.millrace.metadata.RuleResult.Grant;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.ControllerSettings;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.LiveSettings;
import io.millrace.model.config.LoggerSettings;
import io.millrace.model.config.RequestSizes;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.TopicDefaults;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.ClusterRetention;
import io.millrace.model.image.NodeRetention;
import io.millrace.model.image.NodeSettings;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The rules for changes of broker settings, and the records that they write. The result is the
 * number of values that change.
 */
final class BrokerSettingRules {
  /** Of the cluster and of each node; the other settings have a fixed number of names. */
  private static final int MAX_LOG_LEVELS = 100;

  private final NodeSettings settings;

  BrokerSettingRules(NodeSettings settings) {
    this.settings = settings;
  }

  /**
   * @param node empty for the cluster
   */
  RuleResult<Integer> alter(
      ClusterImage image, Optional<NodeId> node, Map<String, String> requested) {
    try {
      return grant(image, node, requested);
    } catch (StreamException e) {
      return new Deny<>(e.code(), String.valueOf(e.getMessage()));
    }
  }

  private Grant<Integer> grant(
      ClusterImage image, Optional<NodeId> node, Map<String, String> requested) {
    node.ifPresent(image::requireBroker);
    Map<String, String> now = image.storedSettings().of(node);
    Map<String, String> changes = LiveSettings.checked(requested, node.isPresent());
    Map<NodeId, NodeRetention> confirmed = new ClusterRetention(image).confirming(changes.keySet());
    ClusterImage next =
        node.isEmpty()
            ? new ClusterRetention(image).afterChange(changes)
            : image.withStoredSettings(image.storedSettings().with(node, changes));
    Set<String> held = new HashSet<>();
    image.retention().values().forEach(each -> held.addAll(each.unconfirmed().keySet()));
    held.retainAll(changes.keySet());
    changes
        .entrySet()
        .removeIf(each -> each.getValue().equals(now.getOrDefault(each.getKey(), "")));
    if (changes.isEmpty() && confirmed.isEmpty()) {
      return new Grant<>(List.of(), same -> 0);
    }
    checkLogLevels(next.storedSettings().of(node));
    checkTogether(next, changes);
    NodeSettings changed = settings.at(next);
    image.topics().forEach(topic -> settings.checkRetention(topic, changed.ofTopic(topic)));
    List<MetadataRecord> records = new ArrayList<>();
    if (!changes.isEmpty()) {
      records.add(new BrokerSettingsChanged(node, changes));
    }
    // After the new value, which may keep more than the one that is confirmed.
    confirmed.forEach((id, each) -> records.add(new MetadataRecord.RetentionDeclared(id, each)));
    if (changes.containsKey(TopicDefaults.brokerWide(TopicSettings.MIN_INSYNC_REPLICAS))) {
      // First, so that no replica is still eligible when leaders commit without it.
      records.addAll(0, new EligibilityRules(settings).onDefaultChanged(image, next).records());
    }
    held.removeAll(changes.keySet());
    return new Grant<>(records, done -> changes.size() + held.size());
  }

  private static void checkLogLevels(Map<String, String> values) {
    if (values.keySet().stream().flatMap(name -> LoggerSettings.loggerOf(name).stream()).count()
        > MAX_LOG_LEVELS) {
      throw new StreamException(
          ErrorCode.POLICY_VIOLATION,
          "more than %s loggers would have a level; unset some, or set that of their package"
              .formatted(MAX_LOG_LEVELS));
    }
  }

  /** Checks the changed values against the other settings and the cluster. */
  private void checkTogether(ClusterImage image, Map<String, String> changes) {
    NodeSettings next = settings.at(image);
    Setting<Integer> partitions = ServerSettings.NUM_PARTITIONS;
    Setting<Integer> perTopic = ServerSettings.MAX_PARTITIONS_PER_TOPIC;
    if (changes.containsKey(partitions.name()) || changes.containsKey(perTopic.name())) {
      checkAtMost(partitions.name(), next.get(partitions), next.get(perTopic), perTopic.name());
    }
    Setting<Integer> replicas = ControllerSettings.DEFAULT_REPLICATION_FACTOR;
    if (isSet(changes, replicas.name())) {
      long brokers = image.brokers().stream().filter(BrokerImage::isStaying).count();
      checkAtMost(
          replicas.name(),
          next.get(replicas),
          brokers,
          "the number of brokers that are not drained");
    }
    String size = TopicDefaults.brokerWide(TopicSettings.MAX_MESSAGE_BYTES);
    Setting<Integer> request = ListenerSettings.SOCKET_REQUEST_MAX_BYTES;
    if (isSet(changes, size)) {
      checkAtMost(
          size,
          next.topicDefaults().get(TopicSettings.MAX_MESSAGE_BYTES),
          RequestSizes.topicLimitBytes(next.ofBroker()),
          request.name());
    }
    String tiered = TopicDefaults.brokerWide(TopicSettings.REMOTE_STORAGE_ENABLE);
    if (Boolean.parseBoolean(changes.get(tiered))) {
      TierSettingRules.requireStore(image, next);
    }
    String overrides = ListenerSettings.MAX_CONNECTIONS_PER_IP_OVERRIDES.name();
    if (isSet(changes, overrides)) {
      ListenerSettings.connectionOverrides(
          BrokerSettings.of(Map.of(overrides, changes.getOrDefault(overrides, ""))));
    }
  }

  private static boolean isSet(Map<String, String> changes, String name) {
    return !changes.getOrDefault(name, "").isEmpty();
  }

  private static void checkAtMost(String name, long value, long most, String limit) {
    if (value > most) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "%s would be %s, expected at most %s (%s)".formatted(name, value, most, limit));
    }
  }
}
