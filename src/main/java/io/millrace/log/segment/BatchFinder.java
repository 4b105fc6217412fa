package io.millrace.log.segment;

import io.millrace.log.DiskFile;
import io.millrace.log.segment.BatchScanner.Step;
import java.io.IOException;
import java.util.Optional;

/**
 * The search for the batch that contains an offset: by the index, or from the beginning of the
 * segment if the index does not match the log.
 *
 * <p>Threading: any thread; blocking.
 */
final class BatchFinder {
  private BatchFinder() {}

  /** The position of the batch, or the damage that prevents finding it. */
  record Found(Optional<BatchPosition> place, String damage) {}

  /**
   * @param offset at least the segment's base offset, and below its end
   */
  static Found find(SegmentView view, DiskFile file, long offset) throws IOException {
    BatchPosition start = new BatchPosition(view.baseOffset(), 0);
    Optional<BatchPosition> entry = indexEntry(view, offset);
    if (entry.isPresent()) {
      Found found = walk(view, file, entry.get(), offset);
      if (found.place().isPresent()) {
        return found;
      }
      warnOfIndex(view, "is wrong: no batch at position " + entry.get().position());
    }
    return walk(view, file, start, offset);
  }

  private static Optional<BatchPosition> indexEntry(SegmentView view, long offset) {
    try {
      return view.offsets()
          .floorOffset(offset)
          .filter(entry -> entry.position() > 0 && entry.position() < view.sizeBytes())
          .filter(entry -> entry.offset() > view.baseOffset() && entry.offset() <= offset);
    } catch (IOException e) {
      warnOfIndex(view, "cannot be read: " + e.getMessage());
      return Optional.empty();
    }
  }

  private static void warnOfIndex(SegmentView view, String flaw) {
    if (view.log().ownsIndexes()) {
      SegmentLogger.LOG.warn("the index of {} {}", view.log().path(), flaw);
    }
  }

  private static Found walk(SegmentView view, DiskFile file, BatchPosition from, long offset)
      throws IOException {
    BatchScanner scanner =
        BatchScanner.headersOnly(file, from.position(), view.sizeBytes(), from.offset())
            .withEpochs(view.epochs());
    long base = from.offset();
    while (scanner.next() == Step.BATCH) {
      if (scanner.expectedOffset() > offset) {
        return new Found(Optional.of(new BatchPosition(base, (int) scanner.position())), "");
      }
      base = scanner.expectedOffset();
    }
    String damage =
        scanner.damage().isEmpty()
            ? "offset " + offset + " is not in the segment, which ends at " + base
            : scanner.damage();
    return new Found(Optional.empty(), damage);
  }
}
