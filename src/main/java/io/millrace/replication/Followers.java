package io.millrace.replication;

import io.millrace.model.NodeId;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The positions of a partition's followers in one leader epoch, and the set of followers that are
 * about to join the in-sync replicas.
 *
 * <p>Threading: the partition's owner thread.
 */
final class Followers {
  private static final long JOIN_LAG_NANOS = 2_000_000_000;

  private final long epochStartNanos;
  private final Map<NodeId, FollowerPosition> positions = new HashMap<>();
  private final Set<NodeId> joining = new HashSet<>();

  Followers(long epochStartNanos) {
    this.epochStartNanos = epochStartNanos;
  }

  /**
   * Records a fetch of a follower.
   *
   * @return false if the fetch is from an older broker epoch than the last known one; nothing is
   *     changed
   */
  boolean onFetch(
      NodeId node,
      long brokerEpoch,
      long fetchOffset,
      long durableOffset,
      boolean durableCounts,
      long leaderEndOffset,
      long nowNanos) {
    FollowerPosition before = positions.get(node);
    if (before != null && brokerEpoch < before.brokerEpoch()) {
      return false;
    }
    FollowerPosition known =
        before == null ? FollowerPosition.unknown(brokerEpoch, epochStartNanos) : before;
    if (fetchOffset < known.endOffset()) {
      joining.remove(node); // It has lost records, and may take long to fetch them again.
    }
    positions.put(
        node,
        known.fetching(
            fetchOffset, durableOffset, brokerEpoch, durableCounts, leaderEndOffset, nowNanos));
    return true;
  }

  /** Forgets the fetches of a follower. */
  void forget(NodeId node) {
    positions.remove(node);
    joining.remove(node);
  }

  /** Null before its first fetch. */
  @Nullable FollowerPosition position(NodeId node) {
    return positions.get(node);
  }

  /**
   * When the follower last had all records of the leader; the start of the epoch if it never had.
   */
  long caughtUpNanos(NodeId node) {
    FollowerPosition position = positions.get(node);
    return position == null ? epochStartNanos : position.caughtUpNanos();
  }

  /** The follower's broker epoch at its last fetch; -1 before the first. */
  long brokerEpoch(NodeId node) {
    FollowerPosition position = positions.get(node);
    return position == null ? -1 : position.brokerEpoch();
  }

  /**
   * Whether the follower's broker is not fenced and has the same broker epoch as at its last fetch.
   */
  boolean isActive(NodeId node, BrokerEpochs brokerEpochs) {
    OptionalLong active = brokerEpochs.activeEpoch(node);
    return active.isPresent() && active.getAsLong() == brokerEpoch(node);
  }

  /**
   * The followers that the high watermark waits for although they are not in sync yet. Under steady
   * load a follower that keeps up is always behind the leader's end by what arrives during its
   * fetch: without this it would never have all committed records, and never join the in-sync
   * replicas. One that was away has more to fetch than that, and nothing waits for it before it has
   * caught up, nor for one that stops fetching.
   */
  Set<NodeId> joining() {
    return joining;
  }

  /**
   * Updates the set of followers that are about to join.
   *
   * @param replicas the assigned replicas
   * @param inSync the replicas that are in sync, or may be
   * @param lagNanos a follower that has not been caught up for longer cannot join
   */
  void updateJoining(
      Collection<NodeId> replicas,
      Set<NodeId> inSync,
      BrokerEpochs brokerEpochs,
      long nowNanos,
      long lagNanos) {
    long mostNanos = Math.min(lagNanos, JOIN_LAG_NANOS);
    joining.removeIf(node -> !replicas.contains(node));
    for (NodeId node : replicas) {
      FollowerPosition position = positions.get(node);
      if (position != null
          && !inSync.contains(node)
          && (position.keepsUp() || joining.contains(node))
          && nowNanos - position.caughtUpNanos() <= mostNanos
          && isActive(node, brokerEpochs)) {
        joining.add(node);
      } else {
        joining.remove(node);
      }
    }
  }
}
