package io.millrace.partition;

import io.millrace.log.AppendOutcome;
import io.millrace.log.LogTask;
import io.millrace.log.PartitionLog;
import io.millrace.model.EpochEnd;
import io.millrace.model.ErrorCode;
import io.millrace.model.Removal.Cut;
import io.millrace.model.Removal.Trim;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.TierPointer;
import io.millrace.model.status.StoreStall;
import io.millrace.record.BatchRewriter;
import io.millrace.replication.ReplicaReply;
import io.millrace.tier.StoreRetries;
import io.millrace.tier.StoredLog;
import io.millrace.tier.TierStatus;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The start of a replica from the object store, which brings its log to the pointer's end. A
 * follower starts over there if it is empty, or if its leader no longer has what would continue its
 * log. An elected replica that lacks the last uploaded record, after a restore or an unclean
 * election, does so before it leads; one that keeps the whole log downloads the records instead.
 *
 * <p>Threading: the partition's owner thread.
 */
final class RemoteBootstrap {
  private static final Logger LOG = LoggerFactory.getLogger(RemoteBootstrap.class);

  private final Partition partition;
  private final PartitionLog log;
  private final TierHost host;
  private final StoreRetries backoff;
  private boolean isBusy;
  private boolean isLeftBehind;
  private @Nullable Start start;

  /** The leader epoch in which this replica has begun to download the whole log. */
  private int fillingEpoch = -1;

  /** An offset to start over at, and the snapshot of the producers there. */
  private record Start(long offset, ByteBuffer producers, Cut reason) {}

  RemoteBootstrap(Partition partition, TierHost host) {
    this.partition = partition;
    this.log = partition.log();
    this.host = host;
    this.backoff = new StoreRetries(host.shard().node());
  }

  /** See {@link PartitionTier#insteadOf}. */
  @Nullable FollowerAction insteadOf(
      ReplicaReply answer, FollowerRole following, TierPointer pointer) {
    long end = log.endOffset();
    isLeftBehind =
        answer.fetchOffset() == end
            && (answer.error() == ErrorCode.OFFSET_OUT_OF_RANGE
                ? answer.logStartOffset() > end
                : answer.diverging().equals(Optional.of(new EpochEnd(-1, end))));
    Start known = start;
    start = null;
    if (isLeftBehind && isOutdated(pointer, answer)) {
      return new FollowerAction.BackOff("waiting for the leader's last upload");
    } else if (isLeftBehind && end == pointer.endOffset() && !partition.tier().reachesPointer()) {
      return end > log.startOffset() ? following.cutLastBatch() : null;
    } else if (!startsOver(pointer)) {
      return null;
    } else if (known != null && known.offset() > end) {
      long leaderStart = answer.logStartOffset();
      return needsLeadersLog() && end < leaderStart && leaderStart < known.offset()
          ? following.startOverAt(leaderStart, ByteBuffer.allocate(0), known.reason())
          : following.startOverAt(known.offset(), known.producers(), known.reason());
    }
    partition.changed();
    // While the store fails, a leader that has all records is the faster way.
    return isLeftBehind || backoff.failure() == null
        ? new FollowerAction.BackOff("waiting for the object store")
        : null;
  }

  /** Whether the leader has deleted more than the pointer lets it, and so has a newer one. */
  private boolean isOutdated(TierPointer pointer, ReplicaReply answer) {
    return answer.logStartOffset() > pointer.nextOffset()
        && !partition.settings().get(TopicSettings.REMOTE_LOG_COPY_DISABLE);
  }

  private boolean startsOver(TierPointer pointer) {
    return partition.following() != null
        && partition.tier().keepsHistory()
        && !pointer.manifest().isEmpty()
        && pointer.startOffset() <= pointer.endOffset()
        && log.endOffset() < pointer.endOffset()
        && (isLeftBehind || (log.endOffset() == log.startOffset() && !needsLeadersLog()));
  }

  /** Uploaded records may have message ids in their window, which a leader loads from its disk. */
  private boolean needsLeadersLog() {
    return partition.messageIds() != null;
  }

  private boolean isElected() {
    return partition.isChosen()
        && partition.leading() == null
        && !partition.replication().isTruncating();
  }

  /** Does what is due; returns whether to call again soon. */
  boolean proceed() {
    TierPointer pointer = partition.tier().pointer().orElse(null);
    if (isBusy) {
      return true;
    } else if (partition.tier().awaitsTakeover()) {
      return false;
    } else if (isElected() && partition.tier().reachesPointer()) {
      lead(pointer == null ? 0 : pointer.startOffset());
      return false;
    } else if (isElected() && pointer == null) {
      long last = Math.min(partition.tier().formerEnd(), log.endOffset() + Integer.MAX_VALUE) - 1;
      append(BatchRewriter.inPlaceOf(log.endOffset(), last, partition.leaderEpoch(), 0));
    } else if (pointer == null || !(isElected() || (startsOver(pointer) && start == null))) {
      backoff.onSucceeded();
      return false;
    } else if (backoff.isOver()) {
      step(new StoredLog(host.shard().node(), partition.id().topicId(), pointer), pointer);
    }
    return true;
  }

  private void lead(long startOffset) {
    if (startOffset > log.startOffset()) {
      host.delete(log.deleteRecordsBefore(startOffset, Trim.STORE_START));
    }
    partition.role().onTruncated();
    partition.followAgain();
    host.onChanged();
  }

  private void step(StoredLog stored, TierPointer pointer) {
    long end = log.endOffset();
    if (!isElected()) {
      boolean isOnlyWay = isLeftBehind && end == log.startOffset();
      boolean hasChoice = !isLeftBehind;
      long first = log.startOffset();
      download(
          () -> {
            if (hasChoice) {
              stored.requireIntact(); // This replica may replace the last one with the records.
            }
            Cut reason = stored.hasAll(first, end) ? Cut.LEFT_BEHIND : Cut.LOST_BY_STORE;
            return new Start(pointer.endOffset(), stored.producers(isOnlyWay), reason);
          },
          found -> start = found);
    } else if (pointer.startOffset() > pointer.endOffset() || pointer.manifest().isEmpty()) {
      moveEndTo(pointer.startOffset(), ByteBuffer.allocate(0));
    } else if (partition.tier().keepsWholeLog() && pointer.hasRecords()) {
      download(() -> stored.from(end), asElected(piece -> fill(pointer, piece)));
    } else if (end < pointer.endOffset()) {
      download(
          () -> stored.producers(true),
          asElected(producers -> moveEndTo(pointer.endOffset(), producers)));
    } else {
      long common =
          Math.min(log.endOfEpoch(pointer.lastEpoch()).endOffset(), pointer.endOffset() - 1);
      moveEndTo(Math.max(log.startOffset(), common), ByteBuffer.allocate(0));
    }
  }

  /** Drops the result of a download if the replica or its pointer has changed meanwhile. */
  private <T> Consumer<T> asElected(Consumer<T> action) {
    int epoch = partition.leaderEpoch();
    Optional<TierPointer> pointer = partition.tier().pointer();
    return result -> {
      if (isElected()
          && partition.leaderEpoch() == epoch
          && partition.tier().pointer().equals(pointer)) {
        action.accept(result);
      }
    };
  }

  /** Appends to a whole log, after setting it aside if it may differ from the uploaded one. */
  private void fill(TierPointer pointer, StoredLog.Piece piece) {
    boolean isFirst = fillingEpoch != partition.leaderEpoch();
    fillingEpoch = partition.leaderEpoch();
    if (isFirst && log.endOffset() > log.startOffset() && !canContinue(pointer, piece.origin())) {
      moveEndTo(log.startOffset(), ByteBuffer.allocate(0));
    } else if (piece.offset() > log.endOffset()) {
      moveEndTo(piece.offset(), ByteBuffer.allocate(0));
    } else {
      append(piece.batches());
    }
  }

  /** Whether the log is known to be the beginning of the one that the download gives. */
  private boolean canContinue(TierPointer pointer, StoredLog.Origin origin) {
    return switch (origin) {
      case THIS_TOPIC -> log.latestEpoch() == pointer.lastEpoch();
      case RESTORE ->
          log.latestEpoch() <= pointer.lastEpoch() && log.endOffset() < pointer.endOffset();
      case RECOVERY -> false;
    };
  }

  private void append(ByteBuffer batches) {
    long before = log.endOffset();
    AppendOutcome outcome = log.appendAsFollower(batches, partition.leaderEpoch());
    partition.noteWritten();
    partition.checkHealth();
    host.onChanged();
    if (log.endOffset() == before) {
      onFailed(new IOException("the log does not take the uploaded records: " + outcome));
    } else {
      backoff.onSucceeded();
    }
  }

  private void moveEndTo(long offset, ByteBuffer producers) {
    isBusy = true;
    host.truncate(
        partition.replication().moveEndTo(offset, producers),
        () -> {
          isBusy = false;
          host.onChanged();
          var _ = proceed();
        });
  }

  private <T> void download(LogTask<T> task, Consumer<T> whenDone) {
    isBusy = true;
    host.shard()
        .copies()
        .run(
            task,
            result -> {
              isBusy = false;
              whenDone.accept(result);
              var _ = proceed();
            },
            failure -> {
              isBusy = false;
              onFailed(failure);
            });
  }

  private void onFailed(IOException failure) {
    if (backoff.failure() == null) {
      LOG.warn(
          "cannot begin from the object store, retrying: topic={} partition={} cause={}",
          partition.name().topic(),
          partition.name().partition(),
          failure.getMessage());
    }
    backoff.onFailed(failure);
  }

  /** The reason why an elected replica does not lead yet. */
  Optional<TierStatus.Upload> status() {
    String problem =
        partition.tier().awaitsTakeover()
            ? "the store may have uploads that the recovered metadata lacks"
            : backoff.problem();
    return partition
        .tier()
        .pointer()
        .filter(pointer -> isElected() && !problem.isEmpty())
        .map(
            pointer ->
                new TierStatus.Upload(
                    partition.name(), 0, 0, pointer.sizeBytes(), problem, StoreStall.LEADING));
  }
}
