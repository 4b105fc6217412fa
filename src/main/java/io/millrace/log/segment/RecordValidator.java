package io.millrace.log.segment;

import io.millrace.log.AppendOutcome.Refused;
import io.millrace.model.ErrorCode;
import io.millrace.model.PublicReason;
import io.millrace.model.RecordError;
import io.millrace.model.StreamException;
import io.millrace.record.BatchHeader;
import io.millrace.record.CompressedFrame;
import io.millrace.record.ForwardedMarkers;
import io.millrace.record.RecordReader;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The validation of the records in a client's batch. It also corrects the newest timestamp in the
 * batch's header, which retention and searches by time depend on. Reading the records takes time in
 * proportion to their number, and decompression, so it is done only for batches that need it.
 *
 * <p>Threading: one thread at a time.
 */
final class RecordValidator {
  /**
   * A newest timestamp this close to the broker's clock is trusted. Faulty clients leave it unset,
   * or compute it only from records with an explicit timestamp and stamp the others with their
   * clock: then a header close to the present time is wrong by no more than this. Batches of live
   * producers arrive sooner.
   */
  static final long BELIEVED_WITHIN_MS = 10_000;

  /** The maximum number of invalid records that an answer lists. */
  static final int MAX_ERRORS = 1_000;

  private final LogConfig config;
  private final long nowMs;
  private final List<RecordError> errors = new ArrayList<>(0);
  private ErrorCode error = ErrorCode.INVALID_RECORD;
  private int refused;
  private long decompressedBytes;
  private final ForwardedMarkers forwarded;
  private boolean hasForwarded;
  private long newestMs = Segment.NO_TIMESTAMP;

  RecordValidator(LogConfig config, long nowMs) {
    this.forwarded = new ForwardedMarkers(config.isErasable(), config.compaction().compacts());
    this.config = config;
    this.nowMs = nowMs;
  }

  /** Whether the topic's settings or the batch's header require a check of every record. */
  static boolean isNeeded(ByteBuffer batch, LogConfig config, long nowMs) {
    return config.validateRecords()
        || config.isErasable()
        || config.compaction().compacts()
        || config.logAppendTime()
        || AppendValidator.mustRewrite(batch, config)
        || !hasCredibleTimes(batch, config, nowMs)
        || !CompressedFrame.isCommon(batch, batch.position());
  }

  private static boolean hasCredibleTimes(ByteBuffer batch, LogConfig config, long nowMs) {
    int at = batch.position();
    long first = BatchHeader.baseTimestampMs(batch, at);
    long newest = BatchHeader.maxTimestampMs(batch, at);
    boolean isSingle = BatchHeader.recordCount(batch, at) == 1 && first == newest;
    boolean isOfNow = first <= newest && Math.abs(newest - nowMs) <= BELIEVED_WITHIN_MS;
    return (isSingle || isOfNow)
        && isAllowed(first, config, nowMs)
        && isAllowed(newest, config, nowMs);
  }

  private static boolean isAllowed(long timestampMs, LogConfig config, long nowMs) {
    long ahead = timestampMs - nowMs;
    return timestampMs == Segment.NO_TIMESTAMP
        || (timestampMs >= 0
            && ahead <= config.timestampAfterMaxMs()
            && -ahead <= config.timestampBeforeMaxMs());
  }

  /** Checks all records; null if they are valid, and then the header has their newest timestamp. */
  @Nullable Refused check(ByteBuffer batch, long decompressionBytes) {
    int at = batch.position();
    try (RecordReader reader = RecordReader.of(batch, at, decompressionBytes)) {
      try {
        readAll(reader);
      } finally {
        decompressedBytes = reader.decompressedBytes();
      }
    } catch (StreamException e) {
      return new Refused(
          e.code() == ErrorCode.CORRUPT_MESSAGE ? ErrorCode.INVALID_RECORD : e.code(),
          e.getMessage()
              + (e.code() == ErrorCode.MESSAGE_TOO_LARGE ? " (decompression.max.bytes)" : ""));
    }
    if (refused > 0) {
      return refusal();
    }
    if (!config.logAppendTime() && newestMs != BatchHeader.maxTimestampMs(batch, at)) {
      BatchHeader.setMaxTimestamp(batch, at, newestMs);
    }
    return null;
  }

  long decompressedBytes() {
    return decompressedBytes;
  }

  /** The reader checks that the offsets are contiguous. */
  private void readAll(RecordReader reader) {
    for (int index = 0; reader.advance(); index++) {
      long timestampMs = reader.timestampMs();
      newestMs = Math.max(newestMs, timestampMs);
      boolean isDropped = forwarded.drops(reader);
      hasForwarded |= isDropped || forwarded.strips(reader);
      if (config.compaction().compacts() && reader.keySizeBytes() < 0 && !isDropped) {
        refuse(index, PublicReason.NO_KEY);
      } else if (!config.logAppendTime() && !isAllowed(timestampMs, config, nowMs)) {
        error = ErrorCode.INVALID_TIMESTAMP;
        refuse(index, outOfBounds(timestampMs, config, nowMs));
      }
    }
  }

  /** The change that the checked batch needs; null if it has no forwarded marker. */
  @Nullable ForwardedMarkers forwarded() {
    return hasForwarded ? forwarded : null;
  }

  private void refuse(int index, String reason) {
    refused++;
    if (errors.size() < MAX_ERRORS) {
      errors.add(new RecordError(index, "record " + index + " of the batch " + reason));
    }
  }

  private Refused refusal() {
    String first = errors.get(0).reason();
    String reason = refused == 1 ? first : first + " (and " + (refused - 1) + " more records)";
    return new Refused(error, reason, List.copyOf(errors));
  }

  private static String outOfBounds(long timestampMs, LogConfig config, long nowMs) {
    if (timestampMs < 0) {
      return "has timestamp " + timestampMs + ", expected 0 or later (ms since 1970), or -1";
    }
    long ahead = timestampMs - nowMs;
    return "has timestamp %s, %s the broker's clock, which shows %s; the topic allows %s ms ahead and %s ms before; the producer's clock or the broker's may be wrong"
        .formatted(
            timestampMs,
            ahead > 0 ? ahead + " ms ahead of" : -ahead + " ms before",
            Instant.ofEpochMilli(nowMs),
            config.timestampAfterMaxMs(),
            config.timestampBeforeMaxMs());
  }
}
