package io.millrace.log.compaction;

import io.millrace.log.LogTask;
import io.millrace.log.ReadOutcome;
import io.millrace.log.compaction.BatchCleaner.Verdict;
import io.millrace.log.keys.StoredBatches;
import io.millrace.log.segment.ClosedSegment;
import io.millrace.log.segment.CompactableLog;
import io.millrace.log.segment.SegmentReplacement.Replaced;
import io.millrace.log.segment.SegmentedLog;
import io.millrace.model.StreamException;
import io.millrace.record.BatchHeader;
import io.millrace.record.Erasure;
import io.millrace.record.ErasureFilter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The removal of the records of some committed erasures from one log, in short steps:
 *
 * <pre>
 *   search the log for the segments with such records .. -> for each of them, oldest first:
 *     roll it if it is active -> wait until it may be compacted .. -> write its other records ..
 *     -> replace it -> release the old file
 * </pre>
 *
 * <p>Every batch keeps its offsets, and no segments are merged. A log without such records is only
 * read.
 *
 * <p>Threading: {@link #next} and the results of steps on the log's owner thread; the steps on a
 * pool, one at a time with the log's other maintenance.
 */
public final class ErasureRun {
  private static final int SEARCH_BYTES = 1 << 20;
  private static final int REWRITE_BYTES = 8 << 20;
  private static final LogTask<Runnable> NOTHING = () -> () -> {};

  private final SegmentedLog log;
  private final CompactableLog segments;
  private final List<Erasure> erasures;
  private final ErasureFilter filter;
  private final long lastMarkerOffset;
  private final int truncations;
  private final long decompressionBytes;

  /** One offset in each segment that is still to be rewritten. */
  private final ArrayDeque<Long> affected = new ArrayDeque<>();

  private State state = State.SEARCHING;
  private long searchedEnd;
  private @Nullable SegmentGroupCleaner cleaning;
  private @Nullable LogTask<?> release;
  private volatile String unreadable = "";
  private long lastStepBytes;

  /** What a run does, or waits for. */
  public enum State {
    SEARCHING,
    /** The next segment is not yet durable and committed, or has an open transaction. */
    AWAITING_SEGMENT,
    /** The next segment could be rewritten if no compaction were running. */
    AWAITING_COMPACTION,
    REWRITING,
    DONE,
    /** The log was truncated, closed or found corrupt. */
    ABANDONED
  }

  /**
   * @param erasures at least one, in the order of their markers
   */
  public ErasureRun(SegmentedLog log, List<Erasure> erasures) {
    this.log = log;
    this.segments = log.compactable();
    this.erasures = erasures;
    this.filter = ErasureFilter.of(erasures);
    this.lastMarkerOffset = erasures.get(erasures.size() - 1).markerOffset();
    this.truncations = segments.truncations();
    this.decompressionBytes = segments.decompressionBytes();
  }

  public State state() {
    return state;
  }

  public List<Erasure> erasures() {
    return erasures;
  }

  /** The offset after the last of its markers. */
  public long endOffset() {
    return lastMarkerOffset + 1;
  }

  /** Whether the log is still the one that it began with. */
  public boolean isCurrent() {
    return !segments.isUnavailable() && segments.truncations() == truncations;
  }

  /** A sentence about a batch that may have erased records and cannot be read; else empty. */
  public String unreadable() {
    return unreadable;
  }

  /** The number of bytes that the last step read and wrote; resets it to 0. */
  public long takeLastStepBytes() {
    long last = lastStepBytes;
    lastStepBytes = 0;
    return last;
  }

  /**
   * The next step. Call {@link #endStep} when it has ended, and then run its result.
   *
   * @param limitOffset as for {@link CompactableLog#closedSegments}
   * @param isCompacting whether a compaction of the log has begun and not ended
   */
  public LogTask<Runnable> next(long limitOffset, boolean isCompacting) throws IOException {
    SegmentGroupCleaner current = cleaning;
    segments.pinSegments();
    if (!isCurrent()) {
      state = State.ABANDONED;
      return NOTHING;
    } else if (release != null || (current != null && !segments.has(current.group()))) {
      LogTask<?> files = releaseFiles();
      return () -> {
        files.run();
        return () -> {};
      };
    } else if (state == State.SEARCHING) {
      return search();
    }
    return current == null ? begin(limitOffset, isCompacting) : rewrite(current);
  }

  public void endStep() {
    segments.unpinSegments();
  }

  private LogTask<Runnable> search() {
    long from = filter.nextCandidate(Math.max(searchedEnd, log.firstOffset()));
    if (from >= lastMarkerOffset) {
      state = State.AWAITING_SEGMENT;
      return NOTHING;
    }
    long segmentEnd = log.snapshots(from, 0, 0).get(0).nextOffset();
    ReadOutcome read = log.readForReplica(from, SEARCH_BYTES);
    return () -> {
      ByteBuffer batches = StoredBatches.load(read).bytes();
      if (!batches.hasRemaining()) {
        throw new IOException("cannot read offset " + from);
      }
      long end = from;
      boolean isAffected = false;
      for (int at = 0;
          at < batches.limit() && !isAffected;
          at += BatchHeader.sizeBytes(batches, at)) {
        isAffected = judge(batches, at, false) instanceof Verdict.Replace;
        end = BatchHeader.nextOffset(batches, at);
      }
      return onSearched(
          batches.limit(), isAffected ? end - 1 : -1, isAffected ? Math.max(end, segmentEnd) : end);
    };
  }

  private Runnable onSearched(int bytes, long affectedOffset, long endOffset) {
    return () -> {
      lastStepBytes = bytes;
      searchedEnd = endOffset;
      if (affectedOffset >= 0) {
        affected.add(affectedOffset);
      }
    };
  }

  private Verdict judge(ByteBuffer buffer, int at, boolean isAborted) {
    try {
      ByteBuffer rest = filter.apply(buffer, at, decompressionBytes);
      return rest == null ? new Verdict.Keep() : new Verdict.Replace(rest);
    } catch (StreamException e) {
      unreadable =
          "the batch at offset %s cannot be read, and may have erased records: %s"
              .formatted(
                  BatchHeader.baseOffset(buffer, at),
                  log.erasures().onUnreadable(buffer, at, e).cause());
      return new Verdict.Keep();
    }
  }

  private LogTask<Runnable> begin(long limitOffset, boolean isCompacting) throws IOException {
    affected.removeIf(offset -> offset < log.firstOffset());
    if (affected.isEmpty()) {
      state = State.DONE;
      return NOTHING;
    }
    log.closeSegmentWith(affected.getLast());
    long offset = affected.getFirst();
    Optional<ClosedSegment> segment =
        segments.closedSegments(limitOffset).stream()
            .filter(closed -> closed.nextOffset() > offset)
            .findFirst();
    if (segment.isEmpty() || isCompacting) {
      state = segment.isEmpty() ? State.AWAITING_SEGMENT : State.AWAITING_COMPACTION;
      return NOTHING;
    }
    state = State.REWRITING;
    SegmentGroupCleaner begun =
        new SegmentGroupCleaner(
            List.of(segment.get()), segments.writer(segment.get().baseOffset()), this::judge);
    cleaning = begun;
    return rewrite(begun);
  }

  private LogTask<Runnable> rewrite(SegmentGroupCleaner current) {
    if (!current.isComplete()) {
      return () -> {
        long bytes = current.advance(REWRITE_BYTES);
        return () -> lastStepBytes = bytes;
      };
    }
    cleaning = null;
    affected.removeIf(offset -> offset < current.group().get(0).nextOffset());
    if (!current.isChanged()) {
      return () -> {
        current.discard(); // A compaction was faster.
        return () -> {};
      };
    }
    LogTask<Replaced> replacing = segments.replace(current.group(), current.writer());
    return () -> {
      Replaced done = CompactionRun.replace(replacing, current);
      return () -> release = segments.install(done);
    };
  }

  /** The task that closes and deletes the files of the last steps; also ends an unfinished run. */
  public LogTask<?> releaseFiles() {
    SegmentGroupCleaner current = cleaning;
    LogTask<?> old = release;
    cleaning = null;
    release = null;
    return () -> {
      if (current != null) {
        current.discard();
      }
      return old == null ? true : old.run();
    };
  }
}
