package io.millrace.partition;

import io.millrace.log.PartitionLog;
import io.millrace.model.ErrorCode;
import io.millrace.model.Removal.Trim;
import io.millrace.model.TopicId;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.TierPointer;
import io.millrace.model.status.StoreStall;
import io.millrace.tier.DamagedObjectException;
import io.millrace.tier.ManifestCheck;
import io.millrace.tier.ObjectAudit;
import io.millrace.tier.ObjectDraft;
import io.millrace.tier.RoundDraft;
import io.millrace.tier.ShardTier;
import io.millrace.tier.StoreRetries;
import io.millrace.tier.TierStatus;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The work of a leader with the object store, for one leadership and one folder: it asks for the
 * first pointer, runs rounds, applies retention to the objects, and commits the results. A pointer
 * counts only once an image has it.
 *
 * <pre>
 *   Idle -> Checking                -> Idle
 *        -> Uploading               -> Idle  (failed)
 *                     -> Committing -> Idle  (accepted or refused)
 *                                   -> Unconfirmed -> Committing
 *        -> Committing              -> Idle  (the first pointer, after any answer)
 * </pre>
 *
 * <p>After a failure, Idle and Unconfirmed last until the backoff is over. The pointer's start is
 * raised in any state, by commits of its own.
 *
 * <p>Threading: the partition's owner thread.
 */
final class PartitionUploads {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionUploads.class);
  private static final long MAX_ROUND_BYTES = 4L * ObjectDraft.MAX_BYTES;

  private final Partition partition;
  private final PartitionLog log;
  private final TierHost host;
  private final ShardTier shard;
  private final UploadVisibility visibility;
  private final @Nullable LeaderRole role;
  private final int leaderEpoch;
  private final Optional<String> folder;
  private final StoreRetries backoff;

  /** Older objects are never merged, since this log may have lost records that they have. */
  private final long firstOwnOffset;

  private State state = new Idle();
  private boolean wasCheckLast;
  private boolean isRaisingStart;
  private long wantedStart;

  /** The offset below which records do not wait for the interval. */
  private long wantedEnd;

  /** The first offset that a queue may need. It serves one check, since a reset can lower it. */
  private long neededOffset;

  private boolean isUntidy;
  private boolean isOutdated;
  private OptionalLong checkedNanos = OptionalLong.empty();
  private OptionalLong waitingSinceNanos = OptionalLong.empty();

  private sealed interface State {}

  private record Idle() implements State {}

  /** The manifest is read, to find objects that have expired or should be merged. */
  private record Checking() implements State {}

  private record Uploading(UploadRound round) implements State {}

  /**
   * The controller is asked for the next pointer.
   *
   * @param isMending whether it replaces objects, which outdates their known flaws
   * @param restSinceNanos since when the records behind it wait
   */
  private record Committing(TierPointer next, boolean isMending, OptionalLong restSinceNanos)
      implements State {}

  /** A commit may have counted or not, and is repeated before the next check or round. */
  private record Unconfirmed(Committing commit) implements State {}

  PartitionUploads(Partition partition, TierHost host, UploadVisibility visibility) {
    this.visibility = visibility;
    this.partition = partition;
    this.log = partition.log();
    this.host = host;
    this.shard = host.shard();
    this.role = partition.leading();
    this.leaderEpoch = partition.leaderEpoch();
    this.folder = folder();
    this.backoff = new StoreRetries(shard.node());
    this.firstOwnOffset = partition.tier().pointer().map(TierPointer::endOffset).orElse(0L);
    if (partition.logStartOffset() < firstOwnOffset
        && firstOwnOffset < log.startOffset()
        && !partition.tier().keepsWholeLog()) {
      LOG.warn(
          "neither the object store's pointer nor the log has these offsets, so readers skip them: topic={} partition={} fromOffset={} toOffset={}",
          partition.name().topic(),
          partition.name().partition(),
          firstOwnOffset,
          log.startOffset() - 1);
    }
  }

  private Optional<String> folder() {
    return partition.tier().pointer().map(TierPointer::folder);
  }

  private TierPointer pointer() {
    return partition.tier().pointer().orElseThrow();
  }

  private long now() {
    return shard.node().time().monotonicNanos();
  }

  boolean isCurrent() {
    return partition.leading() == role && folder().equals(folder);
  }

  /** Whether a round uploads the whole log, which compaction must not change meanwhile. */
  boolean isReplacing() {
    return state instanceof Uploading uploading && uploading.round().replacesAll();
  }

  void close() {
    if (state instanceof Uploading uploading) {
      uploading.round().cancel();
    }
  }

  /** Does what is due; returns whether to call again soon. */
  boolean proceed() {
    if (folder.isEmpty()) {
      boolean isWanted = partition.settings().get(TopicSettings.REMOTE_STORAGE_ENABLE);
      if (isWanted && host.ownsStore() && state instanceof Idle && backoff.isOver()) {
        commit(new Committing(TierPointer.request(log.startOffset()), false, OptionalLong.empty()));
      }
      return isWanted;
    }
    if (!hasNewRecords()) {
      waitingSinceNanos = OptionalLong.empty();
    } else if (waitingSinceNanos.isEmpty()) {
      waitingSinceNanos = OptionalLong.of(now());
    }
    moveStart();
    if (state instanceof Uploading uploading) {
      uploading.round().proceed();
    } else if (state instanceof Unconfirmed unconfirmed && backoff.isOver()) {
      commit(unconfirmed.commit());
    } else if (state instanceof Idle && backoff.isOver()) {
      beginNext();
    }
    return hasNewRecords()
        || hasErasures()
        || backoff.failure() != null
        || wantedStart() > pointer().startOffset();
  }

  /**
   * Checks and rounds alternate if both are always due. A whole log is checked first, since a round
   * would hide that its objects are those of the topic from which it was restored.
   */
  private void beginNext() {
    boolean wantsRound = host.ownsStore() && (isRoundDue() || (isUntidy && !hasNewRecords()));
    boolean mustCheck = checkedNanos.isEmpty() && partition.tier().keepsWholeLog();
    if (isCheckDue() && (mustCheck || !(wantsRound && wasCheckLast))) {
      wasCheckLast = true;
      check();
    } else if (wantsRound) {
      wasCheckLast = false;
      beginRound();
    }
  }

  long wantedStart() {
    return Math.max(wantedStart, partition.logStartOffset());
  }

  void onNeededByQueues(long offset) {
    neededOffset = offset > wantedStart() ? offset : 0;
  }

  void wantEnd(long offset) {
    wantedEnd = offset;
  }

  void wantStart(long offset) {
    wantedStart = Math.max(wantedStart, offset);
  }

  /** Brings the pointer's start up to the wanted one, and the local log's up to the pointer's. */
  private void moveStart() {
    long start = Math.min(pointer().startOffset(), partition.lastStableOffset());
    if (start > log.startOffset()) {
      host.delete(log.deleteRecordsBefore(start, Trim.STORE_START));
      partition.changed();
    }
    if (wantedStart() > pointer().startOffset() && !isRaisingStart) {
      isRaisingStart = true;
      commitStart(wantedStart(), anyAnswer -> isRaisingStart = false);
    }
  }

  /** Raises the pointer's start, also if a round is committed just before. */
  void commitStart(long offset, Consumer<ErrorCode> whenAnswered) {
    if (folder.isEmpty()) {
      whenAnswered.accept(ErrorCode.NONE);
      return;
    }
    TierPointer asked = pointer();
    host.commit(
        leaderEpoch,
        asked.startingAtLeast(offset),
        error -> {
          if (error == ErrorCode.INVALID_UPDATE_VERSION
              && isCurrent()
              && pointer().round() > asked.round()) {
            commitStart(offset, whenAnswered);
          } else {
            whenAnswered.accept(error);
          }
        });
  }

  private boolean copies() {
    return !partition.settings().get(TopicSettings.REMOTE_LOG_COPY_DISABLE);
  }

  private long firstNewOffset() {
    return Math.max(log.startOffset(), Math.max(pointer().endOffset(), wantedStart()));
  }

  private boolean hasNewRecords() {
    return copies() && log.endOffset() > Math.max(pointer().endOffset(), wantedStart());
  }

  private boolean hasErasures() {
    return copies() && new StoreErasures(partition, pointer()).isRoundDue();
  }

  /** Whether a round has begun, and may yet be committed. */
  boolean isInRound() {
    return !(state instanceof Idle || state instanceof Checking);
  }

  /** The reason why the objects still have what the local log has erased. */
  String erasureObstacle() {
    if (!copies()) {
      return "uploads are stopped (%s), so the object store still has the records"
          .formatted(TopicSettings.REMOTE_LOG_COPY_DISABLE);
    } else if (!host.ownsStore()) {
      return "this cluster does not own the object store, which still has the records";
    } else if (backoff.failure() != null) {
      return "its objects in the store cannot be replaced: " + backoff.problem();
    }
    return partition.lastStableOffset() < partition.highWatermark()
        ? "its upload waits for the open transaction at offset " + partition.lastStableOffset()
        : "its objects in the store are being replaced";
  }

  private boolean isRoundDue() {
    return mustReplace()
        || hasErasures()
        || firstLostOffset().isPresent()
        || (hasNewRecords() && firstNewOffset() < wantedEnd)
        || (waitingSinceNanos.isPresent()
            && (now() - waitingSinceNanos.getAsLong() >= shard.uploadIntervalNanos()
                || log.sizeBytesFrom(firstNewOffset()) >= ObjectDraft.MAX_BYTES));
  }

  /** Whether the objects are to be replaced by an upload of the whole log. */
  private boolean mustReplace() {
    return copies()
        && hasAllRecords()
        && (isOutdated
            || losesAllObjects()
            || (partition.isCompacted() && pointer().sizeBytes() > 2 * log.sizeBytes()));
  }

  /** A compacted log may have lost the tombstones for older objects, so it keeps none of them. */
  private boolean losesAllObjects() {
    return firstLostOffset()
        .filter(first -> partition.isCompacted() || first == partition.logStartOffset())
        .isPresent();
  }

  /** The beginning of the first object that the store has lost and this log can replace. */
  private Optional<Long> firstLostOffset() {
    return visibility.flawsFrom(0).stream()
        .map(ObjectAudit.Flaw::baseOffset)
        .filter(offset -> copies() && offset >= partition.tier().localStart())
        .findFirst();
  }

  private boolean hasAllRecords() {
    return partition.tier().localStart() <= partition.logStartOffset();
  }

  private boolean isCheckDue() {
    return !pointer().manifest().isEmpty()
        && !mustReplace()
        && (checkedNanos.isEmpty()
            || neededOffset > 0
            || now() - checkedNanos.getAsLong() >= shard.retentionCheckNanos());
  }

  private void check() {
    SettingValues settings = partition.settings();
    TopicId topicId = partition.id().topicId();
    TierPointer at = pointer();
    // Within a segment the size is a guess, and one that is too large deletes records.
    long localBytes = log.sizeBytesFrom(log.segmentBoundary(firstNewOffset()));
    long needed = neededOffset;
    neededOffset = 0;
    state = new Checking();
    shard
        .uploads()
        .run(
            () -> ManifestCheck.of(shard.node(), topicId, at, settings, localBytes, needed),
            found -> {
              checkedNanos = OptionalLong.of(now());
              wantStart(Math.min(found.startOffset(), MessageIds.firstRetainedOffset(partition)));
              isUntidy = found.isUntidy();
              isOutdated = partition.tier().keepsWholeLog() && found.isOutdated();
              onSucceeded();
            },
            failure -> {
              if (DamagedObjectException.isLasting(failure)) {
                checkedNanos = OptionalLong.of(now()); // A round may not need that object.
              }
              onFailed(failure, new Idle());
            });
  }

  private void beginRound() {
    TierPointer before = pointer().startingAtLeast(wantedStart());
    boolean isCompacted = partition.isCompacted();
    // Where compaction was before the upload, tombstones for uploaded records may be gone.
    boolean replacesAll =
        mustReplace()
            || (isCompacted
                && hasNewRecords()
                && (before.manifest().isEmpty() || log.compactedEndOffset() > firstNewOffset()));
    PartitionLog.UploadPoint end =
        hasNewRecords()
            ? log.uploadPoint(firstNewOffset(), replacesAll ? Long.MAX_VALUE : MAX_ROUND_BYTES)
            : new PartitionLog.UploadPoint(
                before.endOffset(), before.lastEpoch(), () -> ByteBuffer.allocate(0));
    long mergeFrom = isCompacted || !copies() ? Long.MAX_VALUE : firstOwnOffset;
    OptionalLong restSinceNanos =
        end.offset() == log.endOffset() ? OptionalLong.of(now()) : waitingSinceNanos;
    long lostFrom = firstLostOffset().orElse(Long.MAX_VALUE);
    boolean isMending = replacesAll || lostFrom != Long.MAX_VALUE;
    RoundDraft.Erasing erasing =
        new StoreErasures(partition, before)
            .plan(Math.max(end.offset(), before.startOffset()), replacesAll, isMending);
    UploadRound round =
        new UploadRound(
            partition,
            host,
            new RoundDraft.Plan(
                before, end, log.startOffset(), mergeFrom, lostFrom, replacesAll, erasing),
            next -> {
              isUntidy = false;
              isOutdated = false;
              if (isCurrent()) {
                commit(new Committing(next, isMending, restSinceNanos));
              } else {
                state = new Idle();
              }
            },
            failure -> onFailed(failure, new Idle()));
    state = new Uploading(round);
    round.proceed();
  }

  private void commit(Committing commit) {
    state = commit;
    host.commit(leaderEpoch, commit.next(), error -> onAnswered(commit, error));
  }

  private void onAnswered(Committing commit, ErrorCode error) {
    if (error == ErrorCode.NONE) {
      waitingSinceNanos = commit.restSinceNanos();
      if (commit.isMending()) {
        visibility.forget();
      }
      onSucceeded();
      return;
    }
    boolean isRefused = error == ErrorCode.INVALID_UPDATE_VERSION || !error.retriable();
    if (isRefused) {
      checkedNanos = OptionalLong.empty();
    }
    onFailed(
        new IOException("the controller has not taken the upload: " + error),
        isRefused || folder.isEmpty() ? new Idle() : new Unconfirmed(commit));
  }

  private void onSucceeded() {
    state = new Idle();
    backoff.onSucceeded();
    partition.changed();
  }

  private void onFailed(IOException failure, State next) {
    state = next;
    if (isCurrent() && backoff.failure() == null) {
      LOG.warn(
          "cannot upload, retrying: topic={} partition={} cause={}",
          partition.name().topic(),
          partition.name().partition(),
          failure.getMessage());
    }
    isOutdated |= DamagedObjectException.isLasting(failure);
    backoff.onFailed(failure);
    partition.changed();
  }

  Optional<TierStatus.Upload> status() {
    if (folder.isEmpty() && !partition.settings().get(TopicSettings.REMOTE_STORAGE_ENABLE)) {
      return Optional.empty();
    }
    boolean isWaiting = folder.isEmpty() || hasNewRecords();
    boolean isStalled = backoff.isLasting() && !mustReplace();
    Optional<String> loss = visibility.problemFrom(0);
    return Optional.of(
        new TierStatus.Upload(
            partition.name(),
            !isWaiting
                ? 0
                : folder.isEmpty() ? log.sizeBytes() : log.sizeBytesFrom(firstNewOffset()),
            isWaiting ? TimeUnit.NANOSECONDS.toMillis(now() - waitingSinceNanos.orElse(now())) : 0,
            folder.isEmpty() ? 0 : pointer().sizeBytes(),
            isStalled
                ? backoff.problem()
                    + ", and the local log begins at offset "
                    + partition.tier().localStart()
                : loss.orElse(backoff.problem()),
            isStalled
                ? StoreStall.UPLOADS
                : loss.isPresent() ? StoreStall.HISTORY : StoreStall.NONE));
  }
}
