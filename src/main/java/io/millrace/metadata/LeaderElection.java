package io.millrace.metadata;

import io.millrace.model.NodeId;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The election of a partition's leader among its replicas.
 *
 * <p>A leader is an in-sync replica whose broker is not fenced. While a partition has a leader, no
 * fenced broker is in sync (KIP-841); without one, the in-sync replicas stay as they are, because
 * each of them has every acknowledged record. A leader's successor is elected here at once, since
 * the leader has seen its log. A partition without a leader gets one only by a {@link
 * ReplicaComparison}. Candidates are tried in replica order, the preferred one first and those on
 * brokers that are being drained last. A {@link #sharing} election prefers the successor that leads
 * least.
 */
final class LeaderElection {
  private final Set<NodeId> active = new HashSet<>();
  private final Set<NodeId> draining = new HashSet<>();
  private @Nullable Leaderships leaderships;

  /** Creates an election with the present or future state of the brokers. */
  LeaderElection(Iterable<BrokerImage> brokers) {
    for (BrokerImage broker : brokers) {
      if (!broker.fenced()) {
        active.add(broker.id());
      }
      if (broker.draining()) {
        draining.add(broker.id());
      }
    }
  }

  /** An election that shares the leaderships of a broker among the others. */
  static LeaderElection sharing(ClusterImage image) {
    LeaderElection election = new LeaderElection(image.brokers());
    election.leaderships = new Leaderships(image);
    return election;
  }

  boolean isActive(NodeId node) {
    return active.contains(node);
  }

  /** Keeps the leader if it still can lead, otherwise elects its successor if there is one. */
  void ensureLeader(PartitionDraft draft) {
    Optional<NodeId> leader = draft.leader();
    if (leader.isEmpty()) {
      return;
    }
    if (!isActive(leader.get()) || !draft.inSync().contains(leader.get())) {
      successor(draft, draft.inSync()::contains)
          .ifPresentOrElse(next -> draft.setLeader(next, true), draft::endLeadership);
    }
    if (draft.leader().isPresent()) {
      draft.setInSync(draft.inSync().stream().filter(this::isActive).toList());
    }
  }

  /**
   * Picks the next leader, and counts it. The preferred replica goes first, since it would get the
   * leadership back anyway. An operator's order of replicas is kept.
   */
  private Optional<NodeId> successor(PartitionDraft draft, Predicate<NodeId> may) {
    Leaderships counts = leaderships;
    if (counts == null || draft.topic().placedByHand()) {
      return first(draft, may);
    }
    Optional<NodeId> next =
        draft.replicas().stream()
            .filter(replica -> isActive(replica) && may.test(replica))
            .min(
                Comparator.<NodeId, Boolean>comparing(draining::contains)
                    .thenComparing(draft.removing()::contains)
                    .thenComparing(replica -> !replica.equals(draft.replicas().get(0)))
                    .thenComparing(counts.fewestFirst(draft.topic())));
    next.ifPresent(node -> counts.add(draft.topic(), node));
    return next;
  }

  /** The first of the active replicas that may lead. */
  Optional<NodeId> first(PartitionDraft draft, Predicate<NodeId> may) {
    return draft.replicas().stream()
        .filter(replica -> isActive(replica) && may.test(replica))
        .min(Comparator.comparing(draining::contains));
  }

  /** Has the leader hand over to the preferred replica, if that is in sync. */
  void electPreferred(PartitionDraft draft) {
    NodeId preferred = draft.replicas().get(0);
    if (draft.leader().filter(leader -> !leader.equals(preferred)).isPresent()
        && isActive(preferred)
        && !draining.contains(preferred)
        && draft.inSync().contains(preferred)) {
      draft.handOverTo(preferred);
      draft.setInSync(draft.inSync().stream().filter(this::isActive).toList());
    }
  }

  /**
   * Has a broker hand over to another in-sync replica that is not being drained, if there is one.
   */
  void moveLeadership(PartitionDraft draft, NodeId from) {
    successor(
            draft,
            replica ->
                !replica.equals(from)
                    && !draining.contains(replica)
                    && draft.inSync().contains(replica))
        .ifPresent(draft::handOverTo);
  }

  /** Has the leader hand over to one of these in-sync replicas, unless it is doing so. */
  void handOver(PartitionDraft draft, List<NodeId> candidates) {
    planned(draft, candidates).ifPresent(draft::handOverTo);
  }

  /**
   * Ends a handover: elects one of the replicas that have every record of the leader, if one can.
   */
  void completeHandover(PartitionDraft draft, List<NodeId> candidates) {
    planned(draft, candidates)
        .ifPresentOrElse(next -> draft.setLeader(next, true), draft::cancelHandover);
  }

  private Optional<NodeId> planned(PartitionDraft draft, List<NodeId> candidates) {
    Predicate<NodeId> may = node -> candidates.contains(node) && draft.inSync().contains(node);
    return draft.nextLeader().filter(may.and(this::isActive)).or(() -> successor(draft, may));
  }
}
