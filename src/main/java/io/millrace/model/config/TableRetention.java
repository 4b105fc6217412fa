package io.millrace.model.config;

import static io.millrace.model.config.TopicSettings.RETENTION_MS;

import java.util.Map;

/**
 * The retention of a topic with a key index, if nobody has set one: its rows never expire. The
 * controller stores that as the topic's own setting, so that it outlasts the index, and mirrors and
 * earlier releases follow it.
 */
public final class TableRetention {
  /** The setting that such a topic gets. */
  public static final Map<String, String> UNLIMITED = Map.of(RETENTION_MS.name(), "-1");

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

  /** These settings, with the unlimited retention if that is due. */
  public static SettingValues completed(SettingValues settings) {
    return isDue(settings) ? settings.orElse(VALUES) : settings;
  }
}
