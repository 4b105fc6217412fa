package io.millrace.partition;

import io.millrace.log.AppendOutcome;
import io.millrace.log.PartitionLog;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.Removal.Cut;
import io.millrace.model.Removal.Trim;
import io.millrace.record.BatchHeader;
import io.millrace.record.BatchIdentity;
import io.millrace.replication.FollowerReplica;
import io.millrace.replication.FollowerStep;
import io.millrace.replication.ReplicaFetch;
import io.millrace.replication.ReplicaReply;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The follower role of a partition in one leader epoch: sends fetches to the leader and applies its
 * replies to the log.
 *
 * <p>Threading: the partition's owner thread.
 */
final class FollowerRole {
  private final NodeId leader;
  private final PartitionLog log;
  private final UncomparedTail tail;
  private final FollowerReplica replica;
  private final Cut divergence;
  private Optional<String> newCopyReason = Optional.empty();
  private long leadersHighWatermark;
  private boolean hasMatched;

  FollowerRole(
      NodeId leader,
      int leaderEpoch,
      boolean leaderUnclean,
      PartitionLog log,
      UncomparedTail tail,
      long highWatermark) {
    this.leader = leader;
    this.log = log;
    this.tail = tail;
    this.divergence = leaderUnclean ? Cut.UNCLEAN : Cut.DIVERGED;
    this.replica = new FollowerReplica(leaderEpoch, leaderUnclean, new LogView(log), highWatermark);
  }

  /** Whether this epoch's leader has accepted the log, so that no truncation is pending. */
  boolean hasMatched() {
    return hasMatched;
  }

  NodeId leader() {
    return leader;
  }

  FollowerReplica replica() {
    return replica;
  }

  /** Why only a new copy of the leader's log can take the place of this one, if so. */
  Optional<String> newCopyReason() {
    return newCopyReason;
  }

  /** Whether the log may have all committed records, so that a fetch may bring it in sync. */
  boolean mayBeCaughtUp() {
    return log.endOffset() >= leadersHighWatermark;
  }

  private Result awaitNewCopy(String reason) {
    newCopyReason = Optional.of(reason);
    return new Result.Next(new FollowerAction.Stop());
  }

  /**
   * @param isCopied whether the last batch is of a mirror's source, whose gaps each leader fills in
   *     its own way
   */
  ReplicaFetch nextFetch(boolean isCopied) {
    boolean compares =
        !isCopied && log.endOffset() > log.startOffset() && tail.at(log.endOffset()).isPresent();
    return compares ? replica.nextFetch().asComparison() : replica.nextFetch();
  }

  /** The result of applying a reply of the leader. */
  sealed interface Result {
    /** Batches of this many bytes were appended, and the high watermark may have moved. */
    record Appended(long bytes, boolean highWatermarkMoved) implements Result {}

    /** What the partition must do next. */
    record Next(FollowerAction following) implements Result {}

    /** Replication cannot continue: the partition goes offline. */
    record Broken(String reason) implements Result {}
  }

  Result onAnswer(ReplicaReply answer, ByteBuffer batches) {
    FollowerStep step = replica.onAnswer(answer);
    if (step instanceof FollowerStep.Append && answer.isComparison()) {
      step = compare(batches);
    }
    return switch (step) {
      case FollowerStep.Append _ -> {
        tail.clear(); // The leader has no batch to compare, or is of an earlier release.
        yield append(answer, batches);
      }
      case FollowerStep.TruncateTo truncate -> truncate(truncate.offset(), divergence);
      case FollowerStep.SetAsideFrom lost -> truncate(lost.offset(), Cut.LOST_BY_LEADER);
      case FollowerStep.StartOverAt startOver ->
          new Result.Next(startOverAt(startOver.offset(), ByteBuffer.allocate(0), Cut.LEFT_BEHIND));
      case FollowerStep.Broken broken -> new Result.Broken(broken.reason());
      case FollowerStep.CopyAnew anew -> awaitNewCopy(anew.reason());
      case FollowerStep.Retry retry -> new Result.Next(new FollowerAction.BackOff(retry.reason()));
      case FollowerStep.Ignore _ -> new Result.Next(new FollowerAction.Fetch());
    };
  }

  /** Compares the leader's batch with the last one here; a full reply has no room for it. */
  private FollowerStep compare(ByteBuffer batches) {
    BatchIdentity own = tail.at(log.endOffset()).orElse(null);
    if (own != null && batches.remaining() >= BatchHeader.SIZE_BYTES) {
      if (own.contradicts(BatchIdentity.of(batches, batches.position()))) {
        return replica.onOtherLastBatch();
      }
      tail.clear();
    }
    return new FollowerStep.Ignore();
  }

  /** An unclean leader may never have had the records that its log starts after. */
  FollowerAction startOverAt(long offset, ByteBuffer producers, Cut reason) {
    Cut cut = divergence == Cut.UNCLEAN ? Cut.UNCLEAN : reason;
    FollowerAction next =
        new FollowerAction.Truncate(
            log.startOverAt(offset, producers, cut), cut, replica.highWatermark());
    replica.onTruncated(offset);
    return next;
  }

  /** Removes the last batch, which is known to differ from the leader's. */
  FollowerAction cutLastBatch() {
    return truncate(log.endOffset() - 1, divergence).following();
  }

  private Result.Next truncate(long offset, Cut cut) {
    FollowerAction next =
        new FollowerAction.Truncate(log.truncateTo(offset, cut), cut, replica.highWatermark());
    replica.onTruncated(offset);
    return new Result.Next(next);
  }

  private Result append(ReplicaReply answer, ByteBuffer batches) {
    leadersHighWatermark = answer.highWatermark();
    long bytes = batches.remaining();
    if (bytes > 0) {
      boolean startsWithinBatch =
          log.endOffset() == log.startOffset()
              && bytes >= Long.BYTES
              && BatchHeader.baseOffset(batches, batches.position()) < log.endOffset();
      AppendOutcome outcome = log.appendAsFollower(batches, replica.leaderEpoch());
      if (outcome instanceof AppendOutcome.Refused refused) {
        if (startsWithinBatch) {
          return awaitNewCopy("this empty log starts within one of the leader's batches");
        }
        // Batches before the refused one are in the log: the next fetch continues after them.
        return new Result.Next(
            new FollowerAction.BackOff(refused.error() + ": " + refused.reason()));
      }
    }
    hasMatched = true;
    return new Result.Appended(bytes, replica.onAppended(answer.highWatermark()));
  }

  /** Truncates the log to below the damage. */
  FollowerAction cutDamage() {
    FollowerAction.Truncate next =
        new FollowerAction.Truncate(log.cutDamage(), Cut.DAMAGED, replica.highWatermark());
    replica.onTruncated(log.endOffset());
    return next;
  }

  /** Deletes the records that the leader has deleted, up to the last stable offset known here. */
  Optional<FollowerAction> followStart(long leadersStartOffset) {
    long start = Math.min(leadersStartOffset, log.lastStableOffset(replica.highWatermark()));
    return start > log.startOffset()
        ? Optional.of(new FollowerAction.Delete(log.deleteRecordsBefore(start, Trim.LEADER_START)))
        : Optional.empty();
  }

  /** The reply to a replica that fetches from this follower instead of the leader. */
  static ReplicaReply notLeading(ReplicaFetch fetch, int leaderEpoch) {
    return ReplicaReply.failed(
        ErrorCode.NOT_LEADER_OR_FOLLOWER, PartitionReader.NOT_LEADING, leaderEpoch, fetch);
  }
}
