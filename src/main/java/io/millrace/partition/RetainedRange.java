package io.millrace.partition;

import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;

/**
 * The records that the retention of a partition keeps at one moment.
 *
 * @param fromOffset the log has retention.bytes from this offset on; 0 if it is smaller
 * @param fromTimeMs older records have expired
 * @param agesFromAppend see {@link TopicSettings#agesFromAppend}
 */
public record RetainedRange(long fromOffset, long fromTimeMs, boolean agesFromAppend) {
  public static RetainedRange of(
      SettingValues topic, long startOffset, long sizeBytes, long nowMs) {
    long maxAgeMs = TopicSettings.queueRetentionMs(topic);
    long maxBytes = topic.get(TopicSettings.RETENTION_BYTES);
    boolean isFull =
        topic.get(TopicSettings.CLEANUP_POLICY).contains(TopicSettings.CleanupPolicy.DELETE)
            && maxBytes >= 0
            && sizeBytes >= maxBytes;
    return new RetainedRange(
        isFull ? startOffset : 0,
        maxAgeMs < 0 ? Long.MIN_VALUE : nowMs - maxAgeMs,
        TopicSettings.agesFromAppend(topic));
  }
}
