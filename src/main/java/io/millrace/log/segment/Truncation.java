package io.millrace.log.segment;

import io.millrace.log.DiskFile;
import io.millrace.log.segment.Departure.Piece;
import io.millrace.model.Removal.Cut;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The truncation of a log at an offset: durably removes its end, and restores the producer state at
 * that offset. It removes whole batches, including the one that contains the offset.
 *
 * <p>Threading: runs on a pool thread while the owner thread does not use the log, under the
 * monitor of {@link PendingSync}. Blocking.
 */
final class Truncation {
  private final LogState state;
  private final long offset;
  private final Cut reason;

  Truncation(LogState state, long offset, Cut reason) {
    this.state = state;
    this.offset = offset;
    this.reason = reason;
  }

  /**
   * Returns the damage that it met below the offset, if any. Then the log may be longer than asked
   * for, and has no valid producer state, until that damage is cut off too.
   */
  Optional<LogDamage> run() throws IOException {
    try {
      truncate();
      return Optional.empty();
    } catch (DamagedSegmentException e) {
      return Optional.of(e.damage());
    }
  }

  private void truncate() throws IOException {
    SegmentList segments = state.segments();
    int index = segments.indexOf(offset);
    if (index > 0 && segments.get(index).baseOffset() == offset) {
      index--; // Deletes an empty segment; the previous one becomes active.
    }
    BatchPosition end = placeIn(segments.get(index));
    // Before the log: an entry without its marker would hide the records that are appended next.
    state.aborted().truncateTo(offset);
    state.erasures().truncateTo(end.offset());
    long formerEnd = state.endOffset();
    List<Segment> behind = new ArrayList<>(segments.removeAfter(index));
    Collections.reverse(behind); // Newest first, so that a crash leaves no gap.
    Segment active = segments.active();
    List<Piece> pieces = new ArrayList<>(Piece.ofWhole(state.disk(), behind));
    pieces.add(Piece.ofTail(state.disk(), active, end));
    long remainingBytes = segments.sizeBytes() - active.sizeBytes() + end.position();
    int lastEpoch = state.epochs().latest();
    SegmentExit exit = state.request().exit();
    try {
      exit.dispose(
          new Departure(reason, end.offset(), formerEnd, lastEpoch, remainingBytes, pieces));
    } finally {
      for (Segment segment : behind) {
        segment.closeWriter(); // Closing the log no longer reaches them.
      }
    }
    for (Segment segment : behind) {
      SegmentDeletion.delete(state.disk(), state.directory(), segment);
    }
    active.rewindTo(end.position(), end.offset());
    active.cutTail();
    // The positions in a segment that was rewritten are wrong, and appends would make them count.
    long forgottenOffset = active.ownedFrom() < end.position() ? end.offset() : active.baseOffset();
    state.window().truncateTo(forgottenOffset, active.windowBase() + end.position());
    state.setEpochs(state.epochs().truncatedTo(end.offset()));
    state.pending().truncated(end.offset());
    deleteSnapshotsAbove(end.offset());
    if (state.compacted().firstDirtyOffset() > end.offset()) {
      // Records that are appended here have not been compacted.
      state.setCompacted(CompactionCheckpoint.NONE);
      state.disk().delete(state.directory().resolve(CompactionCheckpoint.FILE_NAME));
    }
    active.writer().sync();
    Path epochs = state.directory().resolve(EpochTable.FILE_NAME);
    CheckedFile.replace(state.disk(), epochs, state.epochs().toFile());
    AbortedIndex.Unsynced aborted = state.aborted().takeUnsynced();
    if (aborted != null) {
      aborted.sync();
    }
    state.disk().syncDirectory(state.directory());
    state.aborted().cutTails();
    for (int i = 0; i + 1 < segments.size(); i++) {
      if (segments.get(i).openWriter().isPresent()) {
        segments.get(i).writer().sync();
        segments.get(i).closeWriter();
        segments.get(i).syncIndexes();
      }
    }
    state.pending().truncationSynced(end.offset());
    state.setProducers(
        new ProducerReplay(state.request(), state.aborted())
            .stateAtEnd(
                PartitionFiles.list(state.disk(), state.directory()).snapshots(),
                segments,
                state.epochs()));
    ProducerReplay.readTimestamps(state.producers(), segments, state.epochs());
  }

  private BatchPosition placeIn(Segment segment) throws IOException {
    if (offset >= segment.nextOffset()) {
      return new BatchPosition(segment.nextOffset(), segment.sizeBytes());
    }
    if (offset <= segment.baseOffset()) {
      return new BatchPosition(segment.baseOffset(), 0);
    }
    DiskFile file = segment.log().acquire();
    try {
      SegmentView view = SegmentView.of(segment, state.epochs());
      BatchFinder.Found found = BatchFinder.find(view, file, offset);
      return found.place().orElseThrow(() -> new DamagedSegmentException(view, found.damage()));
    } finally {
      segment.log().release();
    }
  }

  private void deleteSnapshotsAbove(long end) throws IOException {
    PartitionFiles files = PartitionFiles.list(state.disk(), state.directory());
    for (long snapshot : files.snapshots().tailSet(end, false)) {
      state.disk().delete(SegmentFiles.producers(state.directory(), snapshot));
    }
  }
}
