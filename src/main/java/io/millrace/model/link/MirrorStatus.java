package io.millrace.model.link;

import java.util.List;

/**
 * The knowledge of a leader about its partition of a mirror. Times are of the wall clock.
 *
 * @param state the one that the leader has applied
 * @param isSettled whether all its records are committed, and no transaction is open
 * @param isCompared whether the source has just shown the same history, with no break since
 * @param quietMs for how long the source is known to have had no write
 * @param caughtUpMs the last time at which the source had nothing that is not here now
 * @param reason a sentence about the cause; empty if there is none
 * @param gaps those that the metadata does not have yet
 */
public record MirrorStatus(
    MirrorState state,
    MirrorImage.PartitionEnd end,
    boolean isSettled,
    boolean isCompared,
    long quietMs,
    long caughtUpMs,
    LagCause cause,
    String reason,
    List<MirrorImage.Gap> gaps) {
  /** A source that has no news is still heard about every second. */
  private static final long SILENT_MS = 3_000;

  /** Whether offsets that were read at the source before this status mean the same records here. */
  public boolean agreesWithSource() {
    return isCompared && end.sourceEndOffset() >= 0 && cause != LagCause.STOPPED;
  }

  /** The age of the oldest write at the source that may be missing here. */
  public long behindMs(long nowMs) {
    boolean isCurrent = end.lag() == 0 && nowMs - end.heardMs() < SILENT_MS;
    return isCurrent ? 0 : Math.max(0, nowMs - caughtUpMs);
  }
}
