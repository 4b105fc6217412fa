package io.millrace.client;

import io.millrace.model.Acks;
import io.millrace.model.config.SettingValues;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import java.util.concurrent.TimeUnit;

/**
 * The limits by which a producer fills its batches.
 *
 * @param batchBytes a batch is full at this size
 * @param grownBytes the most that a full batch grows to while it cannot be sent; 0 if none does
 * @param lingerNanos how long a batch that is not full waits for more records
 * @param maxRequestBytes no record may be larger
 */
record BatchLimits(
    CompressionType compression,
    int batchBytes,
    int grownBytes,
    long lingerNanos,
    int maxRequestBytes) {
  /** Larger batches gain no speed, and a reader of one record has to fetch its whole batch. */
  private static final int MAX_GROWN_BYTES = 256 * 1024;

  /** The fewest grown batches that fit into {@code buffer.memory}. */
  private static final int GROWN_PER_BUFFER = 16;

  static BatchLimits of(SettingValues settings) {
    int maxRequestBytes = settings.get(ProducerSettings.MAX_REQUEST_SIZE);
    long shareBytes = settings.get(ProducerSettings.BUFFER_MEMORY) / GROWN_PER_BUFFER;
    // Without acks, a batch that is too large would be lost.
    boolean grows =
        !settings.given().containsKey(ProducerSettings.BATCH_SIZE.name())
            && ProducerSettings.acks(settings) != Acks.NONE;
    return new BatchLimits(
        settings.get(ProducerSettings.COMPRESSION_TYPE),
        Math.min(settings.get(ProducerSettings.BATCH_SIZE), maxRequestBytes),
        grows ? (int) Math.min(Math.min(MAX_GROWN_BYTES, maxRequestBytes), shareBytes) : 0,
        TimeUnit.MILLISECONDS.toNanos(settings.get(ProducerSettings.LINGER_MS)),
        maxRequestBytes);
  }

  /** The most memory of a batch, unless it has a single record that is larger. */
  int maxMemoryBytes() {
    return Math.max(batchBytes, grownBytes);
  }

  /**
   * The memory for a batch of this size. A batch that is large enough to open its codec takes at
   * least {@code batch.size}, which bounds the number of open codecs.
   */
  long memoryFor(long sizeBytes) {
    boolean hasCodec =
        compression != CompressionType.NONE && sizeBytes >= RecordBatchBuilder.CODEC_PIECE_BYTES;
    long usualBytes = Math.max(ArrayPool.sizeFor(sizeBytes), hasCodec ? batchBytes : 0);
    return Math.max(sizeBytes, Math.min(usualBytes, maxMemoryBytes()));
  }
}
