package io.millrace.log;

import io.millrace.model.ErrorCode;
import io.millrace.model.RecordError;
import java.util.List;

/** The result of an append on the leader. */
public sealed interface AppendOutcome {
  /**
   * Written (not yet durable).
   *
   * @param baseOffset offset of the batch's first record
   * @param lastOffset offset of its last record
   * @param logAppendTimeMs the broker's time if the topic stamps LogAppendTime, else -1
   */
  record Appended(long baseOffset, long lastOffset, long logAppendTimeMs)
      implements AppendOutcome {}

  /**
   * A resend of an idempotent producer whose batch is already in the log. It is acknowledged under
   * the same conditions as the original.
   *
   * @param baseOffset offset of the original's first record, or {@link #UNKNOWN_OFFSET}
   * @param lastOffset offset of its last record, or a later one if that is unknown
   * @param logAppendTimeMs the log append time of the original
   */
  record Duplicate(long baseOffset, long lastOffset, long logAppendTimeMs)
      implements AppendOutcome {
    public static final long UNKNOWN_OFFSET = -1;
  }

  /**
   * The batch would begin a transaction, and nobody has confirmed that the producer's transaction
   * has this partition. Nothing was written; append it again as {@link
   * io.millrace.model.AppendOrigin#VERIFIED_CLIENT} once its coordinator has.
   */
  record Unverified(long producerId, short producerEpoch) implements AppendOutcome {}

  /**
   * A message id of the batch is in the log, perhaps not yet committed; nothing was written.
   *
   * @param index of the id among those of the batch
   * @param isSame whether the stored message has the same content
   * @param firstOffset of the stored message
   * @param timeMs when it was appended
   */
  record Repeated(int index, boolean isSame, long firstOffset, long timeMs)
      implements AppendOutcome {}

  /** A client's condition does not hold; nothing was written. */
  record Conflict(String reason, long actualOffset) implements AppendOutcome {}

  /**
   * Nothing was written.
   *
   * @param reason what was wrong and what was expected
   * @param recordErrors the invalid records, or the first of many; empty if the error is not about
   *     records
   */
  record Refused(ErrorCode error, String reason, List<RecordError> recordErrors)
      implements AppendOutcome {
    public Refused(ErrorCode error, String reason) {
      this(error, reason, List.of());
    }
  }
}
