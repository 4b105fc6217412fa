package io.millrace.model;

import java.util.List;

/**
 * The result of appending one batch.
 *
 * @param error NONE if the batch is appended and its acks are satisfied
 * @param reason what was wrong and what was expected; empty if nothing was
 * @param baseOffset the offset of the first record, -1 on error; but see {@link #actualOffset}
 * @param logAppendTimeMs the broker's time with message.timestamp.type=LogAppendTime, else -1
 * @param logStartOffset the partition's log start offset, -1 if unknown: with UNKNOWN_PRODUCER_ID
 *     it tells a producer whether its records were deleted, so that it can continue
 * @param leaderEpoch the epoch in which the batch was appended, and for acks=all committed; -1 on
 *     error
 * @param recordErrors the records that caused the refusal, if it was caused by single records.
 *     Always empty from another node: only Kafka clients get them, directly from the leader
 */
public record BatchResult(
    ErrorCode error,
    String reason,
    long baseOffset,
    long logAppendTimeMs,
    long logStartOffset,
    int leaderEpoch,
    List<RecordError> recordErrors) {
  public BatchResult(
      ErrorCode error,
      String reason,
      long baseOffset,
      long logAppendTimeMs,
      long logStartOffset,
      int leaderEpoch) {
    this(error, reason, baseOffset, logAppendTimeMs, logStartOffset, leaderEpoch, List.of());
  }

  public static BatchResult failed(ErrorCode error, String reason) {
    return failed(error, reason, List.of());
  }

  public static BatchResult failed(ErrorCode error, String reason, List<RecordError> recordErrors) {
    return new BatchResult(error, reason, -1, -1, -1, -1, recordErrors);
  }

  /** The result of a batch whose {@link ClientCondition} does not hold. */
  public static BatchResult conflict(String reason, long actualOffset) {
    return new BatchResult(ErrorCode.APPEND_CONDITION_FAILED, reason, actualOffset, -1, -1, -1);
  }

  /**
   * After a {@link #conflict}: the key's latest offset, -1 if it is absent, or the log end offset.
   */
  public long actualOffset() {
    return baseOffset;
  }

  /**
   * The result of a batch with a message id that is committed already; nothing was written. The
   * endpoint turns it into a success if the content is the same.
   *
   * @param index of that id among those of the batch
   * @param firstOffset where the message is; -1 if it has other content
   */
  public static BatchResult repeated(int index, long firstOffset, long logAppendTimeMs) {
    String reason =
        firstOffset < 0
            ? "the message id was already used for other keys or values; give each message its own"
            : "";
    return new BatchResult(
        ErrorCode.MESSAGE_ID_REUSED, reason, firstOffset, logAppendTimeMs, -1, index);
  }

  /** After {@link #repeated}: which of the batch's ids is meant. */
  public int messageIndex() {
    return leaderEpoch;
  }

  /** After {@link #repeated}: whether the stored message has the same content. */
  public boolean isSameMessage() {
    return baseOffset >= 0;
  }

  /** A copy with the partition's log start offset. */
  public BatchResult withLogStartOffset(long offset) {
    return offset == logStartOffset
        ? this
        : new BatchResult(
            error, reason, baseOffset, logAppendTimeMs, offset, leaderEpoch, recordErrors);
  }

  /**
   * The receiver of the result, called exactly once on the owner thread, possibly before the append
   * returns.
   */
  @FunctionalInterface
  public interface Listener {
    void onProduced(BatchResult batchResult);
  }
}
