package io.millrace.log.retention;

import java.util.List;

/**
 * The retention decision: which segments of a log to delete. They are always the oldest ones, so
 * that the log has no gaps, and none has a record at or past the high watermark. A segment is
 * deleted if
 *
 * <ul>
 *   <li>the log start offset is at or past its end (DeleteRecords),
 *   <li>its newest record is older than retention.ms, and than queue.retention.ms if a queue may
 *       need it; a segment without a known timestamp never is,
 *   <li>the log without it still has at least retention.bytes.
 * </ul>
 *
 * <p>Threading: stateless.
 */
public final class Retention {
  private Retention() {}

  /**
   * The segments to delete.
   *
   * @param oldestSegments the number of oldest segments to delete
   * @param rollFirst whether the active segment is one of them, so that a new one must be created
   *     first
   */
  public record Decision(int oldestSegments, boolean rollFirst) {}

  /**
   * @param segments all segments, oldest first, the active one last
   * @param nowMs the present time of {@link RetentionClock}
   */
  public static Decision decide(
      List<SegmentSummary> segments,
      RetentionLimits limits,
      long logStartOffset,
      long highWatermark,
      long nowMs) {
    long remainingBytes = segments.stream().mapToLong(SegmentSummary::sizeBytes).sum();
    int count = 0;
    for (SegmentSummary segment : segments) {
      boolean active = count == segments.size() - 1;
      if (segment.nextOffset() > highWatermark || (active && segment.isEmpty())) {
        break;
      }
      remainingBytes -= segment.sizeBytes();
      boolean tooMuch = limits.retentionBytes() >= 0 && remainingBytes >= limits.retentionBytes();
      boolean unwanted = tooMuch && !active;
      if (!unwanted && segment.nextOffset() > logStartOffset && !isTooOld(segment, limits, nowMs)) {
        break;
      }
      count++;
    }
    return new Decision(count, count > 0 && count == segments.size());
  }

  private static boolean isTooOld(SegmentSummary segment, RetentionLimits limits, long nowMs) {
    return limits.retentionMs() >= 0
        && segment.newestTimestampMs() != SegmentSummary.NO_TIMESTAMP
        && nowMs - segment.newestTimestampMs() > limits.maxAgeMs(segment.nextOffset());
  }
}
