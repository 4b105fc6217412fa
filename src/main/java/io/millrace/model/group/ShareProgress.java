package io.millrace.model.group;

/**
 * The progress of a queue in one partition. Every offset below the start is finished, and none from
 * the end on has been looked at; between them an offset is finished unless a run has it.
 *
 * @param logEpoch the leader epoch of the log's newest batch, by which a later leader notices that
 *     records below the end were lost; -1 for none
 * @param longestLockMs of the records that are given, or were given last; 0 until one is given or
 *     purged
 * @param unfinished the number of records in runs
 * @param deadLetters the number of records that have ended as dead letters
 */
public record ShareProgress(
    long startOffset,
    long endOffset,
    int logEpoch,
    int longestLockMs,
    long unfinished,
    long deadLetters) {
  /** The progress of a queue that begins at this offset. */
  public static ShareProgress at(long offset) {
    return new ShareProgress(offset, offset, -1, 0, 0, 0);
  }

  /** Whether records behind the start are finished. */
  public boolean hasFinishedAhead() {
    return endOffset - startOffset > unfinished;
  }

  /**
   * Whether records were given out, purged or finished out of turn since the start was set. A
   * leader also stores the progress of a queue that it has only looked at.
   */
  public boolean isInUse() {
    return longestLockMs > 0 || deadLetters > 0 || hasFinishedAhead();
  }

  /**
   * The number of records that are not finished (KIP-1226); too high if some of those in runs are
   * below the log's start.
   */
  public long lag(long logStartOffset, long logEndOffset) {
    long inLog = Math.max(0, logEndOffset - logStartOffset);
    return Math.min(
        inLog, unfinished + Math.max(0, logEndOffset - Math.max(endOffset, logStartOffset)));
  }
}
