package io.millrace.log.segment;

import io.millrace.log.AppendOutcome;
import io.millrace.log.Flush;
import io.millrace.log.LogTask;
import io.millrace.log.PartitionLog;
import io.millrace.log.Preparation;
import io.millrace.log.ReadOutcome;
import io.millrace.log.TransientDiskException;
import io.millrace.model.AppendOrigin;
import io.millrace.model.EpochEnd;
import io.millrace.model.ErrorCode;
import io.millrace.model.Removal.Cut;
import io.millrace.model.Removal.Trim;
import io.millrace.model.config.SettingValues;
import io.millrace.model.status.LogDescription;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A {@link PartitionLog} in segment files: record batches in Kafka's v2 format back to back,
 * exactly as they are sent to readers, with sparse indexes. It is the interface to the classes for
 * appends, reads, retention and truncation.
 *
 * <p>Invariants, checked in production; where one breaks, the log goes offline:
 *
 * <pre>
 *   first segment's base <= startOffset <= endOffset
 *   recoveryPoint <= durableEndOffset <= endOffset
 *   segment[i].nextOffset == segment[i+1].baseOffset
 *   batch[i].lastOffset + 1 == batch[i+1].baseOffset
 *   batch[i].leaderEpoch <= batch[i+1].leaderEpoch
 *   a batch is served only after this process has verified its CRC
 * </pre>
 *
 * <p>Threading: the owner thread, except where a task is returned. Only a truncation changes the
 * log on a pool thread: until it completes, the log accepts no appends and serves no reads. If a
 * segment is deleted before a read task runs, the task returns that the offset is out of range.
 */
public final class SegmentedLog implements PartitionLog {
  private static final long SNAPSHOT_EVERY_BYTES = 64L << 20;

  private final LogState state;
  private final LogAppender appender;
  private final FollowerAppender followerAppender;
  private final LogReader reader;
  private final SegmentRetention retention;
  private final PendingTruncation truncation;
  private long bytesAtSnapshot;
  private long stableOffset; // As it was before a truncation, which changes nothing below it.
  private boolean flushWaits;
  private volatile boolean closed;

  private SegmentedLog(LogState state) {
    this.state = state;
    this.appender = new LogAppender(state);
    this.followerAppender = new FollowerAppender(state, appender);
    this.reader = new LogReader(state);
    this.retention = new SegmentRetention(state, appender);
    this.truncation = new PendingTruncation(state);
    this.bytesAtSnapshot = endPosition();
  }

  /**
   * Opens or creates a log. Blocking: after a clean stop for a few small reads, otherwise until all
   * data that is not known to be durable is checked. When it returns, the whole log is durable.
   *
   * @throws IOException if the directory belongs to another topic, has another format, or cannot be
   *     read or written
   */
  public static SegmentedLog open(OpenRequest request) throws IOException {
    LogOpening.Opened opened = LogOpening.open(request);
    CompactionCheckpoint compacted =
        CompactionCheckpoint.read(
            request.disk(), request.directory(), opened.segments().active().nextOffset());
    return new SegmentedLog(
        new LogState(request, opened, compacted, ErasureState.open(request, opened)));
  }

  /** The statistics of the recovery; empty if the log is new or was closed cleanly. */
  public Optional<LogRecovered> recovered() {
    return state.recovered();
  }

  @Override
  public long startOffset() {
    return state.startOffset();
  }

  /** The base offset of the first segment, since only whole segments are deleted. */
  @Override
  public long firstOffset() {
    return truncation.isRunning() ? state.startOffset() : state.segments().first().baseOffset();
  }

  @Override
  public long endOffset() {
    return truncation.endOffset();
  }

  @Override
  public long durableEndOffset() {
    return Math.min(state.pending().durableEnd(), endOffset());
  }

  @Override
  public long recoveryPoint() {
    return Math.min(state.pending().recoveryPoint(), endOffset());
  }

  @Override
  public int latestEpoch() {
    return truncation.latestEpoch();
  }

  @Override
  public long sizeBytes() {
    return truncation.sizeBytes();
  }

  @Override
  public LogDescription describe() {
    return new LogDescription(
        sizeBytes(), startOffset(), endOffset(), latestEpoch(), state.producers().active());
  }

  @Override
  public Optional<String> damage() {
    return state.health().worst();
  }

  @Override
  public OptionalLong damagedFrom() {
    return state.health().damagedFrom();
  }

  @Override
  public AppendOutcome append(
      ByteBuffer batch, int leaderEpoch, AppendOrigin origin, Precondition precondition) {
    return append(batch, leaderEpoch, origin, precondition, null);
  }

  @Override
  public AppendOutcome append(
      ByteBuffer batch,
      int leaderEpoch,
      AppendOrigin origin,
      Precondition precondition,
      @Nullable Preparation prepared) {
    AppendOutcome.Refused refused = refusal();
    return refused != null
        ? refused
        : appender.append(batch, leaderEpoch, origin, precondition, prepared);
  }

  @Override
  public @Nullable Preparation preparationOf(ByteBuffer batch) {
    return RecordPreparation.of(batch, state);
  }

  @Override
  public AppendOutcome appendAsFollower(ByteBuffer batches, int leaderEpoch) {
    AppendOutcome.Refused refused = refusal();
    return refused != null ? refused : followerAppender.append(batches, leaderEpoch);
  }

  private AppendOutcome.@Nullable Refused refusal() {
    if (closed) {
      return new AppendOutcome.Refused(
          ErrorCode.SHUTTING_DOWN, "the log of " + state.request().partition() + " is closed");
    }
    if (truncation.isRunning()) {
      return new AppendOutcome.Refused(
          ErrorCode.NOT_LEADER_OR_FOLLOWER,
          "the log of " + state.request().partition() + " is being truncated");
    }
    Optional<String> failure = state.health().failure();
    return failure.isPresent()
        ? new AppendOutcome.Refused(ErrorCode.STORAGE_ERROR, failure.get())
        : null;
  }

  @Override
  public ReadOutcome read(long offset, int maxBytes, long limitOffsetExclusive) {
    return read(offset, maxBytes, startOffset(), limitOffsetExclusive, true);
  }

  @Override
  public ReadOutcome readCommitted(long offset, int maxBytes, long lastStableOffset) {
    return reader.withTransactions(
        read(offset, maxBytes, lastStableOffset), offset, maxBytes, lastStableOffset);
  }

  @Override
  public long lastStableOffset(long highWatermark) {
    if (!truncation.isRunning()) {
      stableOffset = state.producers().lastStableOffset(highWatermark);
    }
    return Math.max(state.startOffset(), Math.min(highWatermark, stableOffset));
  }

  @Override
  public ReadOutcome readForReplica(long offset, int maxBytes) {
    return read(offset, maxBytes, firstOffset(), Long.MAX_VALUE, false);
  }

  @Override
  public ReadOutcome verify(long offset, int maxBytes) {
    ReadOutcome outcome = readForReplica(offset, maxBytes);
    if (outcome instanceof ReadOutcome.Batches hot) {
      hot.slice().release();
      return reader.cold(offset, maxBytes, state.endOffset(), false);
    }
    return outcome;
  }

  private ReadOutcome read(
      long offset, int maxBytes, long lowestOffset, long limitOffsetExclusive, boolean skipEmpty) {
    Optional<String> failure = state.health().failure();
    if (failure.isPresent() && state.pending().isFailed()) {
      return new ReadOutcome.Damaged(failure.get());
    }
    if (closed || truncation.isRunning()) {
      return new ReadOutcome.Nothing();
    }
    return reader.read(offset, maxBytes, lowestOffset, limitOffsetExclusive, skipEmpty);
  }

  @Override
  public int smallTailBytes() {
    return needsFlush() && !isSnapshotDue() ? state.pending().smallTailBytes() : 0;
  }

  private boolean isSnapshotDue() {
    return endPosition() - bytesAtSnapshot >= SNAPSHOT_EVERY_BYTES;
  }

  @Override
  public boolean hasUnstoredEpochs() {
    return !closed && !truncation.isRunning() && state.pending().hasUnstoredEpochs();
  }

  @Override
  public void requireEpochs() {
    if (hasUnstoredEpochs()) {
      state.pending().requireEpochs();
    }
  }

  @Override
  public LogTask<Long> beginFlush() {
    requireEpochs();
    return beginAwaitedFlush();
  }

  @Override
  public Flush beginAwaitedFlush() {
    if (isSnapshotDue()) {
      bytesAtSnapshot = endPosition();
      long end = state.endOffset();
      state.pending().snapshot(end, ProducerSnapshot.encode(state.producers(), end));
    }
    Segment active = state.segments().active();
    return state.pending().begin(active, state.window().tail().copiesOf(active));
  }

  @Override
  public boolean needsFlush() {
    return !closed && !truncation.isRunning() && state.pending().isNeeded();
  }

  @Override
  public void expireProducers() {
    if (!closed && !truncation.isRunning()) {
      state.producers().expire(state.time().monotonicNanos());
    }
  }

  @Override
  public void forgetProducersBefore(long offset) {
    if (!closed && !truncation.isRunning()) {
      state.producers().forgetBefore(offset);
    }
  }

  @Override
  public void closeIdleFiles() {
    if (closed || truncation.isRunning() || !state.pending().isIdle()) {
      return;
    }
    try {
      state.segments().active().closeWriter();
    } catch (IOException e) {
      // All data is synced.
      SegmentLogger.LOG.warn("{}: closing a file failed: {}", state.directory(), e.getMessage());
    }
  }

  @Override
  public boolean retentionAwaitsFlush() {
    return retention.awaitsFlush();
  }

  private long endPosition() {
    Segment active = state.segments().active();
    return active.windowBase() + active.sizeBytes();
  }

  @Override
  public void flushed(long durableEndOffset) {
    if (!closed) { // Closing has synced everything itself.
      state.pending().done(durableEndOffset);
      flushWaits = false;
      retention.flushed();
    }
  }

  @Override
  public void failed(IOException cause) {
    if (cause instanceof TransientDiskException) {
      state.pending().retryAll();
      if (!flushWaits) {
        SegmentLogger.LOG.warn(
            "{}: flush failed, retrying every second: {}",
            state.request().partition(),
            cause.getMessage());
      }
      flushWaits = true;
      return;
    }
    state.pending().failed();
    String reason = "storing " + state.request().partition() + " failed: " + cause.getMessage();
    SegmentLogger.LOG.error("{}; taking the partition offline", reason, cause);
    state.health().reportFailure(reason);
  }

  @Override
  public LogTask<Optional<TimestampOffset>> offsetForTimestamp(long timestampMs) {
    return new TimestampSearch(
        views(), timestampMs, state.startOffset(), state.limits().decompressionBytes());
  }

  @Override
  public LogTask<Optional<TimestampOffset>> offsetForNewestTimestamp() {
    return new NewestTimestampSearch(
        views(), state.startOffset(), state.limits().decompressionBytes());
  }

  private List<SegmentView> views() {
    List<SegmentView> views = new ArrayList<>();
    for (Segment segment : state.segments().all()) {
      views.add(SegmentView.of(segment, state.epochs()));
    }
    return views;
  }

  @Override
  public EpochEnd endOfEpoch(int leaderEpoch) {
    return state.epochs().endOf(leaderEpoch, endOffset());
  }

  /** The present answers of {@link #endOfEpoch}, for any thread. */
  public IntFunction<EpochEnd> epochEnds() {
    EpochTable epochs = state.epochs();
    long end = endOffset();
    return leaderEpoch -> epochs.endOf(leaderEpoch, end);
  }

  /** Removes whole batches, including the one that contains the offset. */
  @Override
  public LogTask<?> truncateTo(long offset, Cut reason) {
    return truncation.truncateTo(offset, reason);
  }

  @Override
  public LogTask<?> cutDamage() {
    return truncation.cutDamage(
        damagedFrom().orElseThrow(() -> new IllegalStateException("nothing is corrupt")));
  }

  @Override
  public LogTask<?> startOverAt(long offset, ByteBuffer producers, Cut reason) {
    return truncation.startOverAt(offset, producers, reason);
  }

  @Override
  public long compactedEndOffset() {
    return state.compacted().firstDirtyOffset();
  }

  @Override
  public long firstOffsetWrittenSince(long timeMs) {
    return closed || truncation.isRunning() ? 0 : retention.firstOffsetWrittenSince(timeMs);
  }

  @Override
  public long segmentBoundary(long offset) {
    return truncation.isRunning() ? endOffset() : new UploadPoints(state).boundary(offset);
  }

  @Override
  public long sizeBytesFrom(long offset) {
    return truncation.isRunning() ? 0 : new UploadPoints(state).sizeBytesFrom(offset);
  }

  @Override
  public UploadPoint uploadPoint(long fromOffset, long maxBytes) {
    return new UploadPoints(state).next(fromOffset, maxBytes);
  }

  @Override
  public LogTask<?> deleteRecordsBefore(long offset, Trim reason) {
    if (offset > state.endOffset()) {
      throw new IllegalArgumentException(
          "deletion before offset " + offset + ", the log ends at " + state.endOffset());
    }
    return retention.deleteBefore(offset, reason);
  }

  @Override
  public LogTask<?> enforceRetention(long nowMs, long lastStableOffset, long neededOffset) {
    if (closed || truncation.isRunning() || state.health().failure().isPresent()) {
      return () -> 0;
    }
    return retention.enforce(lastStableOffset, neededOffset);
  }

  @Override
  public long retentionDueMs() {
    return closed || truncation.isRunning() ? 0 : retention.dueMs();
  }

  @Override
  public ErasureState erasures() {
    return state.erasures();
  }

  /** The task that saves the pending erasures, or lists further ones. */
  public LogTask<?> maintainErasures() {
    return compactable().isUnavailable()
        ? () -> false
        : state.erasures().maintenance(views(), state.endOffset());
  }

  /** Rolls the active segment if it has this offset, so that it can be rewritten. */
  public void closeSegmentWith(long offset) throws IOException {
    if (offset >= state.segments().active().baseOffset()) {
      appender.roll();
    }
  }

  /** Begins a segment before the first. */
  public EarlierSegment earlierSegment() {
    return new EarlierSegment(state, compactable());
  }

  /** Lowers the start offset towards this one, as far as the segments reach. */
  public void lowerStart(long offset) {
    state.setStartOffset(Math.min(startOffset(), Math.max(offset, firstOffset())));
  }

  /** The log as compaction uses it. */
  public CompactableLog compactable() {
    return new CompactableLog(state, () -> closed || truncation.isRunning());
  }

  /**
   * Snapshots of the segment at an offset, or of the first, and of its neighbours, oldest first.
   * There are none while the log cannot be read.
   */
  public List<SegmentSnapshot> snapshots(long offset, int earlier, int later) {
    if (closed || truncation.isRunning() || state.health().failure().isPresent()) {
      return new ArrayList<>();
    }
    int truncations = state.truncations();
    BooleanSupplier isUnchanged =
        () -> !closed && !truncation.isRunning() && state.truncations() == truncations;
    AbortedLookup aborted = state.aborted().transactions();
    int middle = state.segments().indexOf(offset);
    List<SegmentSnapshot> snapshots = new ArrayList<>();
    for (int i = Math.max(0, middle - earlier);
        i < state.segments().size() && i - middle <= later;
        i++) {
      snapshots.add(
          new SegmentSnapshot(
              SegmentView.of(state.segments().get(i), state.epochs(), aborted),
              truncations,
              isUnchanged));
    }
    return snapshots;
  }

  /** The present segments, oldest first. */
  public List<SegmentDescription> segments() {
    return state.segments().all().stream().map(SegmentDescription::of).toList();
  }

  @Override
  public void configure(SettingValues topicSettings) {
    state.setConfig(LogConfig.of(topicSettings));
  }

  @Override
  public LogTask<?> close() {
    closed = true;
    return new LogClosing(state);
  }
}
