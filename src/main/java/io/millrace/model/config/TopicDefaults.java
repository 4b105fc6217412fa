package io.millrace.model.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The broker's defaults for topic settings: its {@code topic.defaults.<name>} settings, one for
 * each topic setting.
 *
 * <p>The metadata image holds only the values that a topic sets itself; code that opens a partition
 * calls {@link #effective} for the complete values.
 */
public final class TopicDefaults {
  static final String PREFIX = "topic.defaults.";

  static final List<Setting<?>> ALL =
      TopicSettings.CHANGEABLE.stream().<Setting<?>>map(TopicDefaults::brokerWide).toList();

  private final Map<String, String> given;

  private TopicDefaults(Map<String, String> given) {
    this.given = given;
  }

  /** Extracts them from a broker's settings. */
  public static TopicDefaults of(SettingValues brokerSettings) {
    Map<String, String> given = new HashMap<>();
    brokerSettings
        .given()
        .forEach(
            (name, text) -> {
              if (name.startsWith(PREFIX)) {
                given.put(name.substring(PREFIX.length()), text);
              }
            });
    return new TopicDefaults(Map.copyOf(given));
  }

  /** The topic's own values, then the broker's, then the built-in defaults. */
  public SettingValues effective(SettingValues topicSettings) {
    if (given.isEmpty()) {
      return topicSettings;
    }
    Map<String, String> merged = new HashMap<>(given);
    merged.putAll(topicSettings.given());
    return TopicSettings.of(merged);
  }

  private static <T> Setting<T> brokerWide(Setting<T> topicSetting) {
    return topicSetting.renamed(PREFIX + topicSetting.name());
  }
}
