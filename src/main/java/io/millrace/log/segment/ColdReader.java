package io.millrace.log.segment;

import io.millrace.log.ColdRead;
import io.millrace.log.DiskFile;
import io.millrace.log.ReadOutcome;
import io.millrace.log.segment.BatchScanner.Step;
import io.millrace.record.BatchHeader;
import io.millrace.record.ErasureMarker;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The read of data that may not be in the page cache: verifies the batches' CRCs, which also loads
 * them into the page cache, and then serves them from the file. At most 16 MiB at a time, or one
 * batch. It reads only the header of a batch that it does not return.
 *
 * <p>Empty batches, which compaction leaves, are skipped, also into the next segments, since some
 * clients repeat a fetch forever if they get an empty batch. They are served only if there is
 * nothing else below the limit, so that a reader always makes progress.
 *
 * <p>Threading: made on the owner thread, run once on a pool thread.
 */
final class ColdReader implements ColdRead {
  /** The most that one task reads, so that other readers get their turn on the pool. */
  private static final int MAX_BYTES = 16 << 20;

  private final List<SegmentView> views;
  private final long offset;
  private final int maxBytes;
  private final long limitOffset;
  private final long logEndOffset;
  private final boolean skipEmpty;
  private final Consumer<LogDamage> onDamage;
  private int roomBytes = Integer.MAX_VALUE;
  private long lastOffset = Long.MAX_VALUE;

  /**
   * @param views the segment with the offset, and some that follow it
   * @param skipEmpty false for a replica, which needs every batch
   */
  ColdReader(
      List<SegmentView> views,
      long offset,
      int maxBytes,
      long limitOffset,
      long logEndOffset,
      boolean skipEmpty,
      Consumer<LogDamage> onDamage) {
    this.views = views;
    this.offset = offset;
    this.maxBytes = Math.min(maxBytes, MAX_BYTES);
    this.limitOffset = limitOffset;
    this.logEndOffset = logEndOffset;
    this.skipEmpty = skipEmpty;
    this.onDamage = onDamage;
  }

  @Override
  public ColdRead within(int roomBytes, long lastOffset) {
    this.roomBytes = roomBytes;
    this.lastOffset = lastOffset;
    return this;
  }

  @Override
  public ReadOutcome run() throws IOException {
    for (SegmentView view : skipEmpty ? views : List.<SegmentView>of()) {
      long from = Math.max(offset, view.baseOffset());
      boolean mayHave = from < limitOffset && from < view.nextOffset();
      ReadOutcome outcome = mayHave ? read(view, from, true) : null;
      if (outcome != null) {
        return outcome;
      }
    }
    ReadOutcome outcome = read(views.get(0), offset, false);
    return outcome == null ? new ReadOutcome.Nothing() : outcome;
  }

  /** Null if there are only empty batches, and these are to be skipped. */
  private @Nullable ReadOutcome read(SegmentView made, long from, boolean skipping)
      throws IOException {
    SegmentView view = made.newest();
    DiskFile file;
    try {
      file = view.log().acquire();
    } catch (NoSuchFileException e) {
      if (view.log().successor() != null) {
        return read(view, from, skipping);
      }
      // The segment was deleted in the meantime; the log begins after it now.
      return new ReadOutcome.OutOfRange(view.nextOffset(), logEndOffset);
    }
    ReadOutcome outcome = null;
    try {
      outcome = read(view, file, from, skipping);
    } finally {
      if (!(outcome instanceof ReadOutcome.Batches)) {
        view.log().release(); // Otherwise the slice releases it.
      }
    }
    if (outcome instanceof ReadOutcome.Batches batches
        && !view.aborted().isInMemory(from)
        && view.log().isDeleted()) {
      // The files of the aborted index may have lost what belongs to these batches.
      batches.slice().release();
      return read(view, from, skipping);
    }
    return outcome;
  }

  private @Nullable ReadOutcome read(SegmentView view, DiskFile file, long from, boolean skipping)
      throws IOException {
    BatchFinder.Found found = BatchFinder.find(view, file, from);
    if (found.place().isEmpty()) {
      return damaged(view, found.damage());
    }
    BatchPosition start = found.place().get();
    BatchScanner scanner =
        BatchScanner.checking(file, start.position(), view.sizeBytes(), start.offset(), maxBytes)
            .withEpochs(view.epochs());
    Step step = scanner.nextWithin(roomBytes);
    boolean passed = false;
    while (skipping
        && step == Step.BATCH
        && BatchHeader.recordCount(scanner.header(), 0) == 0
        && scanner.expectedOffset() <= limitOffset) {
      start = new BatchPosition(scanner.expectedOffset(), (int) scanner.endPosition());
      step = scanner.nextWithin(roomBytes);
      passed = true;
    }
    long nextOffset = start.offset();
    long end = start.position();
    boolean hasMarkers = false;
    boolean hasEmpty = false;
    while (step == Step.BATCH && scanner.expectedOffset() <= limitOffset) {
      nextOffset = scanner.expectedOffset();
      end = scanner.endPosition();
      hasEmpty |= BatchHeader.recordCount(scanner.header(), 0) == 0;
      hasEmpty |= ErasureMarker.isAt(scanner.header(), 0);
      hasMarkers |= BatchHeader.isControl(scanner.header(), 0);
      step =
          nextOffset > lastOffset || nextOffset == limitOffset
              ? Step.END
              : scanner.nextWithin(maxBytes - (end - start.position()));
    }
    if (end > start.position()) {
      int size = (int) (end - start.position());
      return new ReadOutcome.Batches(
          new FileSlice(view.log(), file, start, size, nextOffset, hasEmpty, null),
          view.aborted().in(start.offset(), nextOffset),
          hasMarkers);
    }
    if (step == Step.DAMAGE) {
      return damaged(view, scanner.damage());
    }
    boolean hasNoRoom = step == Step.END && scanner.position() < view.sizeBytes();
    return passed && !hasNoRoom ? null : new ReadOutcome.Nothing();
  }

  private ReadOutcome damaged(SegmentView view, String what) {
    String reason = view.log().path().getFileName() + " is corrupt: " + what;
    // The exact position does not matter: the log is repaired from the segment's beginning on.
    onDamage.accept(new LogDamage(reason, view.baseOffset()));
    return new ReadOutcome.Damaged(reason);
  }
}
