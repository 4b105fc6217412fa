package io.millrace.log.segment;

import io.millrace.log.AppendOutcome.Refused;
import io.millrace.log.Preparation;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.RequestSizes;
import io.millrace.record.BatchHeader;
import io.millrace.record.BatchRewriter;
import io.millrace.record.CompressionType;
import io.millrace.record.ForwardedMarkers;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The validation and recompression of one batch, by the topic's settings at one moment.
 *
 * <p>Threading: made on the log's owner thread, then one thread at a time.
 */
final class RecordPreparation implements Preparation {
  /** Validation alone counts as an expansion only beyond this ratio of compression. */
  private static final int USUAL_RATIO = 20;

  private final ByteBuffer batch;
  private final LogConfig config;
  private final LogLimits limits;
  private final long nowMs;
  private LongConsumer onExpansion = bytes -> {};
  private boolean isDone;
  private @Nullable Refused refusal;
  private @Nullable ByteBuffer recompressed;

  private RecordPreparation(ByteBuffer batch, LogState state, long nowMs) {
    this.batch = batch;
    this.config = state.config();
    this.limits = state.limits();
    this.nowMs = nowMs;
  }

  /** Null if the batch's records need not be read, or cannot be found. */
  static @Nullable RecordPreparation of(ByteBuffer batch, LogState state) {
    long nowMs = state.time().wallClockMs();
    return AppendValidator.isFramed(batch) && RecordValidator.isNeeded(batch, state.config(), nowMs)
        ? new RecordPreparation(batch, state, nowMs)
        : null;
  }

  boolean isFor(LogConfig present) {
    return config.equals(present);
  }

  @Override
  public boolean recompresses() {
    return AppendValidator.mustRewrite(batch, config);
  }

  @Override
  public void onExpansion(LongConsumer listener) {
    onExpansion = listener;
  }

  @Override
  public void run() {
    // A corrected timestamp comes with a new CRC, which would hide a corruption.
    if (AppendValidator.structure(batch, config) == null) {
      finish();
    }
  }

  /** Does the work for a batch of valid structure, unless it is done; null if the batch passes. */
  @Nullable Refused finish() {
    if (!isDone) {
      RecordValidator records = new RecordValidator(config, nowMs);
      refusal = records.check(batch, limits.decompressionBytes());
      if (refusal == null && (recompresses() || records.forwarded() != null)) {
        refusal = recompress(records.forwarded());
      }
      isDone = true;
      int stored = toStore().remaining() - batch.remaining();
      long inflated = records.decompressedBytes() - (long) USUAL_RATIO * batch.remaining();
      onExpansion.accept(Math.max(0, Math.max(stored, inflated)));
    }
    return refusal;
  }

  /** The batch in the topic's compression, once it has passed. */
  ByteBuffer toStore() {
    return recompressed == null ? batch : recompressed;
  }

  private @Nullable Refused recompress(@Nullable ForwardedMarkers forwarded) {
    int at = batch.position();
    CompressionType target =
        config.compression().orElse(CompressionType.ofId(BatchHeader.compressionId(batch, at)));
    ByteBuffer result;
    try {
      result =
          forwarded == null
              ? BatchRewriter.compressed(batch, at, target, limits.decompressionBytes())
              : BatchRewriter.ordinary(batch, at, forwarded, target, limits.decompressionBytes());
    } catch (StreamException e) {
      return new Refused(e.code(), String.valueOf(e.getMessage()));
    }
    if (result.remaining() > config.maxMessageBytes()) {
      return AppendValidator.tooLarge(result.remaining(), config);
    } else if (result.remaining() > Math.max(limits.batchBytes(), batch.remaining())) {
      return new Refused(
          ErrorCode.MESSAGE_TOO_LARGE,
          RequestSizes.batchTooLarge(result.remaining(), limits.batchBytes()));
    }
    recompressed = result;
    return null;
  }
}
