package io.millrace.model.share;

import io.millrace.model.ErrorCode;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * A queue's partition as its leader sees it.
 *
 * @param error NOT_FOUND if the queue has no state for the partition; after an error the rest means
 *     nothing
 * @param reason that of the error; in a list of dead letters without an error, see {@link
 *     #joinReasons}
 * @param startOffset the first unfinished offset
 * @param endOffset the first offset that was not looked at
 * @param logEndOffset the end of what the queue can read
 * @param waitingOffset the first offset that waits for a worker; -1 if there is none
 * @param nextDueMs the earliest due time of a delayed record; -1 if there is none
 * @param obstacles each with a sentence about it
 * @param runs the unfinished records that were asked for, in order; those that were not looked at
 *     are UNREAD
 * @param purged the number of offsets that this request has finished, or of dead letters that it
 *     has changed
 */
public record ShareStatus(
    ErrorCode error,
    String reason,
    long startOffset,
    long endOffset,
    long logEndOffset,
    long waitingOffset,
    long nextDueMs,
    ShareCounts counts,
    Map<ShareObstacle, String> obstacles,
    List<Run> runs,
    long purged) {
  public static ShareStatus failed(ErrorCode error, String reason) {
    return new ShareStatus(
        error, reason, -1, -1, -1, -1, -1, ShareCounts.NONE, Map.of(), List.of(), 0);
  }

  /**
   * The workers' texts for dead letters as a {@link #reason}: a line for each, with its offset, a
   * tab and the text.
   */
  public static String joinReasons(Map<Long, String> byOffset) {
    StringBuilder lines = new StringBuilder();
    byOffset.forEach(
        (offset, text) ->
            lines.append('\n').append(offset).append('\t').append(text.replace('\n', ' ')));
    return lines.toString();
  }

  /** The text that a worker gave for a listed dead letter; empty if it is not known. */
  public String reasonOf(long offset) {
    String start = "\n" + offset + "\t";
    int at = reason.indexOf(start);
    int end = reason.indexOf('\n', at + 1);
    return at < 0 ? "" : reason.substring(at + start.length(), end < 0 ? reason.length() : end);
  }

  /** The same, without the workers' texts for dead letters. */
  public ShareStatus withoutReasons() {
    return error != ErrorCode.NONE
        ? this
        : new ShareStatus(
            error,
            "",
            startOffset,
            endOffset,
            logEndOffset,
            waitingOffset,
            nextDueMs,
            counts,
            obstacles,
            runs,
            purged);
  }

  /** The same, with one more obstacle. */
  public ShareStatus with(ShareObstacle obstacle, String sentence) {
    Map<ShareObstacle, String> all = new EnumMap<>(ShareObstacle.class);
    all.putAll(obstacles);
    all.put(obstacle, sentence);
    return new ShareStatus(
        error,
        reason,
        startOffset,
        endOffset,
        logEndOffset,
        waitingOffset,
        nextDueMs,
        counts,
        all,
        runs,
        purged);
  }

  /**
   * The number of unfinished records that a reset to this offset drops. Below {@link #endOffset},
   * only those in {@link #runs} count.
   */
  public long unfinishedBelow(long offset) {
    return offset >= endOffset
        ? counts.lag() - Math.max(0, logEndOffset - offset)
        : runs.stream()
            .mapToLong(
                run -> Math.max(0, Math.min(run.lastOffset() + 1, offset) - run.firstOffset()))
            .sum();
  }
}
