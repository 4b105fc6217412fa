package io.millrace.replication;

import io.millrace.model.EpochEnd;
import io.millrace.model.ErrorCode;

/**
 * A follower's replication state of a partition in one leader epoch: which fetch to send next, and
 * what to do with the leader's reply. Where the follower's log diverges from the leader's, it
 * truncates to the point of divergence (KIP-101, KIP-279, KIP-320): the leader names the end of its
 * largest epoch that is not above the follower's last one; the follower truncates there, or at its
 * own end of that epoch if that is earlier, and fetches again.
 *
 * <p>Invariants, checked in production: {@code high watermark <= log end}; it never moves back
 * within a leader epoch; nothing below it is truncated without being set aside.
 *
 * <p>Threading: the partition's owner thread.
 */
public final class FollowerReplica {
  private final int leaderEpoch;
  private final boolean leaderUnclean;
  private final ReplicaLog log;
  private long highWatermark;
  private boolean isStartInDoubt;

  /**
   * Starts following a leader.
   *
   * @param leaderUnclean whether the leader was elected without being in sync
   * @param highWatermark as this replica last knew it; not above the log's end
   */
  public FollowerReplica(
      int leaderEpoch, boolean leaderUnclean, ReplicaLog log, long highWatermark) {
    this.leaderEpoch = leaderEpoch;
    this.leaderUnclean = leaderUnclean;
    this.log = log;
    this.highWatermark = highWatermark;
    requireOrder();
  }

  /**
   * Has an empty log compare its start with the leader's before it follows. While this replica was
   * out of sync, a leader without the deleted records may have used their offsets again.
   */
  public void verifyLogStart() {
    isStartInDoubt = true;
  }

  private boolean asksForStart() {
    return isStartInDoubt && log.startOffset() > 0 && log.endOffset() == log.startOffset();
  }

  public int leaderEpoch() {
    return leaderEpoch;
  }

  /** Every record below is committed, as far as this follower knows. */
  public long highWatermark() {
    return highWatermark;
  }

  /** The next fetch to send to the leader. */
  public ReplicaFetch nextFetch() {
    return new ReplicaFetch(
        leaderEpoch, log.endOffset(), log.durableEndOffset(), lastFetchedEpoch(), highWatermark);
  }

  /**
   * The epoch of the last record; -1 if the log is empty, as epochs below its start prove nothing
   * about what follows.
   */
  private int lastFetchedEpoch() {
    if (asksForStart()) {
      return leaderEpoch + 1; // No leader has it, so the fetch counts for nothing.
    }
    return log.endOffset() == log.startOffset() ? -1 : log.latestEpoch();
  }

  /**
   * Whether the reply matches the log's present end; if not, the log was truncated or has grown
   * since the fetch.
   */
  private boolean matchesLog(ReplicaReply answer) {
    return answer.leaderEpoch() == leaderEpoch
        && answer.fetchOffset() == log.endOffset()
        && answer.lastFetchedEpoch() == lastFetchedEpoch();
  }

  /** The step that the leader's reply asks for; changes nothing yet. */
  public FollowerStep onAnswer(ReplicaReply answer) {
    if (answer.error() != ErrorCode.NONE && answer.error() != ErrorCode.OFFSET_OUT_OF_RANGE) {
      return new FollowerStep.Retry(answer.error() + ": " + answer.reason());
    }
    if (!matchesLog(answer)) {
      return new FollowerStep.Ignore();
    }
    if (answer.error() == ErrorCode.OFFSET_OUT_OF_RANGE) {
      isStartInDoubt = answer.logStartOffset() <= log.endOffset();
      return isStartInDoubt
          ? new FollowerStep.Retry(answer.reason())
          : new FollowerStep.StartOverAt(answer.logStartOffset());
    } else if (asksForStart()) {
      isStartInDoubt = answer.logStartOffset() < log.startOffset();
      return isStartInDoubt
          ? new FollowerStep.CopyAnew(
              "the leader's log starts at offset %s, and this empty one at %s"
                  .formatted(answer.logStartOffset(), log.startOffset()))
          : new FollowerStep.Ignore();
    } else if (answer.diverging().isPresent()) {
      return truncateToDivergence(answer.diverging().get());
    }
    isStartInDoubt = false;
    return new FollowerStep.Append();
  }

  private FollowerStep truncateToDivergence(EpochEnd leaders) {
    // The leader deleted all records as old as the last one here: it has nothing to compare with.
    boolean isDeletedThere = leaders.leaderEpoch() < 0;
    if (isDeletedThere && leaders.endOffset() == log.endOffset()) {
      return new FollowerStep.Append(); // Without batches, only to adopt the leader's log start.
    }
    long ownEnd =
        isDeletedThere ? log.endOffset() : log.endOfEpoch(leaders.leaderEpoch()).endOffset();
    long target = Math.min(leaders.endOffset(), ownEnd);
    if (target >= log.endOffset()) {
      return new FollowerStep.Broken(
          "the leader's log diverges from this one at offset %s, but this one ends at %s"
              .formatted(target, log.endOffset()));
    }
    if (target < log.startOffset()) {
      return new FollowerStep.CopyAnew(
          "the leader's log diverges from this one at offset %s, before its start at %s"
              .formatted(target, log.startOffset()));
    }
    return target < highWatermark && !leaderUnclean
        ? new FollowerStep.SetAsideFrom(target)
        : new FollowerStep.TruncateTo(target);
  }

  /** The step if the leader has other records in the last epoch, which was therefore used twice. */
  public FollowerStep onOtherLastBatch() {
    long epochStart = log.endOfEpoch(log.latestEpoch() - 1).endOffset();
    return epochStart < log.startOffset()
        ? new FollowerStep.CopyAnew("the leader has other records in epoch " + log.latestEpoch())
        : new FollowerStep.SetAsideFrom(epochStart);
  }

  /** Called after the reply's batches were appended; returns whether the high watermark moved. */
  public boolean onAppended(long leadersHighWatermark) {
    long next = Math.min(leadersHighWatermark, log.endOffset());
    if (next <= highWatermark) {
      return false;
    }
    highWatermark = next;
    return true;
  }

  /** The log now ends at this offset or, as batches are cut whole, a little before. */
  public void onTruncated(long offset) {
    highWatermark = Math.max(log.startOffset(), Math.min(highWatermark, offset));
  }

  private void requireOrder() {
    if (highWatermark > log.endOffset()) {
      throw new IllegalStateException(
          "high watermark " + highWatermark + " is above the log's end " + log.endOffset());
    }
  }
}
