package io.millrace.log.segment;

import io.millrace.log.ReadOutcome;
import io.millrace.log.TransientDiskException;
import io.millrace.record.RecordSlice;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The reads of a log: hot batches at once, others by a task that verifies them first.
 *
 * <p>Threading: the log's owner thread.
 */
final class LogReader {
  /** The number of segments that a read may scan if it finds only empty batches. */
  private static final int COLD_SEGMENTS = 4;

  private final LogState state;
  private final HotReader hotReader;

  LogReader(LogState state) {
    this.state = state;
    this.hotReader = new HotReader(state);
  }

  /**
   * @param skipEmpty whether to skip the empty batches that compaction leaves
   */
  ReadOutcome read(
      long offset, int maxBytes, long lowestOffset, long limitOffsetExclusive, boolean skipEmpty) {
    long limit = Math.min(limitOffsetExclusive, state.endOffset());
    if (offset < lowestOffset || offset > state.endOffset()) {
      return new ReadOutcome.OutOfRange(lowestOffset, state.endOffset());
    }
    if (offset >= limit) {
      return new ReadOutcome.Nothing();
    }
    if (skipEmpty && offset <= state.lastEmptyOffset()) {
      return cold(offset, maxBytes, limit, true); // Only that reader looks at each batch.
    }
    Segment segment = state.segments().get(state.segments().indexOf(offset));
    try {
      ReadOutcome hot = hotReader.read(segment, offset, maxBytes, limit);
      return hot != null ? hot : cold(offset, maxBytes, limit, skipEmpty);
    } catch (TransientDiskException e) {
      return cold(offset, maxBytes, limit, skipEmpty); // Fails if the file still cannot be opened.
    } catch (IOException e) {
      String reason = "reading " + state.request().partition() + " failed: " + e.getMessage();
      state.health().reportDamage(reason);
      return new ReadOutcome.Damaged(reason);
    }
  }

  ReadOutcome cold(long offset, int maxBytes, long limit, boolean skipEmpty) {
    int first = state.segments().indexOf(offset);
    AbortedLookup aborted = skipEmpty ? state.aborted().transactions() : AbortedLookup.NONE;
    List<SegmentView> views = new ArrayList<>();
    for (int i = first; i < Math.min(first + COLD_SEGMENTS, state.segments().size()); i++) {
      views.add(SegmentView.of(state.segments().get(i), state.epochs(), aborted));
    }
    return new ReadOutcome.Cold(
        new ColdReader(
            views,
            offset,
            maxBytes,
            limit,
            state.endOffset(),
            skipEmpty,
            state.health()::reportDamage));
  }

  /**
   * Adds what a reader of committed data must know of the transactions in the outcome of a read; a
   * cold one takes it from the segment it reads.
   */
  ReadOutcome withTransactions(ReadOutcome outcome, long offset, int maxBytes, long limit) {
    if (!(outcome instanceof ReadOutcome.Batches batches)) {
      return outcome;
    }
    RecordSlice slice = batches.slice();
    AbortedLookup aborted = state.aborted().transactions();
    if (!aborted.isInMemory(slice.baseOffset())) {
      slice.release();
      return cold(offset, maxBytes, Math.min(limit, state.endOffset()), true);
    }
    // Hot batches were appended by this process, which remembers the last marker.
    boolean hasMarkers = slice.baseOffset() <= state.lastMarkerOffset();
    return aborted.isEmpty() && !hasMarkers
        ? outcome
        : new ReadOutcome.Batches(
            slice, aborted.newest().in(slice.baseOffset(), slice.nextOffset()), hasMarkers);
  }
}
