package io.millrace.partition;

import io.millrace.log.PartitionLog;
import io.millrace.model.EpochEnd;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.image.PartitionImage;
import io.millrace.replication.InSyncReplicas;
import io.millrace.replication.IsrProposal;
import io.millrace.replication.LeaderReplica;
import io.millrace.replication.ReplicaFetch;
import io.millrace.replication.ReplicaReply;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The leader role of a partition in one leader epoch: answers the followers' fetches and proposes
 * changes of the in-sync replicas to the controller.
 *
 * <p>Threading: the partition's owner thread.
 */
final class LeaderRole {
  /** The time after a write for which further ones are expected. */
  private static final long WRITTEN_NANOS = 1_000_000_000;

  private final PartitionId id;
  private final PartitionEnvironment environment;
  private final PartitionLog log;
  private final LeaderReplica replica;
  private final ReturningReplicas returning;
  private final FollowerStarts starts = new FollowerStarts();
  private PartitionImage image;
  private @Nullable IsrProposal lastProposal;
  private long seenEndOffset;
  private long writtenUntilNanos;

  LeaderRole(
      PartitionId id,
      PartitionEnvironment environment,
      PartitionLog log,
      PartitionImage image,
      long highWatermark) {
    this.id = id;
    this.environment = environment;
    this.log = log;
    this.image = image;
    this.seenEndOffset = log.endOffset();
    this.writtenUntilNanos = environment.time().monotonicNanos();
    this.returning = new ReturningReplicas(image);
    starts.require(log.startOffset()); // An earlier leader may have deleted up to here.
    this.replica =
        new LeaderReplica(
            environment.self(),
            image.leaderEpoch(),
            InSyncReplicas.of(
                Set.copyOf(image.inSyncReplicas()), Set.copyOf(image.eligibleLeaderReplicas())),
            highWatermark,
            log.endOffset(),
            log.durableEndOffset(),
            environment.time().monotonicNanos());
  }

  FollowerStarts starts() {
    return starts;
  }

  LeaderReplica replica() {
    return replica;
  }

  /** Applies another image of the same leader epoch; returns whether the high watermark moved. */
  boolean follow(PartitionImage next) {
    returning.onImage(image, next, environment.time().monotonicNanos()).forEach(replica::forget);
    for (NodeId node : image.inSyncReplicas()) {
      if (!next.inSyncReplicas().contains(node)
          && environment.brokers().activeEpoch(node).isPresent()) {
        replica.forget(node); // It may have resigned, so only a later fetch lets it join again.
      }
    }
    image = next;
    return replica.onCommitted(
        next.partitionEpoch(),
        Set.copyOf(next.inSyncReplicas()),
        Set.copyOf(next.eligibleLeaderReplicas()));
  }

  /**
   * The refusal of a fetch that gets no batches, if it is refused.
   *
   * @param isKnownPrefix whether the follower's log is known not to diverge
   */
  Optional<ReplicaReply> refuse(
      NodeId follower, long brokerEpoch, ReplicaFetch fetch, boolean isKnownPrefix) {
    if (fetch.fetchOffset() == ReplicaFetch.EPOCH_QUERY) {
      return diverging(fetch);
    } else if (!image.replicas().contains(follower)) {
      return failed(
          ErrorCode.NOT_LEADER_OR_FOLLOWER,
          "node " + follower + " is not a replica of this partition",
          fetch);
    }
    OptionalLong active = environment.brokers().activeEpoch(follower);
    long newest = Math.max(replica.brokerEpoch(follower), active.orElse(-1));
    if (brokerEpoch < newest) {
      return failed(
          ErrorCode.INVALID_REQUEST,
          "node %s fetches with stale broker epoch %s, expected %s"
              .formatted(follower, brokerEpoch, newest),
          fetch);
    }
    // Not the log start offset: that may be within a batch, and batches are copied whole.
    long first = log.firstOffset();
    boolean isEmpty = fetch.lastFetchedEpoch() < 0;
    if (fetch.fetchOffset() < first || (isEmpty && fetch.fetchOffset() > log.endOffset())) {
      return Optional.of(outOfRange(fetch, first));
    } else if (isKnownPrefix) {
      return Optional.empty();
    }
    return isEmpty ? Optional.empty() : diverging(fetch);
  }

  private ReplicaReply outOfRange(ReplicaFetch fetch, long first) {
    return new ReplicaReply(
        ErrorCode.OFFSET_OUT_OF_RANGE,
        "the log holds offsets " + first + " to " + log.endOffset(),
        replica.leaderEpoch(),
        fetch.fetchOffset(),
        fetch.lastFetchedEpoch(),
        replica.highWatermark(),
        first,
        Optional.empty());
  }

  /** Tells the follower where its log diverges, if its last record has another epoch here. */
  private Optional<ReplicaReply> diverging(ReplicaFetch fetch) {
    EpochEnd end = log.endOfEpoch(fetch.lastFetchedEpoch());
    return end.leaderEpoch() == fetch.lastFetchedEpoch() && end.endOffset() >= fetch.fetchOffset()
        ? Optional.empty()
        : Optional.of(answer(fetch, replica.highWatermark(), Optional.of(end)));
  }

  /** Records an accepted fetch; returns whether the high watermark moved. */
  boolean onFetch(NodeId follower, long brokerEpoch, ReplicaFetch fetch) {
    return returning.onFetch(follower, fetch)
        && replica.onFollowerFetch(
            follower,
            brokerEpoch,
            fetch.fetchOffset(),
            fetch.durableOffset(),
            environment.time().monotonicNanos());
  }

  /**
   * The refusal of a recorded fetch whose answer would let a damaged follower cut committed records
   * while it counts as in sync. Its own image may not show that yet.
   */
  Optional<ReplicaReply> holdBack(NodeId follower, ReplicaFetch fetch) {
    return fetch.lastFetchedEpoch() < 0
            && fetch.fetchOffset() < replica.highWatermark()
            && replica.mayBeInSync(follower)
        ? failed(
            ErrorCode.OFFSET_NOT_AVAILABLE,
            "node "
                + follower
                + " lacks committed records, and must leave the in-sync replicas first",
            fetch)
        : Optional.empty();
  }

  /** The reply to an accepted fetch, without the batches. */
  ReplicaReply accept(ReplicaFetch fetch) {
    return answer(fetch, replica.highWatermark(), Optional.empty());
  }

  /**
   * The batch before the fetch offset. The follower's records do not count until it has compared.
   */
  ReplicaRead showLastBatch(ReplicaFetch fetch, int maxBytes) {
    ReplicaReply answer = answer(fetch, ReplicaFetch.COMPARISON, Optional.empty());
    return maxBytes <= 0
        ? ReplicaRead.without(answer)
        : new ReplicaRead(answer, log.readForReplica(fetch.fetchOffset() - 1, 1));
  }

  private ReplicaReply answer(
      ReplicaFetch fetch, long highWatermark, Optional<EpochEnd> diverging) {
    return new ReplicaReply(
        ErrorCode.NONE,
        "",
        replica.leaderEpoch(),
        fetch.fetchOffset(),
        fetch.lastFetchedEpoch(),
        highWatermark,
        log.startOffset(),
        diverging);
  }

  private Optional<ReplicaReply> failed(ErrorCode error, String reason, ReplicaFetch fetch) {
    return Optional.of(ReplicaReply.failed(error, reason, replica.leaderEpoch(), fetch));
  }

  /** The change of the in-sync replicas to propose now, if any. */
  Optional<IsrProposal> propose(long lagNanos) {
    long now = environment.time().monotonicNanos();
    returning.expire(now, lagNanos);
    if (log.endOffset() != seenEndOffset) {
      seenEndOffset = log.endOffset();
      writtenUntilNanos = now + WRITTEN_NANOS;
    }
    // A node that is starting would slow the writes down, so it only follows unless they need it.
    boolean isSpared = writtenUntilNanos - now > 0 && replica.hasEnoughInSync();
    List<NodeId> candidates =
        image.replicas().stream()
            .filter(node -> !starts.isBehind(node))
            .filter(node -> !(isSpared && environment.brokers().isStarting(node)))
            .toList();
    return replica.propose(candidates, environment.brokers(), now, lagNanos).map(this::remember);
  }

  /** Whether a proposal only adds replicas that neither a write nor a move waits for. */
  boolean isRejoin(IsrProposal proposal) {
    Set<NodeId> wanted = proposal.inSync().keySet();
    return replica.hasEnoughInSync()
        && image.addingReplicas().isEmpty()
        && proposal.lacking().isEmpty()
        && wanted.size() > image.inSyncReplicas().size()
        && wanted.containsAll(image.inSyncReplicas());
  }

  /** Whether a running node has yet to catch up with a replica that it had before. */
  boolean awaitsRejoin() {
    return image.replicas().stream()
        .anyMatch(
            node ->
                !replica.mayBeInSync(node)
                    && !image.addingReplicas().contains(node)
                    && environment.brokers().activeEpoch(node).isPresent());
  }

  boolean isSettled() {
    return replica.isSettled() && image.inSyncReplicas().containsAll(image.replicas());
  }

  private IsrProposal remember(Set<NodeId> inSync) {
    IsrProposal proposal = proposal(inSync);
    lastProposal = proposal;
    return proposal;
  }

  /**
   * The proposed change that is not decided yet, to send it again unchanged: a follower that has
   * registered again since may have lost records that it had when it was caught up.
   */
  Optional<IsrProposal> pending() {
    return replica.pending().isPresent() ? Optional.ofNullable(lastProposal) : Optional.empty();
  }

  private IsrProposal proposal(Set<NodeId> inSync) {
    Map<NodeId, Long> members = new HashMap<>();
    for (NodeId member : inSync) {
      long known = member.equals(environment.self()) ? -1 : replica.brokerEpoch(member);
      members.put(
          member, known >= 0 ? known : environment.brokers().activeEpoch(member).orElse(-1));
    }
    return new IsrProposal(
        id,
        replica.leaderEpoch(),
        replica.partitionEpoch(),
        members,
        replica.lackingCommitted(inSync));
  }
}
