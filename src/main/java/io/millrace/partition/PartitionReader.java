package io.millrace.partition;

import io.millrace.log.PartitionLog;
import io.millrace.log.PartitionLog.TimestampOffset;
import io.millrace.log.ReadOutcome;
import io.millrace.model.AbortedTransaction;
import io.millrace.model.EpochEnd;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.model.TimeSource;
import io.millrace.model.status.LogDescription;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * The read side of a partition: fetches and offset lookups, which change nothing. Consumers see
 * only records below the high watermark, and only while this replica leads, except where a read
 * allows followers.
 *
 * <p>Threading: the partition's owner thread.
 */
public final class PartitionReader {
  static final String NOT_LEADING =
      "this broker does not lead the partition; refresh the metadata and retry";

  /** Longer than the wait of a stream's fetch, so that a waiting reader counts. */
  private static final long READER_NANOS = TimeUnit.SECONDS.toNanos(40);

  private final Partition partition;
  private final PartitionLog log;
  private final TimeSource time;
  private OptionalLong followerReadNanos = OptionalLong.empty();

  PartitionReader(Partition partition, PartitionLog log, TimeSource time) {
    this.partition = partition;
    this.log = log;
    this.time = time;
  }

  /**
   * Reads from an offset, up to the high watermark as this replica knows it.
   *
   * @param fromFollower whether a replica that only follows may answer as well (KIP-392)
   */
  public PartitionRead read(
      long offset, int currentLeaderEpoch, int maxBytes, boolean fromFollower) {
    long end = partition.highWatermark();
    Optional<ReadResult> early = early(offset, currentLeaderEpoch, maxBytes, fromFollower, end);
    if (early.isPresent()) {
      return new PartitionRead.Ready(early.get());
    }
    ReadOutcome outcome = partition.tier().read(offset, maxBytes, end, false);
    return outcome instanceof ReadOutcome.Cold cold
        ? new PartitionRead.Cold(cold.task())
        : new PartitionRead.Ready(finishRead(outcome));
  }

  /**
   * Reads from an offset, up to the last stable offset as this replica knows it. The parameters are
   * those of {@link #read(long, int, int, boolean)}.
   */
  public PartitionRead readCommitted(
      long offset, int currentLeaderEpoch, int maxBytes, boolean fromFollower) {
    long end = partition.lastStableOffset();
    Optional<ReadResult> early = early(offset, currentLeaderEpoch, maxBytes, fromFollower, end);
    if (early.isPresent()) {
      return new PartitionRead.Ready(committed(early.get(), List.of(), false));
    }
    ReadOutcome outcome = partition.tier().read(offset, maxBytes, end, true);
    return outcome instanceof ReadOutcome.Cold cold
        ? new PartitionRead.Cold(cold.task())
        : new PartitionRead.Ready(finishCommitted(outcome));
  }

  /** Turns the outcome of a committed read, or of a cold one's task, into the result. */
  public ReadResult finishCommitted(ReadOutcome outcome) {
    ReadResult finished = finishRead(outcome);
    return outcome instanceof ReadOutcome.Batches batches
        ? committed(finished, batches.aborted(), batches.hasMarkers())
        : committed(finished, List.of(), false);
  }

  private ReadResult committed(
      ReadResult ready, List<AbortedTransaction> aborted, boolean hasMarkers) {
    return ready.committed(
        isLeading() || isFollowing() ? partition.lastStableOffset() : -1, aborted, hasMarkers);
  }

  /**
   * The result of a read that needs no look at the log, or may not have one.
   *
   * @param end of what this reader sees: most partitions that a consumer of many asks for have
   *     nothing new
   */
  private Optional<ReadResult> early(
      long offset, int currentLeaderEpoch, int maxBytes, boolean fromFollower, long end) {
    Optional<ReadResult> refused = refuse(currentLeaderEpoch, fromFollower);
    if (refused.isPresent()) {
      return refused;
    }
    if (!isLeading()) {
      followerReadNanos = OptionalLong.of(time.monotonicNanos());
    }
    if (!isLeading() && maxBytes > 0 && offset > log.endOffset()) {
      // The leader may have the offset: the reader must not reset its position (KIP-392).
      return Optional.of(
          ready(ErrorCode.OFFSET_NOT_AVAILABLE, "this follower is behind", Optional.empty()));
    }
    // A follower may have the record before it knows that it is committed.
    return maxBytes <= 0 || offset == end || (!isLeading() && offset > partition.highWatermark())
        ? Optional.of(ready(ErrorCode.NONE, "", Optional.empty()))
        : Optional.empty();
  }

  /** Whether a consumer has read this replica lately while it followed. */
  public boolean isReadAsFollower(long nowNanos) {
    return followerReadNanos.isPresent() && nowNanos - followerReadNanos.getAsLong() < READER_NANOS;
  }

  /** The epoch whose leader is known to have this replica's committed records; -1 for none. */
  private int servedEpoch() {
    FollowerRole following = partition.following();
    return isLeading() || (following != null && following.hasMatched())
        ? partition.leaderEpoch()
        : -1;
  }

  private boolean isLeading() {
    return partition.leading() != null;
  }

  private boolean isFollowing() {
    return partition.following() != null;
  }

  /** A description of this replica's log, whether it leads or not. */
  public LogDescription describe() {
    LogDescription local = log.describe();
    return new LogDescription(
        local.sizeBytes(),
        partition.logStartOffset(),
        local.logEndOffset(),
        local.lastEpoch(),
        local.producers());
  }

  /** Turns the outcome of a read, or of a cold read's task, into the result. */
  public ReadResult finishRead(ReadOutcome outcome) {
    return switch (outcome) {
      case ReadOutcome.Batches batches -> ready(ErrorCode.NONE, "", Optional.of(batches.slice()));
      case ReadOutcome.Pending pending -> ready(ErrorCode.NONE, pending.reason(), Optional.empty());
      case ReadOutcome.Unreadable unreadable ->
          ready(ErrorCode.STORAGE_ERROR, unreadable.reason(), Optional.empty());
      case ReadOutcome.OutOfRange range -> {
        if (partition.tier().keepsHistory()
            && range.logStartOffset() > partition.logStartOffset()) {
          yield ready(ErrorCode.OFFSET_NOT_AVAILABLE, PartitionTier.MOVED, Optional.empty());
        }
        String reason =
            "the log holds offsets " + range.logStartOffset() + " to " + range.logEndOffset();
        yield ready(ErrorCode.OFFSET_OUT_OF_RANGE, reason, Optional.empty());
      }
      case ReadOutcome.Damaged damaged -> {
        partition.checkHealth();
        // Another replica takes over the leadership.
        yield partition.repair().isDamaged()
            ? ready(ErrorCode.NOT_LEADER_OR_FOLLOWER, damaged.reason(), Optional.empty())
            : ready(ErrorCode.STORAGE_ERROR, damaged.reason(), Optional.empty());
      }
      case ReadOutcome.Nothing _, ReadOutcome.Cold _ -> ready(ErrorCode.NONE, "", Optional.empty());
    };
  }

  private ReadResult ready(ErrorCode error, String reason, Optional<RecordSlice> slice) {
    return new ReadResult(
        error,
        reason,
        slice,
        isLeading() || isFollowing() ? partition.highWatermark() : -1,
        partition.logStartOffset(),
        servedEpoch());
  }

  /** The error for a reader that cannot be served now, if there is one. */
  Optional<ReadResult> refuse(int currentLeaderEpoch, boolean fromFollower) {
    if (partition.offline().isPresent()) {
      return Optional.of(
          ready(ErrorCode.STORAGE_ERROR, partition.offline().get(), Optional.empty()));
    }
    boolean serves =
        isLeading()
            ? partition.hasLease()
            : fromFollower && isFollowing() && !partition.repair().isDamaged();
    if (!serves) {
      return Optional.of(ready(ErrorCode.NOT_LEADER_OR_FOLLOWER, NOT_LEADING, Optional.empty()));
    }
    return partition
        .role()
        .wrongEpoch(currentLeaderEpoch)
        .map(
            error ->
                ready(
                    error, epochs(currentLeaderEpoch, partition.leaderEpoch()), Optional.empty()));
  }

  static String epochs(int named, int leaderEpoch) {
    return "the request has leader epoch " + named + ", the partition has " + leaderEpoch;
  }

  /** The log start offset. */
  public OffsetResult earliest() {
    return refuse(-1, false)
        .map(PartitionReader::failedLookup)
        .orElseGet(() -> found(partition.logStartOffset()));
  }

  /** The first offset of the local log. */
  public OffsetResult earliestLocal() {
    return refuse(-1, false)
        .map(PartitionReader::failedLookup)
        .orElseGet(() -> found(Math.max(log.startOffset(), partition.logStartOffset())));
  }

  /**
   * About the time of a record that only the object store has, or -1; the offset is -1 for any
   * other record.
   */
  public OffsetResult timeInHistory(long offset, Isolation isolation) {
    Optional<ReadResult> refused = refuse(-1, false);
    PartitionTier tier = partition.tier();
    if (refused.isPresent()) {
      return failedLookup(refused.get());
    } else if (offset < partition.logStartOffset() || offset >= log.startOffset()) {
      return notFound(isolation);
    }
    return new OffsetResult(
        ErrorCode.NONE,
        "",
        offset,
        tier.timeAt(offset),
        -1,
        partition.logStartOffset(),
        visibleEnd(isolation));
  }

  /** The end of what such a reader sees; it never goes back when the leader changes. */
  public OffsetResult latest(Isolation isolation) {
    return refuse(-1, false)
        .or(this::refuseStale)
        .map(PartitionReader::failedLookup)
        .orElseGet(() -> found(visibleEnd(isolation)));
  }

  private long visibleEnd(Isolation isolation) {
    return isolation == Isolation.COMMITTED
        ? partition.lastStableOffset()
        : partition.highWatermark();
  }

  /** Refuses lookups that depend on the high watermark while a new leader only knows an old one. */
  private Optional<ReadResult> refuseStale() {
    LeaderRole role = partition.leading();
    return role == null || role.replica().knowsCommitted()
        ? Optional.empty()
        : Optional.of(
            ready(
                ErrorCode.OFFSET_NOT_AVAILABLE,
                "the new leader does not know yet which records are committed above offset "
                    + partition.highWatermark(),
                Optional.empty()));
  }

  /**
   * The largest epoch that is not above the given one, and one more than its last offset (KIP-320).
   * If the given epoch is older than all in the log, its records were deleted, not truncated: the
   * result is that epoch, ending where the first known one begins, so that the reader's position
   * stays valid. An epoch of a former source ends no later than the copying did.
   */
  public OffsetResult endOfEpoch(int leaderEpoch) {
    return refuse(-1, false)
        .map(PartitionReader::failedLookup)
        .orElseGet(
            () -> {
              EpochEnd end = log.endOfEpoch(leaderEpoch);
              if (end.leaderEpoch() < 0) {
                long offset = partition.mirror().endOfDeletedEpoch(leaderEpoch, end.endOffset());
                end = new EpochEnd(leaderEpoch, offset);
              }
              return found(ErrorCode.NONE, "", end.endOffset(), -1, end.leaderEpoch());
            });
  }

  /** The first offset whose record's timestamp is at least this. */
  public OffsetLookup byTimestamp(long timestampMs) {
    Optional<ReadResult> refused = refuse(-1, false);
    return refused.isPresent()
        ? new OffsetLookup.Found(failedLookup(refused.get()))
        : partition
            .tier()
            .search(OptionalLong.of(timestampMs), log.offsetForTimestamp(timestampMs));
  }

  /** The first of the records that have the newest timestamp. */
  public OffsetLookup byNewestTimestamp() {
    Optional<ReadResult> refused = refuse(-1, false);
    return refused.isPresent()
        ? new OffsetLookup.Found(failedLookup(refused.get()))
        : partition.tier().search(OptionalLong.empty(), log.offsetForNewestTimestamp());
  }

  /** As above, for a record at or above the end of what such a reader sees. */
  public OffsetResult finishLookup(Optional<TimestampOffset> searched, Isolation isolation) {
    Optional<ReadResult> refused = refuse(-1, false);
    if (refused.isPresent()) {
      return failedLookup(refused.get());
    }
    TimestampOffset at = searched.orElse(null);
    return at == null || at.offset() >= visibleEnd(isolation)
        ? refuseStale().map(PartitionReader::failedLookup).orElseGet(() -> notFound(isolation))
        : found(ErrorCode.NONE, "", at.offset(), at.timestampMs(), at.leaderEpoch());
  }

  private OffsetResult notFound(Isolation isolation) {
    return new OffsetResult(
        ErrorCode.NONE,
        "",
        -1,
        -1,
        partition.leaderEpoch(),
        partition.logStartOffset(),
        visibleEnd(isolation));
  }

  private OffsetResult found(long offset) {
    return found(ErrorCode.NONE, "", offset, -1, partition.leaderEpoch());
  }

  private OffsetResult found(
      ErrorCode error, String reason, long offset, long timestampMs, int epoch) {
    return new OffsetResult(
        error,
        reason,
        offset,
        timestampMs,
        epoch,
        partition.logStartOffset(),
        partition.highWatermark());
  }

  private static OffsetResult failedLookup(ReadResult refused) {
    return OffsetResult.failed(refused.error(), refused.reason());
  }
}
