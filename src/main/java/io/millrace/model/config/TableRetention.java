package io.millrace.model.config;

import static io.millrace.model.config.TopicSettings.RETENTION_MS;

import java.util.Map;

/**
 * The retention of a topic with a key index, if nobody has set one: its rows never expire. The
 * controller stores that as the topic's own setting, so that it outlasts the index, and mirrors and
 * earlier releases follow it. It is marked as automatic, and yields to a default that is given
 * later once somebody confirms that for the topic.
 */
public final class TableRetention {
  /** The setting that such a topic gets. */
  public static final Map<String, String> UNLIMITED = Map.of(RETENTION_MS.name(), "-1");

  /** The change by which a topic follows the default. */
  public static final Map<String, String> DEFAULT = Map.of(RETENTION_MS.name(), "");

  private static final SettingValues VALUES = TopicSettings.of(UNLIMITED);

  private TableRetention() {}

  /**
   * Whether the built-in retention would delete the rows of a topic.
   *
   * @param settings the topic's own, and the broker's defaults
   */
  public static boolean isDue(SettingValues settings) {
    return settings.get(TopicSettings.KEY_INDEX_ENABLE)
        && !settings.isGiven(RETENTION_MS)
        && settings.get(TopicSettings.CLEANUP_POLICY).contains(TopicSettings.CleanupPolicy.DELETE);
  }

  /** Whether a topic with these settings of its own keeps its rows without anybody's wish. */
  public static boolean isAutomatic(Map<String, String> given) {
    return AutomaticSettings.OF_TOPICS.has(given, RETENTION_MS)
        && given.entrySet().containsAll(UNLIMITED.entrySet());
  }

  /** These settings, with the unlimited retention if that is due. */
  public static SettingValues completed(SettingValues settings) {
    return isDue(settings) ? settings.orElse(VALUES) : settings;
  }
}
