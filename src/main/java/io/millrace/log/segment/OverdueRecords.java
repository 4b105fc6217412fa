package io.millrace.log.segment;

import io.millrace.log.DiskFile;
import io.millrace.log.retention.RetentionLimits;
import io.millrace.log.segment.BatchScanner.Step;
import io.millrace.record.BatchHeader;
import java.io.IOException;

/**
 * The search for expired records in a segment whose newest record has not expired. Compaction makes
 * such segments of any age while a topic has no retention, or a longer one.
 *
 * <p>Threading: the log's owner thread; blocks for some small reads.
 *
 * @param graceMs the time by which the first record must be overdue, so that the log start moves no
 *     more often than segments are deleted
 */
record OverdueRecords(SegmentView segment, RetentionLimits limits, long graceMs, long nowMs) {
  /** The time index cannot skip batches of equal timestamps, so the next check continues there. */
  private static final int MAX_BATCHES = 1_024;

  /** The end of the expired batches that follow the log start; that start if none is overdue. */
  long endOffset(long startOffset) throws IOException {
    if (skipExpired(startOffset, nowMs - graceMs, 1) == startOffset) {
      return startOffset;
    }
    long unneeded = Math.min(indexedEnd(limits.retentionMs()), limits.neededOffset());
    long known = Math.max(unneeded, indexedEnd(limits.maxAgeMs(Long.MAX_VALUE)));
    return skipExpired(
        Math.clamp(known, startOffset, segment.nextOffset() - 1), nowMs, MAX_BATCHES);
  }

  /** An offset below which all records are older than this. */
  private long indexedEnd(long ageMs) throws IOException {
    return segment.times().lowerTimestamp(nowMs - ageMs).map(old -> old.offset() + 1).orElse(0L);
  }

  /** A batch without a timestamp ends the search, and so does damage, which scrubbing reports. */
  private long skipExpired(long offset, long atMs, int maxBatches) throws IOException {
    DiskFile file = segment.log().acquire();
    try {
      BatchPosition place = BatchFinder.find(segment, file, offset).place().orElse(null);
      if (place == null) {
        return offset;
      }
      BatchScanner scanner =
          BatchScanner.headersOnly(file, place.position(), segment.sizeBytes(), place.offset());
      long end = offset;
      for (int count = 0; count < maxBatches && scanner.next() == Step.BATCH; count++) {
        long timestampMs = BatchHeader.maxTimestampMs(scanner.header(), 0);
        if (timestampMs < 0 || atMs - timestampMs <= limits.maxAgeMs(scanner.expectedOffset())) {
          break;
        }
        end = scanner.expectedOffset();
      }
      return end;
    } finally {
      segment.log().release();
    }
  }
}
