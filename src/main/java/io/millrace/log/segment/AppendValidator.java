package io.millrace.log.segment;

import io.millrace.log.AppendOutcome.Refused;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.record.BatchHeader;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The validation of a client's batch header before the leader appends the batch; {@link
 * RecordValidator} checks the records.
 *
 * <p>Threading: stateless.
 */
final class AppendValidator {
  private static final int HIGHEST_COMPRESSION_ID = 4;

  private AppendValidator() {}

  /** Checks header, size, CRC, record count and kind; null if the batch is valid. */
  static @Nullable Refused structure(ByteBuffer batch, LogConfig config) {
    int at = batch.position();
    int size = batch.remaining();
    if (size >= BatchHeader.SIZE_BYTES && size > config.maxMessageBytes()) {
      return tooLarge(size, config);
    }
    Refused broken = whole(batch);
    if (broken != null) {
      return broken;
    }
    int count = BatchHeader.recordCount(batch, at);
    int delta = BatchHeader.lastOffsetDelta(batch, at);
    if (count < 1 || delta != count - 1) {
      return refused(
          String.format(
              "the batch has %s records and last offset delta %s; expected at least 1 record, and a"
                  + " delta of one less than the count",
              count, delta));
    }
    if (BatchHeader.compressionId(batch, at) > HIGHEST_COMPRESSION_ID) {
      return new Refused(
          ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
          "the batch has compression type %s, expected 0 to %s"
              .formatted(BatchHeader.compressionId(batch, at), HIGHEST_COMPRESSION_ID));
    }
    if (BatchHeader.isControl(batch, at)) {
      return refused("the batch is a control batch, which only brokers write");
    }
    if (BatchHeader.hasDeleteHorizon(batch, at)) {
      return refused("the batch has a delete horizon, which only brokers set");
    }
    if (BatchHeader.isLogAppendTime(batch, at) && !config.logAppendTime()) {
      return new Refused(
          ErrorCode.INVALID_TIMESTAMP,
          "the batch has timestamp type LogAppendTime, which only brokers set; the topic uses"
              + " CreateTime");
    }
    return null;
  }

  /** Whether the header fits the buffer and names a known compression; the CRC is not checked. */
  static boolean isFramed(ByteBuffer batch) {
    return batch.remaining() >= BatchHeader.SIZE_BYTES
        && BatchHeader.sizeBytes(batch, batch.position()) == batch.remaining()
        && BatchHeader.compressionId(batch, batch.position()) <= HIGHEST_COMPRESSION_ID;
  }

  /** Checks that the buffer has exactly one undamaged batch; null if so. */
  static @Nullable Refused whole(ByteBuffer batch) {
    int at = batch.position();
    try {
      BatchHeader.requireValid(batch, at);
    } catch (StreamException e) {
      return new Refused(e.code(), String.valueOf(e.getMessage()));
    }
    if (BatchHeader.sizeBytes(batch, at) != batch.remaining()) {
      return refused(
          "the batch has %s of %s bytes; expected exactly one batch"
              .formatted(BatchHeader.sizeBytes(batch, at), batch.remaining()));
    }
    return null;
  }

  static Refused tooLarge(int size, LogConfig config) {
    return new Refused(
        ErrorCode.MESSAGE_TOO_LARGE,
        "the batch has %s bytes, the topic's max.message.bytes is %s"
            .formatted(size, config.maxMessageBytes()));
  }

  /** Whether the batch must be stored with another compression than the client's. */
  static boolean mustRewrite(ByteBuffer batch, LogConfig config) {
    return config.compression().isPresent()
        && config.compression().get().id() != BatchHeader.compressionId(batch, batch.position());
  }

  private static Refused refused(String reason) {
    return new Refused(ErrorCode.INVALID_RECORD, reason);
  }
}
