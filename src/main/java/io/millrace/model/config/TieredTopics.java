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

/** The kinds of tiered topics, and the limits to what they inherit from the broker's defaults. */
public final class TieredTopics {
  /** The settings with which a topic is never read from the object store. */
  private static final List<Setting<Boolean>> BACKUP_ONLY =
      List.of(KEY_INDEX_ENABLE, TopicSettings.ERASURE_ENABLE, TopicSettings.REMOTE_BACKUP_ONLY);

  private TieredTopics() {}

  public static boolean isCompacted(SettingValues settings) {
    return settings.get(CLEANUP_POLICY).contains(CleanupPolicy.COMPACT);
  }

  /** Whether every replica has all records, so that the object store is only a backup. */
  public static boolean keepsWholeLog(SettingValues settings) {
    return isCompacted(settings) || isBackupOnly(settings);
  }

  /** Whether a topic keeps its whole log although it is not compacted. */
  public static boolean isBackupOnly(SettingValues settings) {
    return backupOnlyCause(settings).isPresent() && !isCompacted(settings);
  }

  /** The first of a topic's settings by which it keeps its whole log, compaction aside. */
  public static Optional<Setting<Boolean>> backupOnlyCause(SettingValues settings) {
    for (Setting<Boolean> setting : BACKUP_ONLY) {
      if (settings.get(setting)) {
        return Optional.of(setting);
      }
    }
    return Optional.empty();
  }

  /** Whether the limits of the local log differ from those of retention. */
  public static boolean hasLocalRetention(SettingValues settings) {
    return settings.get(TopicSettings.LOCAL_RETENTION_MS) != TopicSettings.AS_RETENTION
        || settings.get(TopicSettings.LOCAL_RETENTION_BYTES) != TopicSettings.AS_RETENTION;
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
    return Optional.empty();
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
