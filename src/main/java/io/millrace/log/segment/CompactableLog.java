package io.millrace.log.segment;

import io.millrace.log.LogTask;
import io.millrace.log.TransientDiskException;
import io.millrace.log.segment.SegmentReplacement.Replaced;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * A log as compaction uses it: gives access to closed segments, and replaces some of them by a
 * compacted one.
 *
 * <p>Threading: the log's owner thread; the tasks on a pool thread, one at a time with all other
 * maintenance of the log.
 */
public final class CompactableLog {
  /** The periods of {@link #expiryPeriod} within a retention, unless segments are shorter. */
  private static final int PERIODS = 10;

  private final LogState state;
  private final BooleanSupplier unavailable;
  private long decidedEnd;
  private long nextDecidedEnd;
  private long nextMarkerOffset = -1;

  CompactableLog(LogState state, BooleanSupplier unavailable) {
    this.state = state;
    this.unavailable = unavailable;
  }

  /** The topic's settings as they are now. */
  public CompactionSettings settings() {
    return state.config().compaction();
  }

  /** The size that a segment is rolled at. */
  public int segmentBytes() {
    return state.config().segmentBytes();
  }

  /**
   * The number of the period in which retention deletes a segment. A merged segment expires with
   * its newest part, so only those of one period may be merged.
   */
  public long expiryPeriod(ClosedSegment closed) throws IOException {
    LogConfig config = state.config();
    if (!config.expires()) {
      return 0;
    }
    long timeMs = closed.newestTimestampMs();
    if (timeMs == Segment.NO_TIMESTAMP || config.agesFromAppend()) {
      timeMs = Math.max(timeMs, state.disk().lastModifiedMs(closed.segment().log().path()));
    }
    return timeMs / Math.clamp(config.retentionMs() / PERIODS, 1, config.segmentMs());
  }

  /** The maximum size of a batch's decompressed records. */
  public long decompressionBytes() {
    return state.limits().decompressionBytes();
  }

  /** Whether the log is closed, being truncated, or damaged, and so must not be compacted. */
  public boolean isUnavailable() {
    return unavailable.getAsBoolean() || state.health().worst().isPresent();
  }

  /** The time to compare records' timestamps and delete horizons with, ms since 1970. */
  public long nowMs() {
    return state.retentionClock().nowMs();
  }

  /** How often the log was truncated or reset. */
  public int truncations() {
    return state.truncations();
  }

  /** Whether compaction has nothing to do, however much time passes, until the log changes. */
  public boolean isSettled() {
    long closedEnd = state.segments().active().baseOffset();
    return !settings().compacts()
        || state.segments().size() == 1
        || (progress().firstDirtyOffset() >= closedEnd
            && progress().nextHorizonMs() == CompactionCheckpoint.NEVER);
  }

  /** The progress of compaction. */
  public CompactionCheckpoint progress() {
    return state.compacted();
  }

  /**
   * The segments that are closed and durable, have a producer snapshot at their end, and end at or
   * below both the limit and the first undecided transaction; oldest first. Blocks for some small
   * reads, once per segment.
   *
   * @param limitOffset at most the high watermark
   */
  public List<ClosedSegment> closedSegments(long limitOffset) throws IOException {
    long limit = Math.min(decidedEnd(limitOffset), state.pending().deletableEnd());
    List<ClosedSegment> closed = new ArrayList<>();
    for (Segment segment : state.segments().all()) {
      if (segment == state.segments().active() || segment.nextOffset() > limit) {
        break;
      }
      closed.add(new ClosedSegment(segment, state.epochs(), state.aborted()));
    }
    return closed;
  }

  /**
   * The offset from which segments would still be the active one, had no erasure closed them early.
   * Compaction leaves them alone, so an erasure does not take the history of other keys with it.
   */
  public long closedEarlyFrom() throws IOException {
    LogConfig config = state.config();
    if (!config.isErasable()) {
      return Long.MAX_VALUE;
    }
    long laterBytes = 0;
    for (Segment segment : state.segments().all()) {
      laterBytes += segment.sizeBytes();
    }
    for (Segment segment : state.segments().all()) {
      if (laterBytes <= config.segmentBytes()
          && segment.nextOffset() > progress().firstDirtyOffset()
          && isYoung(segment)) {
        return segment.baseOffset();
      }
      laterBytes -= segment.sizeBytes();
    }
    return Long.MAX_VALUE;
  }

  private boolean isYoung(Segment segment) throws IOException {
    long firstMs = segment.firstTimestampMs();
    return firstMs != Segment.NO_TIMESTAMP && nowMs() - firstMs <= state.config().segmentMs();
  }

  /**
   * The offset, up to a limit, below which all transactions were ended by durable markers. If a
   * power loss took a marker, its transaction might be aborted then, and the records that it had
   * superseded must still be there. While markers are not durable yet, the offset is that of an
   * earlier call.
   */
  private long decidedEnd(long limitOffset) {
    long stable = state.producers().lastStableOffset(limitOffset);
    long durable = state.pending().durableEnd();
    // The last marker may have been truncated.
    if (state.lastMarkerOffset() < durable || durable == state.endOffset()) {
      return stable;
    }
    if (nextMarkerOffset < durable) {
      decidedEnd = nextDecidedEnd;
      nextDecidedEnd = stable;
      nextMarkerOffset = state.lastMarkerOffset();
    }
    return Math.min(decidedEnd, stable);
  }

  /**
   * The base offsets of the last batches of known idempotent producers, and of their last markers,
   * ascending. These headers and markers must stay, so that the producer state can be rebuilt from
   * the log alone.
   */
  public long[] rememberedBatches() {
    List<Long> bases = new ArrayList<>();
    for (Map.Entry<Long, ProducerEntry> producer : state.producers().entries()) {
      for (int i = 0; i < producer.getValue().count(); i++) {
        bases.add(producer.getValue().batch(i).baseOffset());
      }
      bases.add(producer.getValue().lastMarkerOffset());
    }
    long[] sorted = bases.stream().mapToLong(Long::longValue).toArray();
    Arrays.sort(sorted);
    return sorted;
  }

  /**
   * The producers with an open transaction in the snapshot at a segment's beginning. A recovery may
   * begin there, and then needs the markers of these transactions. Empty if the snapshot is lost,
   * so that it can be any producer.
   */
  public LogTask<Optional<Set<Long>>> openTransactionsAt(long segmentBase) {
    boolean isLogBeginning = segmentBase == state.segments().first().baseOffset();
    long nowNanos = state.time().monotonicNanos();
    return () -> {
      Path path = SegmentFiles.producers(state.directory(), segmentBase);
      Set<Long> open = new HashSet<>();
      try {
        ProducerSnapshot.read(state.disk(), path, segmentBase, state.limits(), nowNanos)
            .entries()
            .forEach(
                producer -> {
                  if (producer.getValue().isInTransaction()) {
                    open.add(producer.getKey());
                  }
                });
      } catch (TransientDiskException e) {
        throw e;
      } catch (IOException e) {
        return isLogBeginning && e instanceof NoSuchFileException
            ? Optional.of(open)
            : Optional.empty();
      }
      return Optional.of(open);
    };
  }

  /**
   * Removes aborted transactions of which only the marker is left from the aborted index. Run the
   * result of the task on the owner thread.
   */
  public LogTask<Runnable> removeAborted(Set<Long> markerOffsets) {
    return state.aborted().remove(markerOffsets);
  }

  /**
   * Keeps all segments in the log while a step reads or replaces them on the pool. Followers,
   * mirrors and tiers may raise the log start meanwhile; the next retention removes the segments
   * below it.
   */
  public void pinSegments() {
    state.setSegmentsPinned(true);
  }

  /** Ends {@link #pinSegments}, right before the result of the step is applied. */
  public void unpinSegments() {
    state.setSegmentsPinned(false);
  }

  /** Whether these are still consecutive segments of the log. */
  public boolean has(List<ClosedSegment> segments) {
    return !isUnavailable() && state.segments().hasClosed(segmentsOf(segments));
  }

  private static List<Segment> segmentsOf(List<ClosedSegment> closed) {
    return closed.stream().map(ClosedSegment::segment).toList();
  }

  /** Creates a writer for a compacted segment at this base offset, beside the existing one. */
  public LogTask<SegmentWriter> writer(long baseOffset) {
    int interval = state.config().indexIntervalBytes();
    return () -> new SegmentWriter(state.disk(), state.directory(), baseOffset, interval);
  }

  /**
   * Makes the new segment durable and replaces the files of the old ones. Pass the result to {@link
   * #install} before any other change of the log.
   *
   * @throws IllegalStateException if the segments no longer belong to the log
   */
  public LogTask<Replaced> replace(List<ClosedSegment> replaced, SegmentWriter by) {
    List<Segment> segments = segmentsOf(replaced);
    if (!state.segments().hasClosed(segments)) {
      throw new IllegalStateException(segments + " no longer belong to the log");
    }
    return new SegmentReplacement(state.disk(), segments, by);
  }

  /**
   * Makes readers use the new segment; reads in progress continue with the old ones.
   *
   * @return a task that releases the old files
   */
  public LogTask<?> install(Replaced done) {
    return done.install(state);
  }

  /** Saves the progress of compaction durably; it takes effect at once. */
  public LogTask<?> saveProgress(CompactionCheckpoint next) {
    state.setCompacted(next);
    return () -> {
      next.write(state.disk(), state.directory());
      return next;
    };
  }

  /** Reports a damaged segment, so that the replica is repaired from there on. */
  public void reportDamage(BatchInput.DamageException found) {
    state
        .health()
        .reportDamage(new LogDamage(String.valueOf(found.getMessage()), found.baseOffset()));
  }

  /** Whether the log has damage that is not repaired yet. */
  public boolean isDamaged() {
    return state.health().worst().isPresent();
  }
}
