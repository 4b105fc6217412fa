package io.millrace.partition;

import io.millrace.log.LogTask;
import io.millrace.log.PartitionLog;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.Removal;
import io.millrace.model.image.PartitionImage;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The role of this replica in the present leader epoch: leader, follower or neither. {@link
 * Partition} changes it with {@link #stop} and then {@link #begin}. A role's own state ends with
 * it, so this class keeps what must outlast a change:
 *
 * <ul>
 *   <li><b>The high watermark.</b> A follower knows that offsets below 80 are committed, and is
 *       elected. It begins at 80, or its consumers would see the log's end move back.
 *   <li><b>A deletion that the new leader missed.</b> Records below 50 were deleted while this
 *       replica was down, and it is elected with a log that starts at 0. It deletes them before it
 *       leads, or they would be readable again.
 *   <li><b>Whether the uncommitted records were acknowledged.</b> See {@link
 *       #hasUnacknowledgedTail}.
 *   <li><b>When it last followed.</b> See {@link #hasFollowedRecently}.
 * </ul>
 *
 * <p>Threading: the partition's owner thread.
 */
final class ReplicaRole {
  /** The time for which a producer resends a batch: Kafka's default delivery.timeout.ms. */
  private static final long RESEND_NANOS = TimeUnit.MINUTES.toNanos(2);

  private final PartitionId id;
  private final PartitionEnvironment environment;
  private final PartitionLog log;
  private final UncomparedTail tail;
  private int leaderEpoch = -1;

  /** The high watermark between two roles. During one, that role has the current value. */
  private long lastHighWatermark;

  /** The monotonic time at which it last stopped following; empty if it never has. */
  private OptionalLong followedUntilNanos = OptionalLong.empty();

  /**
   * The offset from which this replica has appended all records as the leader, and acknowledged
   * none before its commit. {@link Long#MAX_VALUE} if it has not led since it opened or followed.
   */
  private long ownFromOffset = Long.MAX_VALUE;

  private @Nullable LeaderRole leader;
  private @Nullable FollowerRole follower;
  private Optional<LogTask<?>> missedDeletion = Optional.empty();

  ReplicaRole(PartitionId id, PartitionEnvironment environment, PartitionLogs.OpenedLog opened) {
    this.id = id;
    this.environment = environment;
    this.log = opened.log();
    this.tail = opened.tail();
    this.lastHighWatermark = Math.max(log.startOffset(), opened.highWatermark());
  }

  /** The leader epoch of the newest image; -1 before the first. */
  int leaderEpoch() {
    return leaderEpoch;
  }

  @Nullable LeaderRole leader() {
    return leader;
  }

  @Nullable FollowerRole follower() {
    return follower;
  }

  /** The high watermark as far as this replica knows it. */
  long highWatermark() {
    if (leader != null) {
      return leader.replica().highWatermark();
    }
    return follower != null ? follower.replica().highWatermark() : lastHighWatermark;
  }

  /** Whether an image begins a new leader epoch, or gives this replica another role in this one. */
  boolean isChangedBy(PartitionImage image, boolean leads, boolean follows) {
    return image.leaderEpoch() > leaderEpoch
        || (image.leaderEpoch() == leaderEpoch
            && (leads != (leader != null) || follows != (follower != null)));
  }

  /**
   * Whether this replica leads in the epoch just before an image's, as when a move has removed a
   * follower. After a gap, another leader may have replaced its uncommitted records.
   */
  boolean ledJustBefore(PartitionImage image) {
    return leader != null && image.leaderEpoch() == leaderEpoch + 1;
  }

  /**
   * Begins the role of an image, after {@link #stop}.
   *
   * @param keepsHistory whether an object store has the records below the log's start
   */
  void begin(PartitionImage image, boolean leads, boolean follows, boolean keepsHistory) {
    leaderEpoch = image.leaderEpoch();
    // The controller notes the others' log start if it elects a replica that missed a deletion.
    long start = Math.min(image.leaderStartOffset(), log.endOffset());
    if (leads && start > log.startOffset()) {
      missedDeletion = Optional.of(log.deleteRecordsBefore(start, Removal.Trim.LEADER_START));
      lastHighWatermark = Math.max(lastHighWatermark, start);
    }
    long known = Math.min(lastHighWatermark, log.endOffset());
    if (leads) {
      ownFromOffset = Math.min(ownFromOffset, log.endOffset());
      leader = new LeaderRole(id, environment, log, image, known);
    } else if (follows) {
      ownFromOffset = Long.MAX_VALUE;
      follower =
          new FollowerRole(
              image.leader().orElseThrow(), leaderEpoch, image.leaderUnclean(), log, tail, known);
      if (!keepsHistory && !image.mayLead(environment.self())) {
        // This log is empty at 50 after a deletion. While it was out of sync, a leader whose log
        // ended at 30 wrote 30 to 60 again. Fetching from 50 would silently skip 30 to 49.
        follower.replica().verifyLogStart();
      }
    }
  }

  /**
   * Called with a follower's accepted fetch. Others copy this log now, so its last batch need not
   * be compared with a leader's any more; see {@link UncomparedTail}.
   */
  void onFollowed() {
    tail.clear();
  }

  /** The disk work of a deletion that {@link #begin} made up for; returned only once. */
  Optional<LogTask<?>> takeMissedDeletion() {
    Optional<LogTask<?>> taken = missedDeletion;
    missedDeletion = Optional.empty();
    return taken;
  }

  /**
   * Called without a role, after the log's end was moved. It keeps the high watermark inside the
   * log: 80 becomes 60 after a truncation to 60, and 200 if the log starts over at 200.
   */
  void onTruncated() {
    lastHighWatermark = Math.max(log.startOffset(), Math.min(lastHighWatermark, log.endOffset()));
  }

  /** Called after an append whose producer does not wait for the commit: acks=0 or acks=1. */
  void onAcknowledgedEarly() {
    ownFromOffset = log.endOffset();
  }

  /**
   * Whether the log has records above the high watermark, and no producer can have been told that
   * any of them is stored. A clean stop notes this, so that a later leader's truncation of them
   * does not count as a possible loss.
   *
   * <p>With a high watermark of 80 and a log end of 90, that holds if this replica appended 80 to
   * 89 itself, with acks=all. It does not if one of them had acks=1. Nor does it if it copied them
   * as a follower: the former leader may have committed and acknowledged them.
   */
  boolean hasUnacknowledgedTail() {
    return ownFromOffset <= highWatermark() && highWatermark() < log.endOffset();
  }

  /**
   * Whether producers may still have batches to resend that they sent to another leader. The log
   * must then not let an unknown producer begin in mid-sequence: if batch 0 went to the former
   * leader and batch 1 is accepted here, the resent batch 0 can no longer be stored in order.
   */
  boolean hasFollowedRecently() {
    return followedUntilNanos.isPresent()
        && environment.time().monotonicNanos() - followedUntilNanos.getAsLong() < RESEND_NANOS;
  }

  /** Ends the present role, and keeps its high watermark for the next. */
  void stop() {
    if (follower != null) {
      followedUntilNanos = OptionalLong.of(environment.time().monotonicNanos());
    }
    lastHighWatermark = highWatermark();
    leader = null;
    follower = null;
  }

  /**
   * The error for a request with another leader epoch than the present one; empty if it matches or
   * is -1.
   */
  Optional<ErrorCode> wrongEpoch(int named) {
    if (named < 0 || named == leaderEpoch) {
      return Optional.empty();
    }
    return Optional.of(
        named < leaderEpoch ? ErrorCode.FENCED_LEADER_EPOCH : ErrorCode.UNKNOWN_LEADER_EPOCH);
  }
}
