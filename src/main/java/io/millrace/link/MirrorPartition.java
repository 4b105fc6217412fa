package io.millrace.link;

import io.millrace.log.LogTask;
import io.millrace.log.PartitionLog;
import io.millrace.model.EpochEnd;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicPartition;
import io.millrace.model.link.LagCause;
import io.millrace.model.link.MirrorImage;
import io.millrace.model.link.MirrorState;
import io.millrace.model.link.MirrorStatus;
import io.millrace.partition.Partition;
import io.millrace.record.BatchHeader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * The copying of one partition by its leader: what to ask the source for, and whether to append its
 * reply, wait or stop. It goes on at the log's end, so a new leader needs no stored progress.
 *
 * <p>Under each leader epoch of the source it first asks where its own last epoch ends there. If
 * that is before its own end, it fetches from there: any record that the source has in between
 * differs from this log, and the mirror stops, since this may be the only copy. It never cuts. It
 * also stops if the source has deleted the offsets in doubt, since it would delete them too.
 *
 * <p>After each break it also fetches its {@link LastBatch} again, and appends nothing before the
 * source is known to have the same.
 *
 * <pre>
 *   Uncompared -> ComparingLastBatch -> Copying
 *              -> Copying             (no batch can be compared)
 *   Copying    -> Uncompared          (a break: silence, or any reply but Fetched)
 *   any        -> CheckingDivergence  (the last epoch ends earlier at the source) -> Uncompared
 * </pre>
 *
 * <p>The check of the epoch is no phase: the source answers any request with it, unless the request
 * names its present epoch. A mirror can also pause or stop in any phase.
 *
 * <p>Threading: the partition's owner thread.
 */
public final class MirrorPartition {
  private static final long NONE = -1;

  /** Longer than a source holds a fetch, and shorter than it takes to restore one. */
  private static final long BREAK_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** Half of the rise of the leader epoch when a mirror ends, and far more than elections cause. */
  public static final int PROMOTION_EPOCHS = 32_768;

  private final Partition partition;
  private final PartitionLog log;
  private final TimeSource time;
  private final MirrorWriter writer;
  private final MirrorProgress progress;
  private final LastBatch lastBatch;
  private final MissedDeletions deletions;
  private MirrorImage mirror;
  private Phase phase = new Uncompared();
  private long repliedNanos;
  private int checkedEpoch = SourceRequest.UNCHECKED;

  /** The unproved end of the last epoch here at a source that was promoted since. */
  private long promotedAt = NONE;

  private boolean tellsCopiedEnd;
  private boolean hasFetched;
  private long filledEnd = NONE;
  private long sourceStart;
  private long gapFrom = NONE;
  private long deletableBefore;
  private LagCause cause = LagCause.NONE;
  private String reason = "";

  private sealed interface Phase {}

  /** The source may have changed unseen. It is asked at this log's end. */
  private record Uncompared() implements Phase {}

  /**
   * The source is asked for the offsets in doubt, which reach to this log's end.
   *
   * @param isOverwritten whether a later epoch of the source begins before that end
   */
  private record CheckingDivergence(long fromOffset, boolean isOverwritten) implements Phase {}

  /**
   * The source is asked for the last offset here. Each request chooses anew between this and
   * Uncompared.
   */
  private record ComparingLastBatch() implements Phase {}

  /** The only phase in which batches are appended, and the source's start is taken over. */
  private record Copying() implements Phase {}

  public MirrorPartition(Partition partition, MirrorImage mirror, TimeSource time) {
    this.partition = partition;
    this.log = partition.log();
    this.mirror = mirror;
    this.time = time;
    this.writer = new MirrorWriter(partition);
    this.progress = new MirrorProgress(time);
    this.lastBatch = new LastBatch(log);
    this.deletions = new MissedDeletions(partition, time);
  }

  /** Reads what {@link #onLastBatch} needs before the first request. */
  public LogTask<Optional<ByteBuffer>> readLastBatch() {
    return lastBatch.read();
  }

  public void onLastBatch(ByteBuffer header) {
    lastBatch.set(header);
  }

  public String link() {
    return mirror.link();
  }

  /** Takes a later image. A mirror that had stopped and is resumed compares the logs anew. */
  public void follow(MirrorImage next) {
    if (next.state() != mirror.state()) {
      progress.restartQuiet();
    }
    if (mirror.state() == MirrorState.STOPPED && next.state().copies()) {
      checkedEpoch = SourceRequest.UNCHECKED;
      setCause(LagCause.NONE, "");
    }
    mirror = next;
    deletions.inHindsight().ifPresent(why -> setCause(LagCause.STOPPED, why));
  }

  /** Whether it is neither paused nor stopped. */
  public boolean isCopying() {
    return mirror.state().copies() && cause != LagCause.STOPPED;
  }

  /** The request to make now; empty if it has to wait. */
  public Optional<SourceRequest> nextRequest() {
    try {
      if (!isCopying() || !mayAppend()) {
        return Optional.empty();
      }
    } catch (StreamException e) {
      onFailure(e);
      return Optional.empty();
    }
    if (!isStillCompared() && !(phase instanceof CheckingDivergence)) {
      // A source that seems shorter is asked at the end here, where it tells whether it really is.
      phase =
          canCompare() && !lastBatch.wasBeyondSource()
              ? new ComparingLastBatch()
              : new Uncompared();
    }
    return Optional.of(
        new SourceRequest(
            new TopicPartition(mirror.source(), partition.name().partition()),
            mirror.sourceId(),
            fetchOffset(),
            partition.tier().latestEpoch(),
            checkedEpoch));
  }

  private boolean isStillCompared() {
    return phase instanceof Copying && time.monotonicNanos() - repliedNanos < BREAK_NANOS;
  }

  private boolean mayAppend() {
    if (checkedEpoch > partition.mirror().leaderEpoch()) {
      setCause(
          LagCause.REPLICAS,
          "the controller has not yet raised the leader epoch to the source's, " + checkedEpoch);
    } else if (!partition.mirror().canCommit()) {
      setCause(
          LagCause.REPLICAS, "too few replicas here are in sync, or their leader has no lease");
    } else if (!writer.hasRoom()) {
      setCause(LagCause.REPLICAS, "the replicas here are behind their leader");
    } else {
      return true;
    }
    return false;
  }

  private long fetchOffset() {
    long end = phase instanceof ComparingLastBatch ? log.endOffset() - 1 : log.endOffset();
    return Math.max(
        sourceStart, phase instanceof CheckingDivergence doubt ? doubt.fromOffset() : end);
  }

  private boolean canCompare() {
    return sourceStart < log.endOffset() && lastBatch.isComparable();
  }

  /**
   * Applies the reply to the last request.
   *
   * @return false if the next request should wait a moment
   */
  public boolean onReply(SourceReply reply) {
    if (!isCopying()) {
      return true;
    } else if (partition.mirror().isDraining()) {
      return false; // The next leader asks for it again.
    }
    repliedNanos = time.monotonicNanos();
    if (phase instanceof Copying && !(reply instanceof SourceReply.Fetched)) {
      phase = new Uncompared();
    }
    try {
      switch (reply) {
        case SourceReply.Fetched fetched -> onFetched(fetched);
        case SourceReply.EpochEnded ended -> {
          return onEpochEnded(ended);
        }
        case SourceReply.OutOfRange range -> onOutOfRange(range.logStartOffset());
        case SourceReply.Failed failed -> {
          setCause(failed.cause(), failed.reason());
          return false;
        }
      }
      return true;
    } catch (StreamException e) {
      onFailure(e);
      return false;
    }
  }

  private void onFailure(StreamException failure) {
    String what = String.valueOf(failure.getMessage());
    switch (failure.code()) {
      case POLICY_VIOLATION, UNSUPPORTED_VERSION -> setCause(LagCause.STOPPED, what);
      case CORRUPT_MESSAGE, FENCED_LEADER_EPOCH, OFFSET_OUT_OF_RANGE ->
          setCause(LagCause.INVALID_REPLY, "the source sent an invalid batch: " + what);
      default -> setCause(LagCause.REPLICAS, what);
    }
  }

  private boolean onEpochEnded(SourceReply.EpochEnded reply) {
    int last = partition.tier().latestEpoch();
    if (reply.leaderEpoch() >= 0 && reply.leaderEpoch() < last) {
      // A deposed leader would deny records that its successor has.
      setCause(
          LagCause.INVALID_REPLY,
          "the source is in leader epoch %s, but records of epoch %s were copied: its broker is outdated, or it was restored from a backup"
              .formatted(reply.leaderEpoch(), last));
      return false;
    }
    EpochEnd theirs = reply.end();
    long common =
        last < 0 || theirs.endOffset() < 0
            ? log.endOffset()
            : Math.min(
                theirs.endOffset(),
                log.endOfEpoch(theirs.leaderEpoch() < 0 ? last : theirs.leaderEpoch()).endOffset());
    checkedEpoch = reply.leaderEpoch();
    tellsCopiedEnd = reply.tellsCopiedEnd();
    // A source that has forgotten an epoch tells the start of its log in place of the end.
    boolean mayBeStart = provesNothing(theirs.endOffset(), sourceStart);
    promotedAt =
        mayBeStart && !hasFetched && checkedEpoch - last >= PROMOTION_EPOCHS
            ? theirs.endOffset()
            : NONE;
    sourceStart = reply.logStartOffset(); // Another leader may have more.
    doubtFrom(common, theirs.endOffset() < log.endOffset());
    return true;
  }

  private void doubtFrom(long offset, boolean isOverwritten) {
    phase =
        offset < log.endOffset() ? new CheckingDivergence(offset, isOverwritten) : new Uncompared();
  }

  /**
   * Whether the end of an epoch at the source may only be the start of its log or first segment.
   */
  private boolean provesNothing(long epochEnd, long start) {
    return epochEnd >= Math.min(start, log.endOffset() + (tellsCopiedEnd ? 1 : 0));
  }

  /** Stops if following the source's start could delete records that the source never had. */
  private void requireComparable(long start) {
    if (!mayEndWithRecord()) {
      return;
    } else if (phase instanceof CheckingDivergence doubt && doubt.fromOffset() < start) {
      throw notAtSource(doubt);
    } else if (start >= log.endOffset() && provesNothing(promotedAt, start)) {
      throw MirrorWriter.stop(
          "offsets %s to %s here cannot be compared: the source starts at %s, and does not tell how far it had copied before its promotion; only this cluster may have them"
              .formatted(partition.logStartOffset(), log.endOffset() - 1, start));
    }
  }

  /** False if the log is empty or ends with filled offsets, whose epoch is not the source's. */
  private boolean mayEndWithRecord() {
    long end = log.endOffset();
    int index = partition.name().partition();
    // At a site that goes back, an empty last batch is the work of its own compaction.
    boolean mayBeEmptied =
        partition.isCompacted()
            && !hasFetched
            && checkedEpoch - partition.tier().latestEpoch() >= PROMOTION_EPOCHS;
    return partition.logStartOffset() < end
        && filledEnd != end
        && (mayBeEmptied || !lastBatch.isHole())
        && mirror.gaps().stream()
            .noneMatch(gap -> gap.partition() == index && gap.endOffset() == end);
  }

  private StreamException notAtSource(CheckingDivergence doubt) {
    return MirrorWriter.stop(
        ("offsets %s to %s here are not in the source's log, which has lost them or has diverged;"
                + " only this cluster may have them")
            .formatted(doubt.fromOffset(), log.endOffset() - 1));
  }

  private void onOutOfRange(long logStartOffset) {
    if (logStartOffset <= fetchOffset()) {
      if (fetchOffset() > log.endOffset()) {
        sourceStart = 0; // The source's start has gone back.
        throw new StreamException(
            ErrorCode.OFFSET_OUT_OF_RANGE, "it lacks the start of its own log");
      }
      throw MirrorWriter.stop(
          "the source's log ends before offset %s: it has lost records that only this cluster may have"
              .formatted(fetchOffset()));
    }
    sourceStart = logStartOffset;
    requireComparable(sourceStart);
    if (promotedAt != NONE && promotedAt < sourceStart && mayEndWithRecord()) {
      checkedEpoch = SourceRequest.UNCHECKED; // The same end again cannot be a former start.
    }
    if (sourceStart >= log.endOffset()) {
      phase = new Uncompared();
    }
  }

  private void onFetched(SourceReply.Fetched reply) {
    if (reply.highWatermark() < 0 || reply.logStartOffset() > reply.highWatermark()) {
      throw new StreamException(
          ErrorCode.CORRUPT_MESSAGE,
          "its log holds offsets %s to %s"
              .formatted(reply.logStartOffset(), reply.highWatermark()));
    }
    long asked = fetchOffset();
    requireComparable(Math.max(sourceStart, reply.logStartOffset()));
    List<ByteBuffer> batches = MirrorBatches.split(reply, asked, checkedEpoch);
    if (phase instanceof CheckingDivergence doubt
        && !resolveDoubt(doubt, batches, reply.highWatermark())) {
      return;
    }
    if (!(phase instanceof Copying) && (!canCompare() || compare(batches, reply.highWatermark()))) {
      phase = new Copying();
    }
    hasFetched = true;
    promotedAt = NONE;
    boolean losesAll = sourceStart > log.endOffset() && (gapFrom == 0 || !mirror.hasOwnRetention());
    boolean hadRecords = log.endOffset() > log.startOffset() && !losesAll;
    if (!hadRecords) {
      progress.onEmpty();
    }
    if (phase instanceof Copying
        && (sourceStart <= log.endOffset() || fillDeleted(batches, reply.highWatermark()))) {
      append(batches, hadRecords);
    }
    progress.onHeard(reply.highWatermark(), log.endOffset());
    if (phase instanceof Copying && !mirror.hasOwnRetention()) {
      deletableBefore = Math.min(asked, reply.logStartOffset());
    }
    boolean isSlowed = reply.slowedBy() != LagCause.NONE && log.endOffset() < reply.highWatermark();
    setCause(
        isSlowed ? reply.slowedBy() : LagCause.NONE,
        !isSlowed
            ? ""
            : reply.slowedBy() == LagCause.THROTTLED
                ? "a quota of the source slows the link down"
                : "the link is at its rate.bytes.per.second");
  }

  /** Whether the source is now known to have no other batch than the last one here. */
  private boolean compare(List<ByteBuffer> batches, long highWatermark) {
    lastBatch.onSourceEnd(highWatermark);
    boolean hasTheirs = phase instanceof ComparingLastBatch && !batches.isEmpty();
    if (hasTheirs && lastBatch.differsFrom(batches.get(0))) {
      throw MirrorWriter.stop(
          "the source has another record at offset %s than this cluster: it was restored from a backup, and only this cluster may have what it lost"
              .formatted(log.endOffset() - 1));
    }
    return hasTheirs && !lastBatch.wasBeyondSource();
  }

  /** Whether the source is now known to have no record between the doubt and this log's end. */
  private boolean resolveDoubt(
      CheckingDivergence doubt, List<ByteBuffer> batches, long highWatermark) {
    // Compaction may have removed all that the source wrote in place of the records here.
    boolean differs =
        highWatermark < log.endOffset() || (doubt.isOverwritten() && mayEndWithRecord());
    long reached = fetchOffset();
    for (ByteBuffer batch : batches) {
      BatchHeader.requireValid(batch, 0);
      differs |= !MirrorBatches.isHole(batch) && BatchHeader.baseOffset(batch, 0) < log.endOffset();
      reached = BatchHeader.nextOffset(batch, 0);
    }
    if (differs) {
      throw notAtSource(doubt);
    }
    doubtFrom(reached, doubt.isOverwritten());
    return phase instanceof Uncompared;
  }

  /** Passes the offsets that the source has deleted; false if that is not done yet. */
  private boolean fillDeleted(List<ByteBuffer> batches, long highWatermark) {
    if (batches.isEmpty() && highWatermark > sourceStart) {
      return false; // The start may be within a batch, which is copied whole.
    }
    ByteBuffer first = batches.isEmpty() ? null : batches.get(0);
    if (first != null) {
      BatchHeader.requireValid(first, 0);
    }
    long end = first == null ? sourceStart : BatchHeader.baseOffset(first, 0);
    if (end <= log.endOffset() && mirror.hasOwnRetention()) {
      return true; // The source's start is within a batch, all of which is kept here.
    }
    gapFrom = gapFrom == NONE ? log.endOffset() : gapFrom;
    if (end > log.endOffset()) {
      boolean isFilled =
          writer.fillDeletedTo(
              end, first == null ? time.wallClockMs() : BatchHeader.maxTimestampMs(first, 0));
      filledEnd = log.endOffset();
      if (!isFilled) {
        return false;
      }
    }
    progress.onGap(partition.name().partition(), gapFrom, sourceStart);
    if (gapFrom == 0) {
      deletableBefore = sourceStart;
    }
    gapFrom = NONE;
    return true;
  }

  private void append(List<ByteBuffer> batches, boolean hadRecords) {
    for (ByteBuffer batch : batches) {
      long base = BatchHeader.baseOffset(batch, 0);
      if (BatchHeader.nextOffset(batch, 0) <= log.endOffset()) {
        continue; // It was compared, or is a hole that was in doubt.
      }
      if (base != log.endOffset() || BatchHeader.isCompacted(batch, 0)) {
        BatchHeader.requireValid(batch, 0);
        if (hadRecords) {
          deletions.pass(time.wallClockMs() - progress.caughtUpMs(mirror));
        }
      }
      if (base < log.endOffset() && !MirrorBatches.isHole(batch)) {
        throw MirrorWriter.stop(
            ("the source's batch at offset %s reaches past the end here, %s: the logs have"
                    + " diverged")
                .formatted(base, log.endOffset()));
      }
      if (!writer.fillTo(base, BatchHeader.maxTimestampMs(batch, 0))) {
        return;
      }
      writer.append(batch);
      lastBatch.set(batch);
    }
  }

  /** The offset below which records are to be deleted now, as the source has deleted them. */
  public OptionalLong newStartOffset() {
    long start = Math.min(deletableBefore, partition.lastStableOffset());
    return isCopying() && start > partition.tier().wantedStart() && partition.mirror().canCommit()
        ? OptionalLong.of(start)
        : OptionalLong.empty();
  }

  /** The number of records that were copied since the last call. */
  public long takeRecordCount() {
    return writer.takeRecordCount();
  }

  private void setCause(LagCause next, String sentence) {
    cause = next;
    reason = sentence;
  }

  public MirrorStatus status() {
    return progress.status(mirror, partition, isStillCompared(), cause, reason);
  }
}
