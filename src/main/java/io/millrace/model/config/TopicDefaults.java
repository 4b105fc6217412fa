package io.millrace.model.config;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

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

  /** Compaction stops too, since it removes tombstones by time. */
  private static final Map<String, String> NO_EXPIRY =
      Map.of(
          TopicSettings.RETENTION_MS.name(),
          "-1",
          TopicSettings.MIN_COMPACTION_LAG_MS.name(),
          String.valueOf(Long.MAX_VALUE));

  private final Map<String, String> given;
  private final Map<String, String> imposed;

  private TopicDefaults(Map<String, String> given, Map<String, String> imposed) {
    this.given = Map.copyOf(given);
    this.imposed = imposed;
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
    return new TopicDefaults(given, Map.of());
  }

  /**
   * These defaults, but keeping all that one of these nodes keeps; see {@link RetentionSettings}.
   */
  public TopicDefaults keepingAsLongAs(Collection<Map<String, String>> nodes) {
    Map<String, String> named = new HashMap<>();
    given.forEach((name, text) -> named.put(PREFIX + name, text));
    Map<String, String> own = RetentionSettings.of(named);
    Map<String, String> next = new HashMap<>(given);
    RetentionSettings.longest(Stream.concat(Stream.of(own), nodes.stream()).toList())
        .forEach(
            (name, text) -> {
              if (name.startsWith(PREFIX) && !text.equals(own.get(name))) {
                next.put(name.substring(PREFIX.length()), text);
              }
            });
    return new TopicDefaults(next, imposed);
  }

  /** These defaults for a node that must delete nothing by time, whatever a topic sets. */
  public TopicDefaults withoutExpiry() {
    return new TopicDefaults(given, NO_EXPIRY);
  }

  /** The topic's own values, then the broker's, then the built-in defaults. */
  public SettingValues effective(SettingValues topicSettings) {
    if (given.isEmpty() && imposed.isEmpty()) {
      return topicSettings;
    }
    Map<String, String> merged = new HashMap<>(given);
    merged.putAll(topicSettings.given());
    merged.putAll(imposed);
    return TopicSettings.of(merged);
  }

  private static <T> Setting<T> brokerWide(Setting<T> topicSetting) {
    return topicSetting.renamed(PREFIX + topicSetting.name());
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof TopicDefaults that
        && given.equals(that.given)
        && imposed.equals(that.imposed);
  }

  @Override
  public int hashCode() {
    return Objects.hash(given, imposed);
  }
}
