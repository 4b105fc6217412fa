package io.millrace.endpoint.kafka.admin;

import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.endpoint.kafka.admin.DescribedSetting.Level;
import io.millrace.model.InternalTopics;
import io.millrace.model.TopicName;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.ControllerSettings;
import io.millrace.model.config.CoordinatorSettings;
import io.millrace.model.config.KafkaNames;
import io.millrace.model.config.LoggerSettings;
import io.millrace.model.config.ReplicationSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingScope;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.config.TransactionSettings;
import io.millrace.model.image.NodeSettings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;

/**
 * The settings of this broker as Kafka clients see them: its own ones, and the values that tools
 * expect of a Kafka broker under Kafka's names.
 */
final class BrokerConfigs {
  private static final int MOST_DEFAULT_REPLICAS = 3;

  private final KafkaLoop loop;
  private final NodeSettings settings;
  private final TopicConfigs topics;

  BrokerConfigs(KafkaLoop loop, TopicConfigs topics) {
    this.loop = loop;
    this.settings = loop.settings();
    this.topics = topics;
  }

  /** All settings, ordered by name. */
  Collection<DescribedSetting> all() {
    Map<String, DescribedSetting> all = new TreeMap<>();
    int replicas = defaultReplicas();
    topics.ofBroker(replicas).forEach(setting -> all.put(setting.name(), setting));
    BrokerSettings.all()
        .forEach(setting -> all.put(setting.name(), own(setting.name(), setting, replicas)));
    String rate = KafkaNames.FOLLOWER_RATE;
    all.put(rate, own(rate, ReplicationSettings.REPLICATION_THROTTLE_BYTES_PER_SEC, replicas));
    named().forEach(setting -> all.put(setting.name(), setting));
    return all.values();
  }

  /** The values that are set for the cluster, each once, under Kafka's name if it has one. */
  List<DescribedSetting> ofCluster() {
    return all().stream()
        .filter(setting -> setting.name().equals(KafkaNames.inKafka(setting.name())))
        .flatMap(setting -> setting.only(ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG).stream())
        .toList();
  }

  /** The loggers with their levels. */
  List<DescribedSetting> loggers() {
    List<DescribedSetting> all = new ArrayList<>();
    loop.loggers()
        .forEach(
            (name, level) ->
                all.add(
                    DescribedSetting.of(
                        name,
                        LoggerSettings.of(name),
                        false,
                        List.of(
                            new Level(
                                name, level.name(), ConfigSource.DYNAMIC_BROKER_LOGGER_CONFIG)))));
    return all;
  }

  private DescribedSetting own(String name, Setting<?> setting, int replicas) {
    List<Level> levels =
        Level.of(settings.levels(setting), name, name, text -> inForce(setting, text, replicas));
    return DescribedSetting.of(name, setting, setting.scope() == SettingScope.RESTART, levels);
  }

  /** The value in use where the setting leaves it to the server. */
  private String inForce(Setting<?> setting, String text, int replicas) {
    if (setting == ServerSettings.NODE_ID) {
      return Integer.toString(loop.nodeId());
    } else if (!text.equals(setting.defaultText())) {
      return BrokerSettings.withoutCredentials(text);
    } else if (setting == ControllerSettings.DEFAULT_REPLICATION_FACTOR) {
      return Integer.toString(replicas);
    } else if (setting == TransactionSettings.TRANSACTION_STATE_LOG_REPLICATION_FACTOR) {
      return Integer.toString(replicas(InternalTopics.TRANSACTIONS));
    } else if (setting == TransactionSettings.TRANSACTION_STATE_LOG_MIN_ISR) {
      return Integer.toString(
          TopicSettings.minInSyncReplicas(
              settings.topicDefaults(), replicas(InternalTopics.TRANSACTIONS)));
    }
    return text;
  }

  /** The number of replicas of an internal topic, or that it will have when it is created. */
  private int replicas(TopicName internal) {
    return replicas(internal, 0);
  }

  /** The same where a setting gives the number, or 0 for the default. */
  private int replicas(TopicName internal, int given) {
    return loop.image()
        .topic(internal)
        .map(topic -> topic.partitions().get(0).replicas().size())
        .orElseGet(() -> given > 0 ? given : defaultReplicas());
  }

  /** The default number of replicas for a new topic. */
  private int defaultReplicas() {
    int given = settings.get(ControllerSettings.DEFAULT_REPLICATION_FACTOR);
    return given > 0
        ? given
        : Math.max(1, Math.min(MOST_DEFAULT_REPLICAS, loop.image().brokers().size()));
  }

  /** Kafka's names for settings that have another name here, or a fixed value. */
  private List<DescribedSetting> named() {
    SettingValues topic = settings.topicDefaults();
    long retentionMs = topic.get(TopicSettings.RETENTION_MS);
    String directory = settings.get(ServerSettings.DATA_DIR);
    return List.of(
        fact("broker.id", ConfigType.INT, loop.nodeId(), "This node's id in its cluster."),
        fact(
            "process.roles",
            ConfigType.LIST,
            "broker,controller",
            "The roles that this node can have."),
        fact("log.dir", ConfigType.STRING, directory, "The directory of data.dir."),
        fact("log.dirs", ConfigType.LIST, directory, "The directory of data.dir."),
        fact(
            "log.retention.minutes",
            ConfigType.INT,
            retentionMs < 0 ? -1 : TimeUnit.MILLISECONDS.toMinutes(retentionMs),
            "log.retention.ms in whole minutes."),
        fact(
            "log.retention.hours",
            ConfigType.INT,
            retentionMs < 0 ? -1 : TimeUnit.MILLISECONDS.toHours(retentionMs),
            "log.retention.ms in whole hours."),
        fact(
            "log.roll.hours",
            ConfigType.INT,
            TimeUnit.MILLISECONDS.toHours(topic.get(TopicSettings.SEGMENT_MS)),
            "log.roll.ms in whole hours."),
        fact(
            "offsets.topic.replication.factor",
            ConfigType.SHORT,
            replicas(
                InternalTopics.OFFSETS,
                settings.get(CoordinatorSettings.OFFSETS_TOPIC_REPLICATION_FACTOR)),
            "Replication factor of __consumer_offsets."),
        fact("log.cleaner.enable", ConfigType.BOOLEAN, true, "Whether topics can be compacted."),
        fact(
            "remote.log.storage.system.enable",
            ConfigType.BOOLEAN,
            false,
            "Whether there is tiered storage."),
        fact("authorizer.class.name", ConfigType.STRING, "", "The authorizer; none."));
  }

  private static DescribedSetting fact(
      String name, ConfigType type, Object value, String documentation) {
    return new DescribedSetting(
        name,
        type,
        true,
        documentation,
        List.of(new Level(name, value.toString(), ConfigSource.DEFAULT_CONFIG)));
  }
}
