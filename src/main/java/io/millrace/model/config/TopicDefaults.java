package io.millrace.model.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The broker's defaults for topic settings: its {@code topic.defaults.<name>} settings, one for
 * each topic setting.
 *
 * <p>The metadata image holds only the values that a topic sets itself; {@code NodeSettings} has
 * the complete ones.
 */
public final class TopicDefaults {
  static final String PREFIX = "topic.defaults.";

  static final List<Setting<?>> ALL =
      TopicSettings.CHANGEABLE.stream()
          .<Setting<?>>map(
              setting -> setting.renamed(brokerWide(setting)).live(SettingScope.CLUSTER))
          .toList();

  private TopicDefaults() {}

  /** The name of the broker setting that applies to topics without a value of their own. */
  public static String brokerWide(Setting<?> topicSetting) {
    return PREFIX + topicSetting.name();
  }

  /** The defaults among a broker's settings, as the settings of a topic. */
  public static SettingValues of(SettingValues brokerSettings) {
    Map<String, String> given = new HashMap<>();
    brokerSettings
        .given()
        .forEach(
            (name, text) -> {
              if (name.startsWith(PREFIX)) {
                given.put(name.substring(PREFIX.length()), text);
              }
            });
    return TopicSettings.of(given);
  }
}
