package io.millrace.group;

import io.millrace.model.config.GroupSettings;
import io.millrace.model.config.LogSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.ShareSettings;

/** The settings that apply to all groups. */
record GroupConfig(
    int minSessionTimeoutMs,
    int maxSessionTimeoutMs,
    int initialRebalanceDelayMs,
    int newMemberJoinTimeoutMs,
    int maxSize,
    int maxStreamsSize,
    int maxShareSize,
    int offsetMetadataMaxBytes,
    long offsetsRetentionMs,
    boolean isOffsetsRetentionGiven,
    int offsetsCheckIntervalMs,
    int maxProducers) {
  private static final long MS_PER_MINUTE = 60_000;

  static GroupConfig of(SettingValues settings) {
    return new GroupConfig(
        settings.get(GroupSettings.GROUP_MIN_SESSION_TIMEOUT_MS),
        settings.get(GroupSettings.GROUP_MAX_SESSION_TIMEOUT_MS),
        settings.get(GroupSettings.GROUP_INITIAL_REBALANCE_DELAY_MS),
        settings.get(GroupSettings.GROUP_NEW_MEMBER_JOIN_TIMEOUT_MS),
        settings.get(GroupSettings.GROUP_MAX_SIZE),
        settings.get(GroupSettings.GROUP_STREAMS_MAX_SIZE),
        settings.get(ShareSettings.GROUP_SHARE_MAX_SIZE),
        settings.get(GroupSettings.OFFSET_METADATA_MAX_BYTES),
        settings.get(GroupSettings.OFFSETS_RETENTION_MINUTES) * MS_PER_MINUTE,
        settings.isGiven(GroupSettings.OFFSETS_RETENTION_MINUTES),
        settings.get(GroupSettings.OFFSETS_RETENTION_CHECK_INTERVAL_MS),
        settings.get(LogSettings.MAX_PRODUCER_IDS_PER_PARTITION));
  }
}
