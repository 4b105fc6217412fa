package io.millrace.model.config;

import io.millrace.model.config.TopicSettings.CleanupPolicy;
import java.util.stream.Stream;

/**
 * The ways in which a change of a topic's settings deletes records that it would have kept.
 *
 * @param maxAgeMs the new limit of age if it is lower, else -1
 * @param maxBytes the new limit of a partition's size if it is lower, else -1
 * @param compacts whether compaction begins, or removes records or tombstones sooner
 * @param leavesStore whether tiering ends
 */
public record RetentionChange(long maxAgeMs, long maxBytes, boolean compacts, boolean leavesStore) {
  /** The change between two sets of settings in force. */
  public static RetentionChange between(SettingValues before, SettingValues after) {
    boolean compactsSooner =
        !has(before, CleanupPolicy.COMPACT)
            || Stream.of(TopicSettings.MIN_COMPACTION_LAG_MS, TopicSettings.DELETE_RETENTION_MS)
                .anyMatch(lag -> after.get(lag) < before.get(lag));
    long maxAgeMs = lowered(TopicSettings.RETENTION_MS, before, after);
    long forQueuesMs = TopicSettings.queueRetentionMs(after);
    return new RetentionChange(
        maxAgeMs < 0 && forQueuesMs < TopicSettings.queueRetentionMs(before)
            ? forQueuesMs
            : maxAgeMs,
        lowered(TopicSettings.RETENTION_BYTES, before, after),
        has(after, CleanupPolicy.COMPACT) && compactsSooner,
        before.get(TopicSettings.REMOTE_STORAGE_ENABLE)
            && !after.get(TopicSettings.REMOTE_STORAGE_ENABLE));
  }

  /**
   * This change, with the records that only their late append has kept. Even a longer retention
   * deletes those, once it is given. Only a preview can tell whether a topic has any.
   */
  public RetentionChange withOldTimestamps(SettingValues before, SettingValues after) {
    return maxAgeMs < 0
            && TopicSettings.agesFromAppend(before)
            && !TopicSettings.agesFromAppend(after)
        ? new RetentionChange(
            TopicSettings.queueRetentionMs(after), maxBytes, compacts, leavesStore)
        : this;
  }

  public boolean keepsLess() {
    return maxAgeMs >= 0 || maxBytes >= 0 || compacts || leavesStore;
  }

  private static boolean has(SettingValues settings, CleanupPolicy policy) {
    return settings.get(TopicSettings.CLEANUP_POLICY).contains(policy);
  }

  private static long lowered(Setting<Long> limit, SettingValues before, SettingValues after) {
    long now = has(before, CleanupPolicy.DELETE) ? before.get(limit) : -1;
    long next = has(after, CleanupPolicy.DELETE) ? after.get(limit) : -1;
    return next >= 0 && (now < 0 || next < now) ? next : -1;
  }
}
