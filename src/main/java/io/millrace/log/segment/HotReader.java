package io.millrace.log.segment;

import io.millrace.log.DiskFile;
import io.millrace.log.ReadOutcome;
import io.millrace.log.segment.BatchScanner.Step;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The read of batches that this process appended and that are still hot. It returns at once,
 * without reading their data; only a read that starts between remembered positions has to look at
 * some batch headers.
 *
 * <p>Threading: the log's owner thread.
 */
final class HotReader {
  private final LogState state;
  private final HotWindow window;

  HotReader(LogState state) {
    this.state = state;
    this.window = state.window();
  }

  /**
   * Returns batches or Nothing; null if the offset is not hot, or if the remembered position does
   * not match the log.
   */
  @Nullable ReadOutcome read(Segment segment, long offset, int maxBytes, long limitOffset)
      throws IOException {
    BatchPosition start = hotPlaceBefore(segment, offset);
    if (start == null) {
      return null;
    }
    DiskFile file = segment.log().acquire();
    ReadOutcome outcome = null;
    try {
      if (start.offset() != offset) {
        start = walkTo(segment, file, start, offset);
      }
      outcome = start == null ? null : sliceFrom(segment, file, start, maxBytes, limitOffset);
      return outcome;
    } finally {
      if (!(outcome instanceof ReadOutcome.Batches)) {
        segment.log().release(); // Otherwise the slice releases it.
      }
    }
  }

  private @Nullable BatchPosition hotPlaceBefore(Segment segment, long offset) {
    if (segment.ownedFrom() >= segment.sizeBytes()) {
      return null; // No appends to this file, or compaction replaced it.
    }
    int place = window.floor(offset);
    long base = segment.windowBase();
    long position = place < 0 ? -1 : window.positionAt(place) - base;
    long placeOffset;
    if (position >= 0) {
      placeOffset = window.offsetAt(place);
    } else if (segment.ownedFrom() == 0) {
      position = 0; // Created by this process: begins with its first batch.
      placeOffset = segment.baseOffset();
    } else {
      return null;
    }
    return position < segment.ownedFrom() || !window.isHot(base + position)
        ? null
        : new BatchPosition(placeOffset, (int) position);
  }

  private static @Nullable BatchPosition walkTo(
      Segment segment, DiskFile file, BatchPosition from, long offset) throws IOException {
    BatchScanner scanner =
        BatchScanner.headersOnly(file, from.position(), segment.sizeBytes(), from.offset());
    long base = from.offset();
    while (scanner.next() == Step.BATCH) {
      if (scanner.expectedOffset() > offset) {
        return new BatchPosition(base, (int) scanner.position());
      }
      base = scanner.expectedOffset();
    }
    return null;
  }

  private @Nullable ReadOutcome sliceFrom(
      Segment segment, DiskFile file, BatchPosition start, int maxBytes, long limitOffset)
      throws IOException {
    long bound = Math.min((long) start.position() + maxBytes, segment.sizeBytes());
    if (bound == segment.sizeBytes() && segment.nextOffset() <= limitOffset) {
      return batches(segment, file, start, bound, segment.nextOffset());
    }
    int place = window.floor(limitOffset, segment.windowBase() + bound);
    long end = place < 0 ? -1 : window.positionAt(place) - segment.windowBase();
    if (end > start.position()) {
      return batches(segment, file, start, end, window.offsetAt(place));
    }
    return walkFrom(segment, file, start, bound, limitOffset);
  }

  private @Nullable ReadOutcome walkFrom(
      Segment segment, DiskFile file, BatchPosition start, long bound, long limitOffset)
      throws IOException {
    BatchScanner scanner =
        BatchScanner.headersOnly(file, start.position(), segment.sizeBytes(), start.offset());
    long end = start.position();
    long next = start.offset();
    Step step = scanner.next();
    while (step == Step.BATCH
        && scanner.expectedOffset() <= limitOffset
        && (end == start.position() || scanner.endPosition() <= bound)) {
      end = scanner.endPosition();
      next = scanner.expectedOffset();
      step = scanner.next();
    }
    if (end > start.position()) {
      return batches(segment, file, start, end, next);
    }
    return step == Step.DAMAGE ? null : new ReadOutcome.Nothing();
  }

  private ReadOutcome batches(
      Segment segment, DiskFile file, BatchPosition start, long end, long nextOffset) {
    int size = (int) (end - start.position());
    LogTail.Copies copies = window.tail().onRead(segment, start.position());
    return new ReadOutcome.Batches(
        new FileSlice(
            segment.log(),
            file,
            start,
            size,
            nextOffset,
            start.offset()
                <= Math.max(state.lastEmptyOffset(), state.erasures().lastMarkerOffset()),
            copies));
  }
}
