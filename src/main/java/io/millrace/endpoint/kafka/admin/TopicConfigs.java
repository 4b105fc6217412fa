package io.millrace.endpoint.kafka.admin;

import io.millrace.endpoint.kafka.admin.DescribedSetting.Level;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingLevel;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The settings of topics as Kafka clients see them: with Kafka's names, and values that Kafka's
 * tools can parse.
 *
 * <p>Tools that copy a topic's settings to another cluster skip read-only ones, and a Kafka server
 * refuses all of a topic's settings if it does not know one of them. So settings that only this
 * server has are reported as read-only, and so are those with a fixed value here, since earlier
 * releases of Kafka do not know all of them.
 */
final class TopicConfigs {
  private static final SettingValues DEFAULTS = TopicSettings.of(Map.of());

  /** The names of the broker settings that hold the defaults of topic settings. */
  private static final Map<String, String> BROKER_NAMES =
      Map.ofEntries(
          Map.entry("cleanup.policy", "log.cleanup.policy"),
          Map.entry("compression.gzip.level", "compression.gzip.level"),
          Map.entry("compression.lz4.level", "compression.lz4.level"),
          Map.entry("compression.type", "compression.type"),
          Map.entry("compression.zstd.level", "compression.zstd.level"),
          Map.entry("delete.retention.ms", "log.cleaner.delete.retention.ms"),
          Map.entry("file.delete.delay.ms", "log.segment.delete.delay.ms"),
          Map.entry("flush.messages", "log.flush.interval.messages"),
          Map.entry("flush.ms", "log.flush.interval.ms"),
          Map.entry("index.interval.bytes", "log.index.interval.bytes"),
          Map.entry("local.retention.bytes", "log.local.retention.bytes"),
          Map.entry("local.retention.ms", "log.local.retention.ms"),
          Map.entry("max.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms"),
          Map.entry("max.decompressed.message.bytes", "max.decompressed.message.bytes"),
          Map.entry("max.message.bytes", "message.max.bytes"),
          Map.entry("message.timestamp.after.max.ms", "log.message.timestamp.after.max.ms"),
          Map.entry("message.timestamp.before.max.ms", "log.message.timestamp.before.max.ms"),
          Map.entry("message.timestamp.type", "log.message.timestamp.type"),
          Map.entry("min.cleanable.dirty.ratio", "log.cleaner.min.cleanable.ratio"),
          Map.entry("min.compaction.lag.ms", "log.cleaner.min.compaction.lag.ms"),
          Map.entry("min.insync.replicas", "min.insync.replicas"),
          Map.entry("preallocate", "log.preallocate"),
          Map.entry("remote.copy.lag.bytes", "log.remote.copy.lag.bytes"),
          Map.entry("remote.copy.lag.ms", "log.remote.copy.lag.ms"),
          Map.entry("retention.bytes", "log.retention.bytes"),
          Map.entry("retention.ms", "log.retention.ms"),
          Map.entry("segment.bytes", "log.segment.bytes"),
          Map.entry("segment.index.bytes", "log.index.size.max.bytes"),
          Map.entry("segment.jitter.ms", "log.roll.jitter.ms"),
          Map.entry("segment.ms", "log.roll.ms"),
          Map.entry("unclean.leader.election.enable", "unclean.leader.election.enable"));

  private final NodeSettings node;

  TopicConfigs(NodeSettings node) {
    this.node = node;
  }

  /** All settings of a topic. */
  List<DescribedSetting> of(TopicImage topic) {
    int replicas = topic.partitions().get(0).settledReplicas();
    List<DescribedSetting> all = new ArrayList<>();
    for (Setting<?> setting : topic.settings().settings()) {
      if (TopicSettings.isHidden(setting)
          && !topic.settings().given().containsKey(setting.name())) {
        continue;
      }
      all.add(
          DescribedSetting.of(
              setting.name(),
              setting,
              TopicSettings.isOnlyHere(setting) || TopicSettings.isFixed(setting),
              told(setting, node.levels(topic, setting), replicas)));
    }
    return all;
  }

  /**
   * The defaults for topics, as settings of a Kafka broker.
   *
   * @param replicas the default replication factor
   */
  List<DescribedSetting> ofBroker(int replicas) {
    return DEFAULTS.settings().stream()
        .filter(setting -> BROKER_NAMES.containsKey(setting.name()))
        .map(
            setting ->
                DescribedSetting.of(
                    brokerName(setting),
                    setting,
                    true,
                    told(setting, node.levelsOfTopicDefault(setting), replicas)))
        .toList();
  }

  private static List<Level> told(Setting<?> setting, List<SettingLevel> levels, int replicas) {
    return Level.of(
        levels, setting.name(), brokerName(setting), text -> told(setting, text, replicas));
  }

  private static String brokerName(Setting<?> setting) {
    return BROKER_NAMES.getOrDefault(setting.name(), setting.name());
  }

  /**
   * Converts a value to Kafka's notation: a number where the server chooses the value itself, and
   * empty lists.
   */
  private static String told(Setting<?> setting, String text, int replicas) {
    String value = setting.normalized(text);
    if (setting == TopicSettings.MIN_INSYNC_REPLICAS && value.equals(setting.defaultText())) {
      return Integer.toString(TopicSettings.minInSyncReplicas(DEFAULTS, replicas));
    }
    return setting.hasNone() && value.equals(Setting.NONE) ? "" : value;
  }
}
