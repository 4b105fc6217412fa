package io.millrace.endpoint.kafka.admin;

import io.millrace.endpoint.kafka.admin.DescribedSetting.Level;
import io.millrace.model.config.KafkaNames;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingLevel;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.MirrorImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;
import org.jspecify.annotations.Nullable;

/**
 * The settings of topics as Kafka clients see them: with Kafka's names, and values that Kafka's
 * tools can parse.
 *
 * <p>Tools that copy a topic's settings to another cluster skip read-only ones, and a Kafka server
 * refuses all of a topic's settings if it does not know one of them. So settings that only this
 * server has are reported as read-only, and so are those with a fixed value here and recent hints
 * that are not set, since earlier releases of Kafka do not know all of them. MirrorMaker does not
 * remove a read-only setting from its copy either.
 */
final class TopicConfigs {
  private static final SettingValues DEFAULTS = TopicSettings.of(Map.of());

  private final NodeSettings node;

  TopicConfigs(NodeSettings node) {
    this.node = node;
  }

  /**
   * All settings of a topic, and those of its origin if they are asked for by name. Only links do
   * that, so tools that copy or compare all settings never meet them.
   */
  List<DescribedSetting> of(TopicImage topic, @Nullable List<String> names) {
    List<DescribedSetting> all = of(topic);
    MirrorImage mirror = topic.mirror().orElse(null);
    if (mirror != null && names != null && !names.isEmpty()) {
      all.add(
          ofOrigin(
              MirrorImage.LINK_SETTING,
              mirror.isReadOnly() ? mirror.link() : "",
              "The link, while the topic is a mirror."));
      all.add(
          ofOrigin(
              MirrorImage.SOURCE_ID_SETTING,
              mirror.sourceId(),
              "The id of the topic that it was copied from."));
      all.add(
          ofOrigin(
              MirrorImage.FIRST_EPOCH_SETTING,
              mirror.ending().map(ending -> String.valueOf(ending.firstEpoch())).orElse(""),
              "The leader epoch in which it stopped being a mirror."));
      all.add(
          ofOrigin(
              MirrorImage.END_TIME_SETTING,
              mirror.ending().map(ending -> String.valueOf(ending.timeMs())).orElse(""),
              "The time at which it stopped being a mirror, in ms since 1970."));
    }
    return all;
  }

  private static DescribedSetting ofOrigin(String name, String value, String documentation) {
    return new DescribedSetting(
        name,
        ConfigType.STRING,
        true,
        documentation,
        List.of(new Level(name, value, ConfigSource.TOPIC_CONFIG)));
  }

  /** All settings of a topic. */
  List<DescribedSetting> of(TopicImage topic) {
    int replicas = topic.partitions().get(0).settledReplicas();
    List<DescribedSetting> all = new ArrayList<>();
    for (Setting<?> setting : topic.settings().settings()) {
      boolean isSet = topic.settings().given().containsKey(setting.name());
      if (TopicSettings.isHidden(setting) && !isSet) {
        continue;
      }
      all.add(
          DescribedSetting.of(
              setting.name(),
              setting,
              TopicSettings.isOnlyHere(setting)
                  || TopicSettings.isFixed(setting)
                  || ((TopicSettings.isRecent(setting) || setting == TopicSettings.DEAD_LETTERS)
                      && !isSet),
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
        .filter(setting -> KafkaNames.ofTopicDefault(setting).isPresent())
        .map(
            setting ->
                DescribedSetting.of(
                    brokerName(setting),
                    setting,
                    TopicSettings.isFixed(setting) || TopicSettings.isHint(setting),
                    told(setting, node.levelsOfTopicDefault(setting), replicas)))
        .toList();
  }

  private static List<Level> told(Setting<?> setting, List<SettingLevel> levels, int replicas) {
    return Level.of(
        levels, setting.name(), brokerName(setting), text -> told(setting, text, replicas));
  }

  private static String brokerName(Setting<?> setting) {
    return KafkaNames.ofTopicDefault(setting).orElse(setting.name());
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
