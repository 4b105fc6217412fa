package io.millrace.log.segment;

import io.millrace.log.Disk;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicId;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.SettingValues;
import java.nio.file.Path;

/**
 * The parameters for opening a log.
 *
 * @param directory the partition's directory, created if it is missing; the caller must sync its
 *     parent
 * @param partition the partition's name for messages
 * @param topicId must be the one in {@code partition.meta}
 * @param topicSettings the topic's settings
 * @param lastStop how the previous process stopped; {@link LastStop#CLEAN} for a new log
 * @param recoveryPoint the offset below which all records are known to be durable; {@link
 *     #UNKNOWN_OFFSET} if there is none
 * @param logStartOffset the log start offset of the checkpoint; {@link #UNKNOWN_OFFSET} for the
 *     first offset in the log
 * @param exit takes the records that the log gives up
 */
public record OpenRequest(
    Disk disk,
    Path directory,
    TopicPartition partition,
    TopicId topicId,
    SettingValues topicSettings,
    LogLimits limits,
    TimeSource time,
    LastStop lastStop,
    long recoveryPoint,
    long logStartOffset,
    SegmentExit exit) {
  public static final long UNKNOWN_OFFSET = -1;

  /** The request for a log that deletes the records which it gives up. */
  public OpenRequest(
      Disk disk,
      Path directory,
      TopicPartition partition,
      TopicId topicId,
      SettingValues topicSettings,
      LogLimits limits,
      TimeSource time,
      LastStop lastStop,
      long recoveryPoint,
      long logStartOffset) {
    this(
        disk,
        directory,
        partition,
        topicId,
        topicSettings,
        limits,
        time,
        lastStop,
        recoveryPoint,
        logStartOffset,
        SegmentExit.NONE);
  }
}
