package io.millrace.link;

import io.millrace.model.EpochEnd;
import io.millrace.model.link.LagCause;
import java.nio.ByteBuffer;

/** The reply to a {@link SourceRequest}. */
public sealed interface SourceReply {
  /**
   * The stored batches below the high watermark; the last one may be cut off.
   *
   * @param slowedBy the limit that has delayed fetches lately
   */
  record Fetched(ByteBuffer batches, long highWatermark, long logStartOffset, LagCause slowedBy)
      implements SourceReply {}

  /**
   * The end at the source of the mirror's last epoch, or of the largest one below it (KIP-320).
   *
   * @param leaderEpoch the source's present one
   * @param end -1 in both parts if the source keeps no epochs
   * @param logStartOffset 0 if it was not asked for
   * @param tellsCopiedEnd whether the source was promoted, and is known to end a deleted epoch
   *     where its copying ended and not at its first segment
   */
  record EpochEnded(int leaderEpoch, EpochEnd end, long logStartOffset, boolean tellsCopiedEnd)
      implements SourceReply {
    public EpochEnded(int leaderEpoch, EpochEnd end) {
      this(leaderEpoch, end, 0, false);
    }
  }

  /** The source's log does not have the offset. */
  record OutOfRange(long logStartOffset) implements SourceReply {}

  /** The request can be made again later. */
  record Failed(LagCause cause, String reason) implements SourceReply {}
}
