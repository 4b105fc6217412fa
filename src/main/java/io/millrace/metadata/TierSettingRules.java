package io.millrace.metadata;

import static io.millrace.model.config.TopicSettings.CLEANUP_POLICY;
import static io.millrace.model.config.TopicSettings.REMOTE_LOG_COPY_DISABLE;
import static io.millrace.model.config.TopicSettings.REMOTE_LOG_DELETE_ON_DISABLE;
import static io.millrace.model.config.TopicSettings.REMOTE_STORAGE_ENABLE;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.config.RemoteSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TieredTopics;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Validation of the topic settings of tiered storage, with Kafka's refusals.
 *
 * <p>Invariant: a topic with pointers has {@code remote.storage.enable=true} as its own setting, so
 * that no default of a node decides whether it is tiered or compacted.
 */
final class TierSettingRules {
  private final NodeSettings broker;

  TierSettingRules(NodeSettings broker) {
    this.broker = broker;
  }

  /**
   * Checks changes, and adds those that keep the invariant.
   *
   * @param now the topic's own settings
   * @throws StreamException INVALID_CONFIG if a change is not allowed
   */
  void check(ClusterImage image, TopicName name, SettingValues now, Map<String, String> changes) {
    SettingValues defaults = broker.topicDefaults();
    SettingValues own = now.with(changes);
    boolean hasPointers =
        now.get(REMOTE_STORAGE_ENABLE)
            && image.topic(name).filter(image.tiers()::hasPointers).isPresent();
    SettingValues before = TieredTopics.inForce(name, now, defaults);
    SettingValues next = TieredTopics.afterChanges(name, now, changes, defaults);
    if (!next.get(REMOTE_STORAGE_ENABLE)) {
      if (now.get(REMOTE_STORAGE_ENABLE) && !next.get(REMOTE_LOG_DELETE_ON_DISABLE)) {
        throw invalid(
            "turning %s off deletes the records of '%s' that only the object store has; confirm that with %s=true, or only stop the uploads with %s=true"
                .formatted(
                    REMOTE_STORAGE_ENABLE,
                    name,
                    REMOTE_LOG_DELETE_ON_DISABLE,
                    REMOTE_LOG_COPY_DISABLE));
      }
      return;
    }
    if (own.get(REMOTE_STORAGE_ENABLE) && !now.get(REMOTE_STORAGE_ENABLE)) {
      requireStore(image, broker);
    }
    Optional<String> obstacle = TieredTopics.obstacle(name, next);
    if (obstacle.isPresent()) {
      throw invalid(
          "topic '%s' cannot have %s=true: %s"
              .formatted(name, REMOTE_STORAGE_ENABLE, obstacle.get()));
    }
    if (hasPointers && TieredTopics.isCompacted(next) != TieredTopics.isCompacted(before)) {
      throw invalid(
          "compaction cannot be turned on or off while topic '%s' has records in the object store; turning %s off first would delete those that only the store has"
              .formatted(name, REMOTE_STORAGE_ENABLE));
    }
    checkLocal(next, changes, TopicSettings.LOCAL_RETENTION_MS, TopicSettings.RETENTION_MS);
    checkLocal(next, changes, TopicSettings.LOCAL_RETENTION_BYTES, TopicSettings.RETENTION_BYTES);
    if (hasPointers || own.get(REMOTE_STORAGE_ENABLE)) {
      changes.putAll(pinned(own, next));
    }
    // Local retention begins only on request, and not because the index is off for a moment.
    if (before.get(REMOTE_STORAGE_ENABLE)
        && TieredTopics.isBackupOnly(before)
        && !TieredTopics.keepsWholeLog(next)) {
      changes.putIfAbsent(TopicSettings.REMOTE_BACKUP_ONLY.name(), "true");
    }
  }

  /** The changes by which a tiered topic no longer depends on the defaults for the invariant. */
  static Map<String, String> pinned(SettingValues own, SettingValues inForce) {
    Map<String, String> inherited = new HashMap<>();
    for (Setting<?> setting : List.of(REMOTE_STORAGE_ENABLE, CLEANUP_POLICY)) {
      if (!inForce.get(setting).equals(own.get(setting))) {
        inherited.put(setting.name(), inForce.given().getOrDefault(setting.name(), ""));
      }
    }
    return own.effective(inherited);
  }

  /**
   * Checks that the cluster has an object store. A single node always has one.
   *
   * @throws StreamException INVALID_CONFIG
   */
  static void requireStore(ClusterImage image, NodeSettings broker) {
    if (!image.voters().isEmpty() && broker.get(RemoteSettings.STORAGE_URL).isEmpty()) {
      throw invalid(
          "this cluster has no object store for %s; start all nodes with the same %s"
              .formatted(REMOTE_STORAGE_ENABLE, RemoteSettings.STORAGE_URL));
    }
  }

  /** Values that are stored already do not stand in the way of other changes. */
  private static void checkLocal(
      SettingValues next, Map<String, String> changes, Setting<Long> local, Setting<Long> total) {
    long kept = next.get(local);
    long limit = next.get(total);
    if (kept == TopicSettings.AS_RETENTION
        || Stream.of(local, total, REMOTE_STORAGE_ENABLE, REMOTE_LOG_COPY_DISABLE)
            .noneMatch(setting -> changes.containsKey(setting.name()))) {
      return;
    }
    if (limit >= 0 && (kept < 0 || kept > limit)) {
      throw invalid(
          "%s would be %s, expected 0 to %s (%s), or -2 for that value; change both together"
              .formatted(local, kept, limit, total));
    } else if (next.get(REMOTE_LOG_COPY_DISABLE) && kept != limit) {
      throw invalid(
          "%s would be %s, expected %s (%s) or -2: with %s=true, records stay on the nodes until retention deletes them"
              .formatted(local, kept, limit, total, REMOTE_LOG_COPY_DISABLE));
    }
  }

  private static StreamException invalid(String sentence) {
    return new StreamException(ErrorCode.INVALID_CONFIG, sentence);
  }
}
