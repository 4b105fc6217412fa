package io.millrace.log.compaction;

import io.millrace.log.segment.ClosedSegment;
import io.millrace.log.segment.CompactableLog;
import io.millrace.log.segment.CompactionSettings;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * A log with data to compact: its closed segments from the start, of which those from the first
 * dirty offset on have not been compacted yet.
 *
 * @param dirtyRatio the share of bytes in segments with dirty records, 0 to 1
 * @param replicatedEnd every replica has the records below this offset; tombstones from it on stay
 */
record CompactionCandidate(
    List<ClosedSegment> segments, long firstDirtyOffset, double dirtyRatio, long replicatedEnd) {

  /**
   * Returns a candidate if the log should be compacted now: enough of it is dirty, the oldest dirty
   * record has waited for max.compaction.lag.ms, or tombstones can be removed.
   *
   * @param limitOffset records at or past it are not touched: at most the high watermark, and the
   *     end of what a checkpoint records as durable
   */
  static Optional<CompactionCandidate> of(CompactableLog log, long limitOffset, long replicatedEnd)
      throws IOException {
    CompactionSettings settings = log.settings();
    if (!settings.compacts() || log.isUnavailable()) {
      return Optional.empty();
    }
    long nowMs = log.nowMs();
    long earlyFrom = log.closedEarlyFrom();
    List<ClosedSegment> closed =
        log.closedSegments(limitOffset).stream()
            .filter(each -> each.baseOffset() < earlyFrom)
            .toList();
    List<ClosedSegment> segments = oldEnough(closed, settings, nowMs);
    if (segments.isEmpty()) {
      return Optional.empty();
    }
    long firstDirty = Math.max(log.progress().firstDirtyOffset(), segments.get(0).baseOffset());
    long dirtyBytes = 0;
    long bytes = 0;
    boolean isOverdue =
        log.progress().nextHorizonMs() <= nowMs
            && log.progress().firstDirtyOffset() <= replicatedEnd;
    for (ClosedSegment segment : segments) {
      bytes += segment.sizeBytes();
      if (segment.nextOffset() > firstDirty) {
        isOverdue |= dirtyBytes == 0 && waitedLongEnough(segment, settings, nowMs);
        dirtyBytes += segment.sizeBytes();
      }
    }
    double ratio = (double) dirtyBytes / Math.max(1, bytes);
    boolean isDirtyEnough = dirtyBytes > 0 && ratio >= settings.minDirtyRatio();
    return isDirtyEnough || isOverdue
        ? Optional.of(new CompactionCandidate(segments, firstDirty, ratio, replicatedEnd))
        : Optional.empty();
  }

  private static List<ClosedSegment> oldEnough(
      List<ClosedSegment> segments, CompactionSettings settings, long nowMs) {
    if (settings.minLagMs() == 0) {
      return segments;
    }
    int count = 0;
    while (count < segments.size()
        && nowMs - segments.get(count).newestTimestampMs() >= settings.minLagMs()) {
      count++;
    }
    return segments.subList(0, count);
  }

  private static boolean waitedLongEnough(
      ClosedSegment segment, CompactionSettings settings, long nowMs) {
    return segment.firstTimestampMs() >= 0
        && nowMs - segment.firstTimestampMs() > settings.maxLagMs();
  }

  /** The maximum number of dirty records, and so of keys. */
  long dirtyRecordsAtMost() {
    long end = segments.get(segments.size() - 1).nextOffset();
    return Math.max(0, end - firstDirtyOffset);
  }

  /** The segments that may have dirty records. */
  List<ClosedSegment> dirtySegments() {
    return segments.stream().filter(segment -> segment.nextOffset() > firstDirtyOffset).toList();
  }
}
