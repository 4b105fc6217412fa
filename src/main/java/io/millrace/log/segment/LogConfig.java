package io.millrace.log.segment;

import io.millrace.model.TopicPartition;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.config.TopicSettings.BrokerCompression;
import io.millrace.model.config.TopicSettings.TimestampType;
import io.millrace.record.CompressionType;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * The topic settings that a log uses, looked up once.
 *
 * @param compression the compression of stored batches; empty to keep the producer's
 */
record LogConfig(
    int maxMessageBytes,
    boolean logAppendTime,
    long timestampBeforeMaxMs,
    long timestampAfterMaxMs,
    boolean validateRecords,
    boolean isErasable,
    Optional<CompressionType> compression,
    int segmentBytes,
    long segmentMs,
    long segmentJitterMs,
    int indexIntervalBytes,
    int indexBytes,
    long retentionMs,
    boolean agesFromAppend,
    long retentionBytes,
    long queueRetentionMs,
    CompactionSettings compaction) {
  static LogConfig of(SettingValues topic) {
    CompactionSettings compaction = CompactionSettings.of(topic);
    return new LogConfig(
        topic.get(TopicSettings.MAX_MESSAGE_BYTES),
        topic.get(TopicSettings.MESSAGE_TIMESTAMP_TYPE) == TimestampType.LOG_APPEND_TIME,
        topic.get(TopicSettings.MESSAGE_TIMESTAMP_BEFORE_MAX_MS),
        topic.get(TopicSettings.MESSAGE_TIMESTAMP_AFTER_MAX_MS),
        // An index would miss the keys of records that cannot be read.
        topic.get(TopicSettings.VALIDATE_RECORDS) || topic.get(TopicSettings.KEY_INDEX_ENABLE),
        topic.get(TopicSettings.ERASURE_ENABLE),
        stored(topic.get(TopicSettings.COMPRESSION_TYPE)),
        TopicSettings.segmentBytes(topic),
        compaction.compacts()
            ? Math.min(topic.get(TopicSettings.SEGMENT_MS), compaction.maxLagMs())
            : topic.get(TopicSettings.SEGMENT_MS),
        topic.get(TopicSettings.SEGMENT_JITTER_MS),
        topic.get(TopicSettings.INDEX_INTERVAL_BYTES),
        topic.get(TopicSettings.SEGMENT_INDEX_BYTES),
        topic.get(TopicSettings.RETENTION_MS),
        TopicSettings.agesFromAppend(topic),
        topic.get(TopicSettings.RETENTION_BYTES),
        topic.get(TopicSettings.QUEUE_RETENTION_MS),
        compaction);
  }

  /** Whether records are deleted by their age. */
  boolean expires() {
    return compaction.deletes() && retentionMs >= 0;
  }

  /**
   * The maximum age of a segment's first record before a new segment is created. With
   * segment.jitter.ms it differs from segment to segment, so that partitions which were created
   * together do not roll at the same time.
   */
  long segmentMs(TopicPartition partition, long baseOffset) {
    long mostJitterMs = Math.min(segmentJitterMs, segmentMs);
    return mostJitterMs == 0
        ? segmentMs
        : segmentMs
            - new SplittableRandom(31L * partition.hashCode() + baseOffset).nextLong(mostJitterMs);
  }

  private static Optional<CompressionType> stored(BrokerCompression setting) {
    return switch (setting) {
      case PRODUCER -> Optional.empty();
      case UNCOMPRESSED -> Optional.of(CompressionType.NONE);
      case GZIP -> Optional.of(CompressionType.GZIP);
      case SNAPPY -> Optional.of(CompressionType.SNAPPY);
      case LZ4 -> Optional.of(CompressionType.LZ4);
      case ZSTD -> Optional.of(CompressionType.ZSTD);
    };
  }
}
