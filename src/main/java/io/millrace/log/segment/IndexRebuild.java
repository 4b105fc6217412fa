package io.millrace.log.segment;

import io.millrace.log.DiskFile;
import io.millrace.log.segment.BatchScanner.Step;
import java.io.IOException;

/** The rebuild of a segment's indexes from its batches. Blocking. */
final class IndexRebuild {
  private IndexRebuild() {}

  /**
   * Scans the whole segment. There are no entries after damage, so that readers scan from before
   * the damage and stop at it.
   */
  static void rebuild(Segment segment, int indexIntervalBytes) throws IOException {
    int size = segment.sizeBytes();
    long next = segment.nextOffset();
    segment.offsets().file().beginReplacement();
    segment.times().file().beginReplacement();
    segment.rewindTo(0, segment.baseOffset());
    DiskFile file = segment.log().acquire();
    try {
      BatchScanner scanner = BatchScanner.checking(file, 0, size, segment.baseOffset());
      Step step = scanner.next();
      for (; step == Step.BATCH; step = scanner.next()) {
        segment.recovered(scanner.header(), scanner.sizeBytes(), indexIntervalBytes);
      }
      if (step == Step.DAMAGE) {
        SegmentLogger.LOG.error("{} is corrupt: {}", segment.log().path(), scanner.damage());
      }
    } finally {
      segment.log().release();
    }
    segment.endsAt(size, next);
    // After a clean stop indexes are not checked, so an incomplete index must never get its final
    // name.
    segment.offsets().file().completeReplacement();
    segment.times().file().completeReplacement();
  }
}
