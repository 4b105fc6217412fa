package io.millrace.endpoint.session.cursor;

import org.jspecify.annotations.Nullable;

/**
 * The start position in one partition.
 *
 * @param leaderEpoch of the leader that served the record before it, -1 if unknown
 * @param proven whether the records before it are known to have existed
 * @param commonEndOffset up to here the log is unchanged since then, if that is below the offset
 * @param skipped the records before the offset that the client should have got; null for none
 * @param endOffset the end that the leader had, if it was asked for that; otherwise {@link
 *     Long#MAX_VALUE}
 */
public record StartPosition(
    long offset,
    int leaderEpoch,
    boolean proven,
    long commonEndOffset,
    @Nullable Skipped skipped,
    long endOffset) {
  /** The first offset and the cause of a gap that ends at a start position. */
  public record Skipped(long fromOffset, GapCause cause) {}

  /** The same start, with a gap for the offsets from this one on, if there are any. */
  public StartPosition afterGap(long fromOffset, GapCause cause) {
    Skipped gap = fromOffset < offset ? new Skipped(fromOffset, cause) : null;
    return new StartPosition(offset, leaderEpoch, proven, commonEndOffset, gap, endOffset);
  }

  public static StartPosition at(long offset) {
    return new StartPosition(offset, -1, false, Long.MAX_VALUE, null, Long.MAX_VALUE);
  }

  public StartPosition inEpoch(int epoch, long end) {
    return new StartPosition(offset, epoch, proven, commonEndOffset, skipped, end);
  }

  /** The position that an earlier reader has reached. */
  public static StartPosition resumed(long offset, int leaderEpoch, long commonEndOffset) {
    return new StartPosition(offset, leaderEpoch, true, commonEndOffset, null, Long.MAX_VALUE);
  }
}
