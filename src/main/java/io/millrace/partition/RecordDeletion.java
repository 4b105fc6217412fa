package io.millrace.partition;

import io.millrace.log.LogTask;
import io.millrace.model.ErrorCode;
import io.millrace.model.TopicName;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.StateTopics;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.config.TopicSettings.CleanupPolicy;
import java.util.List;
import java.util.Optional;

/** The result of raising a partition's log start offset. */
public sealed interface RecordDeletion {
  /** The reason for refusing to delete records by offset from a compacted topic. */
  String COMPACTED =
      "cannot delete records by offset: the topic's cleanup.policy is compact, which keeps the last"
          + " record of each key; add delete to the policy to allow it";

  /** The deletion was refused; nothing was changed. */
  record Refused(ErrorCode error, String reason) implements RecordDeletion {}

  /**
   * The log start offset is raised. It is durable, and may be acknowledged, once the task has run
   * and the partition's progress is checkpointed.
   */
  record Raised(long logStartOffset, LogTask<?> task) implements RecordDeletion {}

  /** Nothing was changed: {@link PartitionTier#commitStart} comes first, then the request again. */
  record ByPointer(long logStartOffset) implements RecordDeletion {}

  /**
   * Why the records before an offset cannot be deleted: the topic holds the state of the server or
   * keeps the last record of each key, or the offset is beyond what is committed and decided.
   */
  static Optional<Refused> refusal(
      TopicName topic,
      SettingValues settings,
      long beforeOffset,
      long lastStableOffset,
      long highWatermark) {
    if (StateTopics.holdsState(topic, settings)) {
      return Optional.of(
          new Refused(
              ErrorCode.POLICY_VIOLATION,
              StateTopics.describe(topic) + "; its records cannot be deleted"));
    }
    if (settings.get(TopicSettings.DELETION_PROTECTION)) {
      return Optional.of(
          new Refused(ErrorCode.POLICY_VIOLATION, TopicSettings.protectedFromDeletion(topic)));
    }
    List<CleanupPolicy> policy = settings.get(TopicSettings.CLEANUP_POLICY);
    if (policy.contains(CleanupPolicy.COMPACT) && !policy.contains(CleanupPolicy.DELETE)) {
      return Optional.of(new Refused(ErrorCode.POLICY_VIOLATION, COMPACTED));
    }
    if (beforeOffset < 0 || beforeOffset > lastStableOffset) {
      return Optional.of(
          new Refused(
              ErrorCode.OFFSET_OUT_OF_RANGE,
              "cannot delete before offset "
                  + beforeOffset
                  + ": expected 0 to the "
                  + (lastStableOffset < highWatermark
                      ? "first offset of an open transaction "
                      : "high watermark ")
                  + lastStableOffset));
    }
    return Optional.empty();
  }
}
