package io.millrace.metadata;

import io.millrace.model.NodeId;
import io.millrace.model.image.BrokerImage;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The election of a partition's leader among its replicas.
 *
 * <p>A leader is an in-sync replica whose broker is not fenced. While a partition has a leader, no
 * fenced broker is in sync (KIP-841); without one, the in-sync replicas stay as they are, because
 * each of them has every acknowledged record. A leader's successor is elected here at once, since
 * the leader has seen its log. A partition without a leader gets one only by a {@link
 * ReplicaComparison}. Candidates are tried in replica order, the preferred one first and those on
 * brokers that are being drained last.
 */
final class LeaderElection {
  private final Set<NodeId> active = new HashSet<>();
  private final Set<NodeId> draining = new HashSet<>();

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
      first(draft, draft.inSync()::contains)
          .ifPresentOrElse(next -> draft.setLeader(next, true), draft::endLeadership);
    }
    if (draft.leader().isPresent()) {
      draft.setInSync(draft.inSync().stream().filter(this::isActive).toList());
    }
  }

  /** The first of the active replicas that may lead. */
  Optional<NodeId> first(PartitionDraft draft, Predicate<NodeId> may) {
    return draft.replicas().stream()
        .filter(replica -> isActive(replica) && may.test(replica))
        .min(Comparator.comparing(draining::contains));
  }

  /** Makes the preferred replica the leader, if it is in sync. */
  void electPreferred(PartitionDraft draft) {
    NodeId preferred = draft.replicas().get(0);
    if (draft.leader().filter(leader -> !leader.equals(preferred)).isPresent()
        && isActive(preferred)
        && !draining.contains(preferred)
        && draft.inSync().contains(preferred)) {
      draft.setLeader(preferred, true);
      draft.setInSync(draft.inSync().stream().filter(this::isActive).toList());
    }
  }

  /**
   * Moves leadership off a broker to another in-sync replica that is not being removed, if there is
   * one.
   */
  void moveLeadership(PartitionDraft draft, NodeId from) {
    draft.replicas().stream()
        .filter(replica -> !replica.equals(from) && isActive(replica))
        .filter(replica -> !draining.contains(replica) && draft.inSync().contains(replica))
        .findFirst()
        .ifPresent(replica -> draft.setLeader(replica, true));
  }
}
