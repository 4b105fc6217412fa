package io.millrace.partition;

import io.millrace.log.PartitionLog;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.image.PartitionImage;
import io.millrace.replication.BrokerEpochs;
import io.millrace.replication.FollowerReplica;
import io.millrace.replication.IsrProposal;
import io.millrace.replication.ReplicaFetch;
import io.millrace.replication.ReplicaReply;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The repair of a replica whose log is damaged, from the other replicas. The replica stops leading
 * and serving. Its fetches tell the leader that it has only the records below the damage, so it
 * leaves the in-sync and eligible leader replicas. Then it truncates its log to below the damage
 * and fetches the missing records. Like every follower it is in sync again once it has all
 * committed records.
 *
 * <pre>
 *   WHOLE -> DAMAGED   (damage was found; another replica is or may be in sync)
 *         -> REFILLING (neither in sync nor eligible, or nothing committed above the damage: log truncated)
 *         -> WHOLE     (it has all that was committed at the truncation)
 * </pre>
 *
 * <p>Invariants: a replica leads only in WHOLE; no committed record is truncated while the replica
 * is in sync or eligible to lead. For the second one, the log is truncated only after the leader
 * has answered a fetch from below the damage: from then on the leader proposes no in-sync replica
 * that lacks what that fetch lacks. The state REFILLING is stored before the truncation: if the
 * process is killed then, the node registers as in sync nowhere.
 *
 * <p>Threading: the partition's owner thread.
 */
final class ReplicaRepair {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaRepair.class);

  private enum State {
    WHOLE,
    DAMAGED,
    REFILLING
  }

  private final Partition partition;
  private final NodeId self;
  private final BrokerEpochs brokerEpochs;
  private final PartitionLog log;
  private State state = State.WHOLE;
  private long damagedFrom;
  private long claimedEnd;
  private long refillTo;
  private boolean hasUncleanLeader;
  private boolean refilled;

  ReplicaRepair(Partition partition, PartitionEnvironment environment) {
    this.partition = partition;
    this.self = environment.self();
    this.brokerEpochs = environment.brokers();
    this.log = partition.log();
  }

  /** Whether the log is damaged and must not be served. */
  boolean isDamaged() {
    return state == State.DAMAGED;
  }

  /** Whether this replica had all committed records when the partition last had a leader. */
  boolean wasInSync(@Nullable PartitionImage image) {
    return image != null && (image.mayLead(self) || image.lastKnownInSync().contains(self));
  }

  boolean mayLead() {
    return state == State.WHOLE;
  }

  /**
   * Called when damage was found or a new image arrived; starts the repair if needed.
   *
   * @return false if no other replica can help
   */
  boolean canRepair(String cause, @Nullable PartitionImage image) {
    if (log.damagedFrom().isEmpty() || image == null || image.replicas().size() < 2) {
      return false;
    }
    if (isOnlyCandidate(image)) {
      return false;
    }
    long from = log.damagedFrom().getAsLong();
    if (state != State.DAMAGED || from < damagedFrom) {
      state = State.DAMAGED;
      damagedFrom = from;
      claimedEnd = from;
      LOG.error(
          "replica is corrupt, repairing it from the other replicas: topic={} partition={}"
              + " fromOffset={} cause={}",
          partition.name().topic(),
          partition.name().partition(),
          claimedEnd,
          cause);
    }
    return true;
  }

  /** Whether this replica is the elected leader, cannot lead, and no other replica can either. */
  boolean isStuck(PartitionImage image) {
    return !mayLead() && isOnlyCandidate(image);
  }

  private boolean isOnlyCandidate(PartitionImage image) {
    return image.isLedBy(self)
        && image.replicas().stream().filter(image::mayLead).allMatch(self::equals);
  }

  /**
   * The request to leave the in-sync replicas, if this replica's disk failed, or if it is the
   * elected leader and damaged. A damaged follower tells its leader by its fetches.
   */
  Optional<IsrProposal> resignation(@Nullable PartitionImage image) {
    return image == null || (partition.offline().isEmpty() && (mayLead() || !image.isLedBy(self)))
        ? Optional.empty()
        : Resignation.of(partition.id(), image, self, brokerEpochs);
  }

  /** The fetch of a damaged replica: from where the damage begins. */
  ReplicaFetch fetch(FollowerReplica replica) {
    return new ReplicaFetch(
        replica.leaderEpoch(),
        claimedEnd,
        Math.min(log.durableEndOffset(), claimedEnd),
        -1, // Divergence is checked once the log is truncated.
        Math.min(replica.highWatermark(), claimedEnd));
  }

  /** The next step after a reply to such a fetch; its batches are not used. */
  FollowerAction onAnswer(FollowerRole following, ReplicaReply answer, PartitionImage image) {
    boolean isAnswered =
        answer.error() == ErrorCode.NONE || answer.error() == ErrorCode.OFFSET_OUT_OF_RANGE;
    if (!isAnswered
        || answer.isComparison()
        || answer.leaderEpoch() != following.replica().leaderEpoch()
        || answer.fetchOffset() != claimedEnd) {
      return new FollowerAction.BackOff(answer.error() + ": " + answer.reason());
    }
    if (answer.error() == ErrorCode.OFFSET_OUT_OF_RANGE && answer.logStartOffset() > claimedEnd) {
      claimedEnd = answer.logStartOffset(); // The leader has nothing below its own start.
      return new FollowerAction.Fetch();
    }
    boolean isOut = !image.mayLead(self);
    if (!isOut && answer.highWatermark() > damagedFrom) {
      return new FollowerAction.BackOff(
          "waiting for the controller to remove this corrupt replica from the in-sync replicas");
    }
    refillTo = Math.max(answer.highWatermark(), partition.highWatermark());
    onImage(image); // The damage may have been found since it arrived.
    state = State.REFILLING;
    return following.cutDamage();
  }

  /**
   * Called with each image. The replica may be in sync with an unclean leader, and that leader no
   * longer marked, before the log is truncated.
   */
  void onImage(PartitionImage image) {
    hasUncleanLeader |= state != State.WHOLE && image.leaderUnclean() && !image.mayLead(self);
  }

  /** Called after records of the leader were appended. */
  void onAppended(ReplicaReply answer) {
    if (hasUncleanLeader) {
      refillTo = Math.min(refillTo, answer.highWatermark()); // Nobody has the rest any more.
    }
    if (state == State.REFILLING && log.endOffset() >= refillTo) {
      state = State.WHOLE;
      hasUncleanLeader = false;
      refilled = true;
      LOG.info(
          "replica is repaired: topic={} partition={} endOffset={}",
          partition.name().topic(),
          partition.name().partition(),
          log.endOffset());
    }
  }

  /** Whether the replica has just been repaired; true once after each repair. */
  boolean takeRefilled() {
    boolean isNews = refilled;
    refilled = false;
    return isNews;
  }
}
