package io.millrace.endpoint.kafka.admin;

import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingLevel;
import io.millrace.model.config.SettingSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;

/**
 * A setting as Kafka clients see it.
 *
 * @param readOnly whether it cannot be changed, or tools should treat it so
 * @param levels the values at all levels; the first one is in use
 */
record DescribedSetting(
    String name, ConfigType type, boolean readOnly, String documentation, List<Level> levels) {

  /** A value with the name and the source of the setting that it is from. */
  record Level(String name, String value, ConfigSource source) {

    /**
     * Converts the levels of a setting.
     *
     * @param ownName its name in a topic or a group
     * @param brokerName its name among the settings of a broker
     * @param notation converts a value to Kafka's notation
     */
    static List<Level> of(
        List<SettingLevel> levels,
        String ownName,
        String brokerName,
        UnaryOperator<String> notation) {
      List<Level> converted = new ArrayList<>();
      for (SettingLevel level : levels) {
        boolean isOwn =
            level.source() == SettingSource.TOPIC || level.source() == SettingSource.GROUP;
        converted.add(
            new Level(
                isOwn ? ownName : brokerName,
                notation.apply(level.text()),
                source(level.source())));
      }
      return converted;
    }

    private static ConfigSource source(SettingSource source) {
      return switch (source) {
        case TOPIC -> ConfigSource.TOPIC_CONFIG;
        case GROUP -> ConfigSource.GROUP_CONFIG;
        case NODE -> ConfigSource.DYNAMIC_BROKER_CONFIG;
        case CLUSTER -> ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG;
        case OTHER_NODE, START -> ConfigSource.STATIC_BROKER_CONFIG;
        case DEFAULT -> ConfigSource.DEFAULT_CONFIG;
      };
    }
  }

  /** Describes one of this server's settings. */
  static DescribedSetting of(
      String name, Setting<?> setting, boolean readOnly, List<Level> levels) {
    return new DescribedSetting(
        name,
        type(setting),
        readOnly,
        setting.documentation() + " Accepted: " + setting.range() + ".",
        levels);
  }

  private static ConfigType type(Setting<?> setting) {
    return switch (setting.type()) {
      case "boolean" -> ConfigType.BOOLEAN;
      case "int" -> ConfigType.INT;
      case "long" -> ConfigType.LONG;
      case "double" -> ConfigType.DOUBLE;
      case "list" -> ConfigType.LIST;
      default -> ConfigType.STRING;
    };
  }

  /** The setting with the value of this source alone; empty if that has none. */
  Optional<DescribedSetting> only(ConfigSource source) {
    return levels.stream()
        .filter(level -> level.source() == source)
        .findFirst()
        .map(level -> new DescribedSetting(name, type, readOnly, documentation, List.of(level)));
  }

  private Level inForce() {
    return levels.get(0);
  }

  private boolean isSensitive() {
    return BrokerSettings.isSecret(name);
  }

  /**
   * Converts it for the DescribeConfigs response.
   *
   * @param synonyms whether to include all levels
   * @param texts whether to include the documentation
   */
  DescribeConfigsResourceResult result(boolean synonyms, boolean texts) {
    DescribeConfigsResourceResult result =
        new DescribeConfigsResourceResult()
            .setName(name)
            .setValue(isSensitive() ? null : inForce().value())
            .setReadOnly(readOnly)
            .setIsSensitive(isSensitive())
            .setConfigSource(inForce().source().id())
            .setConfigType(type.id());
    if (synonyms) {
      result.setSynonyms(levels.stream().map(this::synonym).toList());
    }
    return result.setDocumentation(texts ? documentation : null);
  }

  private DescribeConfigsSynonym synonym(Level level) {
    return new DescribeConfigsSynonym()
        .setName(level.name())
        .setValue(isSensitive() ? null : level.value())
        .setSource(level.source().id());
  }

  /** Converts it for the CreateTopics response. */
  CreatableTopicConfigs ofNewTopic() {
    return new CreatableTopicConfigs()
        .setName(name)
        .setValue(inForce().value())
        .setReadOnly(readOnly)
        .setConfigSource(inForce().source().id());
  }
}
