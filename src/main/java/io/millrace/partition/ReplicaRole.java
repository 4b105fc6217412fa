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
 * The role of this replica in the present leader epoch: leader, follower or neither. The high
 * watermark passes from one role to the next.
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
  private long lastHighWatermark;
  private OptionalLong followedUntilNanos = OptionalLong.empty();

  /** The offset from which this replica has appended all records itself, with acks=all. */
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
   * Begins the role of an image, after {@link #stop}.
   *
   * @param keepsHistory whether an object store has the records below the log's start
   */
  void begin(PartitionImage image, boolean leads, boolean follows, boolean keepsHistory) {
    leaderEpoch = image.leaderEpoch();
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
        follower.replica().doubtStart();
      }
    }
  }

  /** Called with a follower's accepted fetch, which shows that this replica really leads. */
  void onFollowed() {
    tail.clear();
  }

  Optional<LogTask<?>> takeMissedDeletion() {
    Optional<LogTask<?>> taken = missedDeletion;
    missedDeletion = Optional.empty();
    return taken;
  }

  /** Called without a role, when the log's end has been moved. */
  void onTruncated() {
    lastHighWatermark = Math.max(log.startOffset(), Math.min(lastHighWatermark, log.endOffset()));
  }

  /** Called when a producer does not wait for the commit of its batch. */
  void onAcknowledgedEarly() {
    ownFromOffset = log.endOffset();
  }

  boolean hasUnacknowledgedTail() {
    return ownFromOffset <= highWatermark() && highWatermark() < log.endOffset();
  }

  /** True if producers may still have batches to resend that they sent to another leader. */
  boolean hasFollowedRecently() {
    return followedUntilNanos.isPresent()
        && environment.time().monotonicNanos() - followedUntilNanos.getAsLong() < RESEND_NANOS;
  }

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
