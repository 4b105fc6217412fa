package io.millrace.replication;

import io.millrace.model.NodeId;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The leader's replication state of a partition in one leader epoch: the position of each replica,
 * the in-sync replicas, and the high watermark that follows from them. A replica counts with its
 * end offset, or with flush.mode=ack with its durable end offset. Changes of the in-sync replicas
 * are decided here too, as they and the high watermark depend on each other.
 *
 * <p>Invariants, checked in production: {@code highWatermark <= endOffset}; the high watermark
 * never moves back; when it moves, {@code highWatermark == min(share)} over committed and pending
 * in-sync replicas and those that are about to join them, {@code |in sync| >= min.insync.replicas},
 * and no replica outside these sets can become leader.
 *
 * <p>Threading: the partition's owner thread. Every {@code on...} method returns whether the high
 * watermark moved.
 */
public final class LeaderReplica {
  private final NodeId self;
  private final int leaderEpoch;
  private final long epochStartOffset;
  private final Followers followers;
  private InSyncReplicas inSync;
  private Set<NodeId> maximal;
  private int partitionEpoch;
  private boolean refused;
  private int minInSyncReplicas;
  private boolean ownDurableCounts;
  private boolean durableCounts;
  private long endOffset;
  private long durableEndOffset;
  private long highWatermark;

  /**
   * Starts leading the partition.
   *
   * @param highWatermark as this replica last knew it; not above the log's end
   * @param endOffset the log's present end, where this epoch starts
   */
  public LeaderReplica(
      NodeId self,
      int leaderEpoch,
      InSyncReplicas inSync,
      long highWatermark,
      long endOffset,
      long durableEndOffset,
      long nowNanos) {
    this.self = self;
    this.leaderEpoch = leaderEpoch;
    this.epochStartOffset = endOffset;
    this.followers = new Followers(nowNanos);
    this.inSync = inSync;
    this.maximal = inSync.maximal();
    this.partitionEpoch = -1;
    this.minInSyncReplicas = 1;
    this.highWatermark = highWatermark;
    this.endOffset = endOffset;
    this.durableEndOffset = durableEndOffset;
    requireOrder();
  }

  public int leaderEpoch() {
    return leaderEpoch;
  }

  /** One more than the last offset that consumers may see. */
  public long highWatermark() {
    return highWatermark;
  }

  /**
   * Whether the high watermark has reached the start of this epoch, so that it covers all that
   * earlier leaders committed. Until then it is the one that this replica knew as a follower, and
   * earlier leaders may have shown consumers a higher one (KIP-207).
   */
  public boolean knowsCommitted() {
    return highWatermark >= epochStartOffset;
  }

  /** Whether a follower is in sync, or is so once a pending change is committed. */
  public boolean mayBeInSync(NodeId follower) {
    return maximal.contains(follower);
  }

  /** Whether acks=all may be accepted. */
  public boolean hasEnoughInSync() {
    return inSync.certainCount() >= minInSyncReplicas;
  }

  /** The followers that are not in sync yet and that the high watermark already waits for. */
  Set<NodeId> joining() {
    return followers.joining();
  }

  /** Applies changed topic settings. */
  public boolean onSettings(int newMinInSyncReplicas, boolean newDurableCounts) {
    return onSettings(newMinInSyncReplicas, newDurableCounts, newDurableCounts);
  }

  /**
   * The same, with a rule of the leader's own.
   *
   * @param newDurableCounts whether followers count only with their synced records; otherwise each
   *     one {@link ReplicaFetch#asDurableOnly says} whether it does
   */
  public boolean onSettings(
      int newMinInSyncReplicas, boolean newOwnDurableCounts, boolean newDurableCounts) {
    ownDurableCounts = newOwnDurableCounts;
    minInSyncReplicas = newMinInSyncReplicas;
    durableCounts = newDurableCounts;
    return advance();
  }

  /** Called when the leader's own log has grown, or more of it is on stable storage. */
  public boolean onLocalEnd(long newEndOffset, long newDurableEndOffset) {
    if (newEndOffset < endOffset) {
      throw new IllegalStateException(
          "the leader's log end offset went back from " + endOffset + " to " + newEndOffset);
    }
    endOffset = newEndOffset;
    durableEndOffset = newDurableEndOffset;
    requireOrder();
    return advance();
  }

  /**
   * Records a follower's fetch, which proves that it has every record below the fetch offset. A
   * fetch from an older broker epoch than the last known one is ignored.
   *
   * @param brokerEpoch the follower's broker epoch
   * @param durableOffset every record below is on the follower's stable storage
   * @throws IllegalArgumentException if the follower is ahead of this leader: its log diverges and
   *     must be truncated first
   */
  public boolean onFollowerFetch(
      NodeId follower, long brokerEpoch, long fetchOffset, long durableOffset, long nowNanos) {
    if (fetchOffset > endOffset || durableOffset > fetchOffset) {
      throw new IllegalArgumentException(
          "follower %s fetches from %s, durable %s, but the leader's log ends at %s"
              .formatted(follower, fetchOffset, durableOffset, endOffset));
    }
    return followers.onFetch(
            follower, brokerEpoch, fetchOffset, durableOffset, durableCounts, endOffset, nowNanos)
        && advance();
  }

  /** Forgets the position of a follower that is not in sync and may have lost its log. */
  public void forget(NodeId follower) {
    followers.forget(follower);
  }

  /**
   * Applies the in-sync replicas of a metadata image. A newer partition epoch settles all changes
   * proposed before; an image of the same partition epoch settles nothing.
   *
   * @param newEligible the eligible leader replicas
   */
  public boolean onCommitted(
      int newPartitionEpoch, Set<NodeId> committed, Set<NodeId> newEligible) {
    if (newPartitionEpoch <= partitionEpoch) {
      return false;
    }
    partitionEpoch = newPartitionEpoch;
    refused = false;
    return onInSyncReplicas(InSyncReplicas.of(committed, newEligible));
  }

  private boolean onInSyncReplicas(InSyncReplicas newInSync) {
    inSync = newInSync;
    maximal = newInSync.maximal();
    return advance();
  }

  /**
   * The change of the in-sync replicas to propose now, if any; it is pending from now on. There is
   * one at a time, unless the controller has refused one: the refused change stays pending until
   * another change of the same partition epoch settles it, if need be one to the set that is
   * committed already. The high watermark may move.
   *
   * @param replicas the assigned replicas
   * @param lagNanos a follower that has not been caught up for longer leaves the in-sync replicas
   */
  public Optional<Set<NodeId>> propose(
      Collection<NodeId> replicas, BrokerEpochs brokerEpochs, long nowNanos, long lagNanos) {
    Optional<Set<NodeId>> change = change(replicas, brokerEpochs, nowNanos, lagNanos);
    followers.updateJoining(replicas, maximal, brokerEpochs, nowNanos, lagNanos);
    advance();
    return change;
  }

  private Optional<Set<NodeId>> change(
      Collection<NodeId> replicas, BrokerEpochs brokerEpochs, long nowNanos, long lagNanos) {
    if (inSync.isPending() && !refused) {
      return Optional.empty();
    }
    Set<NodeId> wanted = new HashSet<>(inSync.committed());
    wanted.removeIf(node -> !node.equals(self) && isLagging(node, nowNanos, lagNanos));
    for (NodeId node : replicas) {
      if (!inSync.committed().contains(node) && mayJoin(node, brokerEpochs, nowNanos, lagNanos)) {
        wanted.add(node);
      }
    }
    wanted.removeIf(brokerEpochs::isLinkDead);
    if (wanted.equals(inSync.committed())
        && !refused
        && inSync.eligible().stream().noneMatch(this::mustNotLead)) {
      return Optional.empty();
    }
    refused = false;
    onInSyncReplicas(inSync.proposing(wanted));
    return Optional.of(wanted);
  }

  /** Called when the controller has finally refused a change based on this partition epoch. */
  public void onRefused(int ofPartitionEpoch) {
    refused |= ofPartitionEpoch == partitionEpoch && inSync.isPending();
  }

  /** Whether all records are committed, and no change of the in-sync replicas is pending. */
  public boolean isSettled() {
    return highWatermark == endOffset && !inSync.isPending();
  }

  /**
   * Whether no later leader can lack a record. All are committed or, if too few replicas are in
   * sync for that, fetched by every replica that could lead.
   */
  public boolean isDrained() {
    return highWatermark == endOffset
        || (!hasEnoughInSync()
            && maximal.stream().allMatch(this::hasAll)
            && inSync.eligible().stream().allMatch(this::hasAll));
  }

  /**
   * Whether every in-sync replica has the records below this offset. They are committed, unless too
   * few replicas are in sync for that.
   */
  public boolean isReplicated(long offset) {
    return maximal.stream().noneMatch(this::lacksCommitted)
        && (highWatermark >= offset
            || (!hasEnoughInSync() && maximal.stream().allMatch(node -> has(node, offset))));
  }

  private boolean hasAll(NodeId replica) {
    return has(replica, endOffset);
  }

  private boolean has(NodeId replica, long offset) {
    FollowerPosition position = followers.position(replica);
    return replica.equals(self) || (position != null && position.endOffset() >= offset);
  }

  /** The newest pending change. */
  public Optional<Set<NodeId>> pending() {
    List<Set<NodeId>> proposed = inSync.proposed();
    return proposed.isEmpty() || refused
        ? Optional.empty()
        : Optional.of(proposed.get(proposed.size() - 1));
  }

  /** The partition epoch of the last applied image, -1 before the first. */
  public int partitionEpoch() {
    return partitionEpoch;
  }

  private boolean isLagging(NodeId follower, long nowNanos, long lagNanos) {
    return lacksCommitted(follower) || nowNanos - caughtUpNanos(follower) > lagNanos;
  }

  /**
   * Whether a follower's last fetch was from below the high watermark. For a replica that was in
   * sync or eligible that means that its log was damaged.
   */
  private boolean lacksCommitted(NodeId follower) {
    FollowerPosition position = followers.position(follower);
    return position != null && position.endOffset() < highWatermark;
  }

  /**
   * Whether an eligible leader replica lacks committed records, or is about to: the controller may
   * know a larger min.insync.replicas than this leader, and nothing is committed until it has
   * removed such replicas.
   */
  private boolean mustNotLead(NodeId eligible) {
    return hasEnoughInSync() || lacksCommitted(eligible);
  }

  /** The committed and eligible replicas outside the wanted set that must not become leader. */
  public Set<NodeId> lackingCommitted(Set<NodeId> wanted) {
    Set<NodeId> lacking = new HashSet<>(inSync.committed());
    lacking.removeIf(node -> !lacksCommitted(node));
    inSync.eligible().stream().filter(this::mustNotLead).forEach(lacking::add);
    lacking.removeAll(wanted);
    return lacking;
  }

  private boolean mayJoin(NodeId node, BrokerEpochs brokerEpochs, long nowNanos, long lagNanos) {
    return isCaughtUp(node)
        && !isLagging(node, nowNanos, lagNanos)
        && followers.isActive(node, brokerEpochs);
  }

  /**
   * Whether a follower may join the in-sync replicas: it has all committed records, and all records
   * of earlier epochs.
   */
  public boolean isCaughtUp(NodeId follower) {
    FollowerPosition position = followers.position(follower);
    return position != null
        && position.share(durableCounts) >= Math.max(highWatermark, epochStartOffset);
  }

  /** When a follower last had all records of the leader; the start of the epoch if it never had. */
  public long caughtUpNanos(NodeId follower) {
    return followers.caughtUpNanos(follower);
  }

  /** A follower's broker epoch at its last fetch; -1 before the first. */
  public long brokerEpoch(NodeId follower) {
    return followers.brokerEpoch(follower);
  }

  private boolean advance() {
    long lowest = confirmedEndOffset();
    if (lowest <= highWatermark) {
      return false;
    }
    highWatermark = lowest;
    requireOrder();
    return true;
  }

  /**
   * The offset up to which every replica that could lead has confirmed this log in this epoch; -1
   * if one has not, and so may have records that this leader lacks.
   */
  public long confirmedEndOffset() {
    if (!inSync.eligible().isEmpty()) {
      return -1;
    }
    if (!hasEnoughInSync()) {
      return -1;
    }
    long lowest = Long.MAX_VALUE;
    for (NodeId replica : maximal) {
      lowest = Math.min(lowest, countedEndOffset(replica));
    }
    if (followers.joining().isEmpty()) {
      return lowest;
    }
    for (NodeId replica : followers.joining()) {
      lowest = Math.min(lowest, countedEndOffset(replica));
    }
    return lowest;
  }

  private long countedEndOffset(NodeId replica) {
    if (replica.equals(self)) {
      return ownDurableCounts ? durableEndOffset : endOffset;
    }
    FollowerPosition position = followers.position(replica);
    // A follower's position is unknown before its first fetch.
    return position == null ? -1 : position.share(durableCounts);
  }

  private void requireOrder() {
    if (highWatermark > endOffset || durableEndOffset > endOffset) {
      throw new IllegalStateException(
          "high watermark %s and durable end %s must not be above the end offset %s"
              .formatted(highWatermark, durableEndOffset, endOffset));
    }
  }
}
