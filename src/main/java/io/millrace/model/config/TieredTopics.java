package io.millrace.model.config;

import static io.millrace.model.config.TopicSettings.CLEANUP_POLICY;
import static io.millrace.model.config.TopicSettings.KEY_INDEX_ENABLE;
import static io.millrace.model.config.TopicSettings.REMOTE_STORAGE_ENABLE;

import io.millrace.model.InternalTopics;
import io.millrace.model.TopicName;
import io.millrace.model.config.TopicSettings.CleanupPolicy;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The limits that tiered storage sets to what a topic inherits from the broker's defaults. */
public final class TieredTopics {
  private TieredTopics() {}

  public static boolean isCompacted(SettingValues settings) {
    return settings.get(CLEANUP_POLICY).contains(CleanupPolicy.COMPACT);
  }

  /**
   * The reason why a topic cannot be tiered; empty if it can.
   *
   * @param settings the topic's, with the defaults
   */
  public static Optional<String> obstacle(TopicName name, SettingValues settings) {
    if (StateTopics.isInternal(name, settings) || name.equals(InternalTopics.SCHEMAS)) {
      return Optional.of("it is internal; the backup has offsets and schemas without that");
    }
    return settings.get(KEY_INDEX_ENABLE) && !isCompacted(settings)
        ? Optional.of(
            "its key index (%s) needs all records on the nodes, where only a compacted topic keeps them"
                .formatted(KEY_INDEX_ENABLE))
        : Optional.empty();
  }

  /**
   * Whether the broker's default for a setting does not count for a topic. A topic that cannot be
   * tiered does not inherit that. One that is tiered by its own setting does not inherit its
   * cleanup policy: on a node with another default, its history would vanish.
   */
  public static boolean ignoresDefault(
      Setting<?> setting, TopicName name, SettingValues own, SettingValues defaults) {
    if (!defaults.given().containsKey(setting.name())) {
      return false;
    }
    return setting == CLEANUP_POLICY
        ? own.get(REMOTE_STORAGE_ENABLE)
        : setting == REMOTE_STORAGE_ENABLE && obstacle(name, own.orElse(defaults)).isPresent();
  }

  /**
   * The settings in force after changes of a topic's own. The default policy counts once more when
   * tiering begins, or the topic's own policy is reset.
   */
  public static SettingValues afterChanges(
      TopicName name, SettingValues now, Map<String, String> changes, SettingValues defaults) {
    SettingValues own = now.with(changes);
    boolean takesDefaultPolicy =
        own.get(REMOTE_STORAGE_ENABLE)
            && (!now.get(REMOTE_STORAGE_ENABLE) || changes.containsKey(CLEANUP_POLICY.name()));
    return takesDefaultPolicy ? own.orElse(defaults) : inForce(name, own, defaults);
  }

  /** A topic's own settings, and the defaults that count for it. */
  public static SettingValues inForce(TopicName name, SettingValues own, SettingValues defaults) {
    SettingValues inherited = defaults;
    for (Setting<?> setting : List.of(CLEANUP_POLICY, REMOTE_STORAGE_ENABLE)) {
      if (ignoresDefault(setting, name, own, defaults)) {
        inherited = inherited.with(Map.of(setting.name(), ""));
      }
    }
    return own.orElse(inherited);
  }
}
