package io.millrace.log.segment;

import io.millrace.log.AppendOutcome;
import io.millrace.log.AppendOutcome.Appended;
import io.millrace.log.AppendOutcome.Refused;
import io.millrace.log.DiskFullException;
import io.millrace.log.PartitionLog;
import io.millrace.log.Preparation;
import io.millrace.log.TransientDiskException;
import io.millrace.model.AppendOrigin;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.record.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The append on a leader: validates a batch, sets its offsets and epoch, and writes it with one
 * call. It reads the records only if the topic or the batch's header requires it, and otherwise
 * allocates no memory in proportion to them.
 *
 * <p>Threading: the log's owner thread.
 */
final class LogAppender {
  private final LogState state;

  LogAppender(LogState state) {
    this.state = state;
  }

  AppendOutcome append(
      ByteBuffer batch,
      int leaderEpoch,
      AppendOrigin origin,
      PartitionLog.Precondition precondition,
      @Nullable Preparation prepared) {
    if (leaderEpoch < Math.max(0, state.epochs().latest())) {
      return new Refused(
          ErrorCode.FENCED_LEADER_EPOCH,
          "leader epoch " + leaderEpoch + " is older than the log's, " + state.epochs().latest());
    }
    int position = batch.position();
    boolean isOfServer = origin.isMarker() || origin == AppendOrigin.ERASURE;
    AppendOutcome wrong = isOfServer ? checkMarker(batch, origin) : check(batch, origin);
    RecordPreparation records = wrong != null || isOfServer ? null : current(prepared, batch);
    if (records != null) {
      wrong = records.finish();
    }
    AppendOutcome notToWrite = wrong != null ? wrong : precondition.check(batch);
    if (notToWrite != null) {
      return notToWrite;
    }
    try {
      return write(records == null ? batch : records.toStore(), leaderEpoch);
    } catch (StreamException e) {
      return new Refused(e.code(), String.valueOf(e.getMessage()));
    } catch (TransientDiskException e) {
      return cutPartialWrite(e);
    } catch (IOException e) {
      return failed(e);
    } finally {
      batch.position(position);
    }
  }

  /**
   * Checks the producer's sequence first, so that a duplicate is recognised even if its timestamps
   * are too old by now.
   */
  private @Nullable AppendOutcome check(ByteBuffer batch, AppendOrigin origin) {
    LogConfig config = state.config();
    int at = batch.position();
    AppendOutcome wrong = AppendValidator.structure(batch, config);
    if (wrong == null && BatchHeader.isTransactional(batch, at)) {
      wrong = transactions().data(batch, at, origin, state.time().monotonicNanos());
    } else if (wrong == null && BatchHeader.producerId(batch, at) >= 0) {
      wrong = state.producers().check(batch, at, state.time().monotonicNanos());
      if (origin.allowsAnyFirstSequence() && wrong instanceof Refused refused) {
        ProducerEntry entry = state.producers().evenIfExpired(BatchHeader.producerId(batch, at));
        wrong = SequenceCheck.checkResent(refused, entry, batch, at);
      }
    }

    return wrong;
  }

  /** Checks a marker, to which the topic's limits do not apply. */
  private @Nullable AppendOutcome checkMarker(ByteBuffer batch, AppendOrigin origin) {
    Refused wrong = AppendValidator.whole(batch);
    return wrong == null && origin.isMarker()
        ? transactions().marker(batch, batch.position(), origin, state.time().monotonicNanos())
        : wrong;
  }

  private TransactionCheck transactions() {
    return new TransactionCheck(state.producers(), state.limits().maxProducerIds());
  }

  /** A preparation counts only if the topic's settings have not changed since. */
  private @Nullable RecordPreparation current(@Nullable Preparation prepared, ByteBuffer batch) {
    return prepared instanceof RecordPreparation records && records.isFor(state.config())
        ? records
        : RecordPreparation.of(batch, state);
  }

  private AppendOutcome write(ByteBuffer batch, int leaderEpoch) throws IOException {
    LogConfig config = state.config();
    int at = batch.position();
    long base = state.endOffset();
    long last = base + BatchHeader.lastOffsetDelta(batch, at);
    long appendTimeMs = -1;
    if (config.logAppendTime()) {
      appendTimeMs = state.time().wallClockMs();
      BatchHeader.setLogAppendTime(batch, at, appendTimeMs);
    }
    BatchHeader.setBaseOffset(batch, at, base);
    BatchHeader.setLeaderEpoch(batch, at, leaderEpoch);
    store(batch);
    if (BatchHeader.recordCount(batch, at) == 0) {
      state.emptyBatchAppended(last);
    }
    return new Appended(base, last, appendTimeMs);
  }

  /** Writes one checked batch, whose header is final, at the log's end. */
  void store(ByteBuffer batch) throws IOException {
    int at = batch.position();
    state.erasures().beforeAppend(batch, state.endOffset());
    int size = batch.remaining();
    if (mustRoll(state.segments().active(), batch, BatchHeader.lastOffset(batch, at))) {
      roll();
    }
    Segment active = state.segments().active();
    int position = active.sizeBytes();
    AbortedEntry aborted = state.producers().abortedBy(batch, at);
    if (aborted != null) {
      state.aborted().write(active.baseOffset(), aborted);
    }
    active.append(batch, state.config().indexIntervalBytes());
    if (aborted != null) {
      state.aborted().add(active.baseOffset(), aborted);
    }
    long base = BatchHeader.baseOffset(batch, at);
    long nowNanos = state.time().monotonicNanos();
    state.window().appended(base, active.windowBase() + position, size, nowNanos);
    state.window().tail().appended(active, position, batch);
    state.epochAppended(BatchHeader.leaderEpoch(batch, at), base);
    state.producers().appended(batch, at, nowNanos);
    if (BatchHeader.isControl(batch, at)) {
      state.markerAppended(base);
    }
    state.erasures().appended(batch, at, size);
    state.pending().appended(size);
  }

  private boolean mustRoll(Segment active, ByteBuffer batch, long lastOffset) throws IOException {
    LogConfig config = state.config();
    if (active.sizeBytes() == 0) {
      return false;
    }
    long grown = (long) active.sizeBytes() + batch.remaining();
    long spanMs = BatchHeader.maxTimestampMs(batch, batch.position()) - active.firstTimestampMs();
    return grown > config.segmentBytes()
        || spanMs > config.segmentMs(state.request().partition(), active.baseOffset())
        || active.isOutOfReach(lastOffset)
        || active.offsets().file().sizeBytes() + OffsetIndex.ENTRY_BYTES > config.indexBytes()
        || active.times().file().sizeBytes() + 2 * TimeIndex.ENTRY_BYTES > config.indexBytes();
  }

  /** Creates a new active segment. The next flush syncs the files, in order. */
  void roll() throws IOException {
    Segment closed = state.segments().active();
    long offset = closed.nextOffset();
    Segment next =
        new Segment(
            state.disk(),
            state.directory(),
            offset,
            closed.windowBase() + closed.sizeBytes(),
            0,
            offset);
    next.writer();
    try {
      closed.seal();
    } catch (TransientDiskException e) {
      // The new segment exists and must be used; a shorter index only makes reads slower.
      SegmentLogger.LOG.warn(
          "{}: cannot write the end of an index, reads may be slower: {}",
          state.directory(),
          e.getMessage());
    }
    state.segments().add(next);
    state.pending().rolled(closed);
    state.producers().expire(state.time().monotonicNanos());
    state.pending().snapshotAtRoll(offset, ProducerSnapshot.encode(state.producers(), offset));
  }

  Refused cutPartialWrite(TransientDiskException cause) {
    try {
      if (state.segments().active().openWriter().isPresent()) {
        state.segments().active().cutTail();
      }
    } catch (IOException e) {
      e.addSuppressed(cause);
      return failed(e);
    }
    return cause instanceof DiskFullException
        ? new Refused(
            ErrorCode.DISK_FULL,
            "disk is full: cannot write to %s; nothing was written"
                .formatted(state.request().partition()))
        : new Refused(ErrorCode.THROTTLED, cause.getMessage() + "; nothing was written");
  }

  Refused failed(IOException cause) {
    String reason = "writing " + state.request().partition() + " failed: " + cause.getMessage();
    SegmentLogger.LOG.error("{}; taking the partition offline", reason, cause);
    state.pending().failed();
    state.health().reportFailure(reason);
    return new Refused(ErrorCode.STORAGE_ERROR, reason);
  }
}
