package io.millrace.endpoint.kafka.admin;

import static io.millrace.model.access.Operation.ALTER_CONFIGS;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.kafka.ConfigChanges;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.KafkaNames;
import io.millrace.model.config.LoggerSettings;
import io.millrace.model.config.OwnGroupSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.image.GroupImage;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The resources with settings, as requests name them: topics, groups, brokers and their loggers.
 */
final class ConfigResources {
  private static final SettingValues NOTHING = SettingValues.of(List.of(), Map.of());

  /**
   * The settings of KIP-714, which only serve to report invalid values before the request is
   * refused.
   */
  private static final SettingValues CLIENT_METRICS =
      SettingValues.of(
          List.of(
              Setting.list("metrics", List.of()).doc("Prefixes of the metrics that clients push."),
              Setting.integer("interval.ms", 300_000, 100, 3_600_000)
                  .doc("How often clients push metrics."),
              Setting.list("match", List.of()).doc("Which clients push metrics.")),
          Map.of());

  private static final String LEADER_RATE = "leader.replication.throttled.rate";

  private final KafkaLoop loop;

  ConfigResources(KafkaLoop loop) {
    this.loop = loop;
  }

  /**
   * @throws StreamException INVALID_REQUEST if the name is not this node's number
   */
  void checkBroker(String name) {
    if (!name.equals(Integer.toString(loop.nodeId()))) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "broker '" + name + "', expected '" + loop.nodeId() + "', the id of this broker");
    }
  }

  /**
   * Changes a resource's settings, or with {@code validateOnly} only checks the changes. Client
   * metrics have no values set, so resetting one succeeds.
   */
  Future<?> alter(
      ClientAccess access,
      byte resourceType,
      String name,
      boolean validateOnly,
      Consumer<ConfigChanges> changing) {
    try {
      ConfigResource.Type type = ConfigResource.Type.forId(resourceType);
      if (type == ConfigResource.Type.TOPIC) {
        return alterTopic(access, access.requireTopic(ALTER_CONFIGS, name), validateOnly, changing);
      }
      if (type == ConfigResource.Type.GROUP) {
        return alterGroup(access, access.group(ALTER_CONFIGS, name), validateOnly, changing);
      }
      access.require(ALTER_CONFIGS);
      if (type == ConfigResource.Type.BROKER) {
        Optional<NodeId> node = name.isEmpty() ? Optional.empty() : Optional.of(self(name));
        return alterBroker(access, node, brokerChanges(node, changing), validateOnly);
      }
      if (type == ConfigResource.Type.BROKER_LOGGER) {
        Optional<NodeId> node = Optional.of(self(name));
        return alterBroker(access, node, loggerChanges(node, changing), validateOnly);
      }
      boolean isMetrics = type == ConfigResource.Type.CLIENT_METRICS;
      ConfigChanges changes = new ConfigChanges(isMetrics ? CLIENT_METRICS : NOTHING);
      changing.accept(changes);
      if (isMetrics) {
        changes.checked();
      }
      if (type == ConfigResource.Type.UNKNOWN || !changes.isEmpty()) {
        throw new StreamException(
            ErrorCode.INVALID_REQUEST,
            "settings of resource type "
                + type
                + " cannot be changed; only those of topics, groups, brokers and their loggers can");
      }
      return Future.succeededFuture();
    } catch (StreamException e) {
      return Future.failedFuture(e);
    }
  }

  private NodeId self(String name) {
    checkBroker(name);
    return new NodeId(loop.nodeId());
  }

  private Map<String, String> brokerChanges(
      Optional<NodeId> node, Consumer<ConfigChanges> changing) {
    Map<String, String> stored = new HashMap<>(loop.image().storedSettings().of(node));
    stored.keySet().removeIf(name -> BrokerSettings.named(name).isEmpty());
    ConfigChanges collected = new ConfigChanges(BrokerSettings.of(stored), KafkaNames::here);
    changing.accept(collected);
    boolean hasLeaderRate = collected.remove(LEADER_RATE).isPresent();
    Map<String, String> changes = collected.unchecked();
    if (hasLeaderRate
        && changes.getOrDefault(KafkaNames.here(KafkaNames.FOLLOWER_RATE), "").isEmpty()) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "%s has no effect by itself: the node that copies a replica throttles it; set %s there"
              .formatted(LEADER_RATE, KafkaNames.FOLLOWER_RATE));
    }
    return changes;
  }

  private Map<String, String> loggerChanges(
      Optional<NodeId> node, Consumer<ConfigChanges> changing) {
    Map<String, String> stored = new HashMap<>(loop.image().storedSettings().of(node));
    List<Setting<?>> loggers =
        stored.keySet().stream()
            .flatMap(name -> LoggerSettings.loggerOf(name).stream())
            .<Setting<?>>map(LoggerSettings::of)
            .toList();
    stored.keySet().retainAll(loggers.stream().map(Setting::name).toList());
    ConfigChanges collected =
        new ConfigChanges(SettingValues.of(loggers, stored), LoggerSettings::nameOf);
    changing.accept(collected);
    return collected.unchecked();
  }

  private Future<?> alterBroker(
      ClientAccess access,
      Optional<NodeId> node,
      Map<String, String> changes,
      boolean validateOnly) {
    if (changes.isEmpty()) {
      return Future.succeededFuture();
    }
    LoggerSettings.checkKnown(changes, loop.loggers().keySet());
    return access.controller().alterBrokerSettings(node, changes, validateOnly);
  }

  private Future<?> alterGroup(
      ClientAccess access,
      GroupImage group,
      boolean validateOnly,
      Consumer<ConfigChanges> changing) {
    ConfigChanges collected = new ConfigChanges(group.settings());
    changing.accept(collected);
    Map<String, String> changes = collected.checked();
    OwnGroupSettings.check(
        loop.settings().ofGroup(new GroupImage(group.groupId(), group.settings().with(changes))));
    if (changes.isEmpty() || validateOnly) {
      return Future.succeededFuture();
    }
    return access.controller().execute(new ControllerCommand.AlterGroup(group.groupId(), changes));
  }

  private Future<?> alterTopic(
      ClientAccess access,
      TopicImage topic,
      boolean validateOnly,
      Consumer<ConfigChanges> changing) {
    ConfigChanges collected = new ConfigChanges(topic.settings());
    changing.accept(collected);
    ThrottledReplicas.discard(collected::remove);
    Map<String, String> changes = collected.checked();
    return changes.isEmpty() || validateOnly
        ? Future.succeededFuture()
        : access.controller().alterTopic(topic.name(), changes);
  }
}
