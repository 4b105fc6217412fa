package io.millrace.log.segment;

import io.millrace.log.LogTask;
import io.millrace.log.TransientDiskException;
import io.millrace.log.retention.Retention;
import io.millrace.log.retention.RetentionLimits;
import io.millrace.log.retention.SegmentSummary;
import io.millrace.log.segment.Departure.Piece;
import io.millrace.model.Removal.Trim;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The deletion of a log's oldest segments, by retention or by DeleteRecords. Only segments that are
 * durable and below the last stable offset are deleted, so that no replica needs them any more.
 *
 * <p>Threading: the log's owner thread; the tasks that it returns delete the files on a pool.
 */
final class SegmentRetention {
  /** Without cleanup.policy=delete only DeleteRecords removes segments. */
  private static final RetentionLimits NO_LIMITS = new RetentionLimits(-1, -1);

  private final LogState state;
  private final LogAppender appender;
  private boolean awaitsFlush;

  /** The reason of the log start, which also is that of the segments that follow it later. */
  private Trim startReason = Trim.BELOW_START;

  SegmentRetention(LogState state, LogAppender appender) {
    this.state = state;
    this.appender = appender;
  }

  /** Whether retention has closed the newest segment, which it deletes after the next flush. */
  boolean awaitsFlush() {
    return awaitsFlush;
  }

  void flushed() {
    awaitsFlush &= state.pending().isNeeded();
  }

  /** Raises the log start offset and removes the segments below it. */
  LogTask<?> deleteBefore(long offset, Trim reason) {
    long formerStart = state.startOffset();
    state.setStartOffset(Math.max(state.startOffset(), offset));
    int count = 0;
    SegmentList segments = state.segments();
    long deletable = Math.min(state.startOffset(), state.deletableEnd());
    while (count < segments.size() - 1 && segments.get(count).nextOffset() <= deletable) {
      count++;
    }
    return removeOldest(count, formerStart, reason);
  }

  /** Applies retention.ms and retention.bytes. */
  LogTask<?> enforce(long lastStableOffset, long neededOffset) {
    try {
      int segments = state.segments().size();
      RetentionLimits limits = limits(neededOffset);
      long end = Math.min(lastStableOffset, state.deletableEnd());
      int count = unwanted(limits, end);
      awaitsFlush |= state.segments().size() > segments;
      long formerStart = state.startOffset();
      if (count == 0) {
        skipOverdue(limits, end);
      }
      return removeOldest(count, formerStart, Trim.RETENTION);
    } catch (IOException e) {
      return () -> {
        throw e;
      };
    }
  }

  private RetentionLimits limits(long neededOffset) {
    LogConfig config = state.config();
    return config.compaction().deletes()
        ? new RetentionLimits(
            config.retentionMs(), config.retentionBytes(), config.queueRetentionMs(), neededOffset)
        : NO_LIMITS;
  }

  /** Raises the log start over {@link OverdueRecords}, whose file stays until all have expired. */
  private void skipOverdue(RetentionLimits limits, long deletableEnd) throws IOException {
    Segment first = state.segments().first();
    long start = state.startOffset();
    long nowMs = state.retentionClock().nowMs();
    if (overdueMs() < nowMs && start < first.nextOffset() && first.nextOffset() <= deletableEnd) {
      SegmentView view = SegmentView.of(first, state.epochs(), state.aborted().transactions());
      state.setStartOffset(
          new OverdueRecords(view, limits, state.config().segmentMs(), nowMs).endOffset(start));
    }
  }

  /**
   * The time from which the oldest segment may have {@link OverdueRecords}. It never has if ages
   * count from the append, since only the time of its last one is known.
   */
  private long overdueMs() throws IOException {
    LogConfig config = state.config();
    Segment first = state.segments().first();
    return config.expires()
            && config.compaction().compacts()
            && !config.agesFromAppend()
            && first != state.segments().active()
            && first.firstTimestampMs() != Segment.NO_TIMESTAMP
        ? after(after(first.firstTimestampMs(), config.retentionMs()), config.segmentMs())
        : Long.MAX_VALUE;
  }

  /**
   * The time at which the oldest records expire, or the active segment is closed for compaction.
   */
  long dueMs() {
    LogConfig config = state.config();
    Segment first = state.segments().first();
    boolean expires = config.expires() && state.endOffset() > first.baseOffset();
    try {
      long firstMs =
          config.compaction().compacts()
              ? state.segments().active().firstTimestampMs()
              : Segment.NO_TIMESTAMP;
      return Math.min(
          expires
              ? Math.min(after(newestMs(first), config.retentionMs()), overdueMs())
              : Long.MAX_VALUE,
          firstMs == Segment.NO_TIMESTAMP ? Long.MAX_VALUE : after(firstMs, config.segmentMs()));
    } catch (IOException e) {
      return 0; // The next pass reads the same, and reports the failure.
    }
  }

  /** The end of the newest segment whose file was last written before a time. */
  long firstOffsetWrittenSince(long timeMs) {
    SegmentList segments = state.segments();
    try {
      for (int i = segments.size() - 1; i >= 0; i--) {
        Segment segment = segments.get(i);
        if (segment.sizeBytes() > 0 && state.disk().lastModifiedMs(segment.log().path()) < timeMs) {
          return segment.nextOffset();
        }
      }
    } catch (IOException e) {
      SegmentLogger.LOG.debug("{}: taking all segments for recent", state.directory(), e);
    }
    return segments.first().baseOffset();
  }

  private static long after(long timeMs, long delayMs) {
    return timeMs > Long.MAX_VALUE - delayMs ? Long.MAX_VALUE : timeMs + delayMs;
  }

  private LogTask<?> removeOldest(int count, long formerStart, Trim reason) {
    int lastEpoch = state.epochs().latest();
    List<Segment> removed = state.segments().removeOldest(count);
    long first = state.segments().first().baseOffset();
    state.setStartOffset(Math.max(state.startOffset(), first));
    if (count > 0) {
      state.aborted().startAt(first);
      state.setEpochs(state.epochs().startingAt(first));
    }
    SegmentDeletion deletion = new SegmentDeletion(state.disk(), state.directory(), removed);
    if (state.startOffset() > formerStart) {
      startReason = reason;
    } else if (count == 0) {
      return deletion;
    }
    Departure departure =
        new Departure(
            startReason,
            formerStart,
            state.startOffset(),
            lastEpoch,
            state.segments().sizeBytes(),
            removed.stream().map(segment -> Piece.of(segment, segment.sizeBytes())).toList());
    return () -> {
      state.request().exit().dispose(departure);
      return deletion.run();
    };
  }

  /**
   * Returns the number of oldest segments to delete; creates a new segment first if all are to be
   * deleted.
   */
  private int unwanted(RetentionLimits limits, long deletableEnd) throws IOException {
    Retention.Decision decision =
        Retention.decide(
            summaries(), limits, state.startOffset(), deletableEnd, state.retentionClock().nowMs());
    if (decision.rollFirst()) {
      roll();
      return decision.oldestSegments() - 1; // The one just closed goes after the next flush.
    }
    if (waitsForCompaction()) {
      roll();
    }
    return decision.oldestSegments();
  }

  /**
   * Whether the active segment must be closed for compaction, which skips it; without appends
   * nothing else would close it.
   */
  private boolean waitsForCompaction() throws IOException {
    LogConfig config = state.config();
    long firstMs = state.segments().active().firstTimestampMs();
    return config.compaction().compacts()
        && firstMs != Segment.NO_TIMESTAMP
        && state.retentionClock().nowMs() - firstMs > config.segmentMs();
  }

  private void roll() throws IOException {
    try {
      appender.roll();
    } catch (TransientDiskException e) {
      SegmentLogger.LOG.warn(
          "{}: cannot create a new segment, retrying: {}", state.directory(), e.getMessage());
    }
  }

  private List<SegmentSummary> summaries() throws IOException {
    List<SegmentSummary> summaries = new ArrayList<>(state.segments().size());
    for (Segment segment : state.segments().all()) {
      summaries.add(
          new SegmentSummary(
              segment.baseOffset(), segment.nextOffset(), segment.sizeBytes(), newestMs(segment)));
    }
    return summaries;
  }

  /**
   * The time from which a segment's age counts: its newest timestamp. The time of its file stands
   * in if no record has one, or for the append. It is read only if it can matter.
   */
  private long newestMs(Segment segment) throws IOException {
    LogConfig config = state.config();
    long newest = segment.newestTimestampMs();
    boolean needsFileTime =
        newest == Segment.NO_TIMESTAMP
            || (config.agesFromAppend()
                && config.compaction().deletes()
                && state.retentionClock().nowMs() - newest >= config.retentionMs());
    return needsFileTime && segment.sizeBytes() > 0
        ? Math.max(newest, state.disk().lastModifiedMs(segment.log().path()))
        : newest;
  }
}
