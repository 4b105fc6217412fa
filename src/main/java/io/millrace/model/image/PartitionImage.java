package io.millrace.model.image;

import io.millrace.model.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * The state of one partition in the metadata image.
 *
 * @param partition its number within the topic, from 0
 * @param leader the node that leads, or empty while none can
 * @param leaderEpoch grows by one whenever the leader changes or registers again, or a replica is
 *     removed
 * @param partitionEpoch grows with every change of this record
 * @param replicas all assigned nodes, the preferred leader first; during a reassignment also those
 *     being added or removed
 * @param inSyncReplicas the replicas that must have a write before it is committed
 * @param addingReplicas the replicas being added
 * @param removingReplicas the replicas that are removed once the added ones are in sync
 * @param lastKnownInSync the last in-sync replicas of a partition without a leader, if one of them
 *     has lost unflushed records in a machine crash. No leader is elected until all of them are
 *     back, or an administrator forces an election
 * @param leaderUnclean whether acknowledged records may have been lost because a leader was elected
 *     that may not have had all of them. Only then may a replica truncate its log below its high
 *     watermark. The flag stays set, also under later leaders, until every replica is in sync again
 * @param eligibleLeaderReplicas replicas that are not in sync but have all committed records: they
 *     left when fewer than {@code min.insync.replicas} remained, and nothing was committed since
 *     (KIP-966). One of them becomes leader if no in-sync replica can
 * @param replacedReplicas the last known in-sync replicas that came back with another data
 *     directory. If the log of one is empty, it has lost everything
 * @param lossAcceptedEpoch the last leader epoch whose leader was elected although it lacks files,
 *     and is to continue without them; -1 if there was none
 * @param leaderStartOffset the least log start offset of a leader, if one was elected that had
 *     missed a deletion of records; 0 again once every replica is in sync
 * @param nextLeader the in-sync replica to which the leader is to hand over; empty without a
 *     planned change of the leader
 */
public record PartitionImage(
    int partition,
    Optional<NodeId> leader,
    int leaderEpoch,
    int partitionEpoch,
    List<NodeId> replicas,
    List<NodeId> inSyncReplicas,
    List<NodeId> addingReplicas,
    List<NodeId> removingReplicas,
    List<NodeId> lastKnownInSync,
    boolean leaderUnclean,
    List<NodeId> eligibleLeaderReplicas,
    List<NodeId> replacedReplicas,
    int lossAcceptedEpoch,
    long leaderStartOffset,
    Optional<NodeId> nextLeader) {
  public PartitionImage {
    replicas = List.copyOf(replicas);
    inSyncReplicas = List.copyOf(inSyncReplicas);
    addingReplicas = List.copyOf(addingReplicas);
    removingReplicas = List.copyOf(removingReplicas);
    lastKnownInSync = List.copyOf(lastKnownInSync);
    eligibleLeaderReplicas = List.copyOf(eligibleLeaderReplicas);
    replacedReplicas = List.copyOf(replacedReplicas);
  }

  /** A partition none of whose replicas has lost its files. */
  public PartitionImage(
      int partition,
      Optional<NodeId> leader,
      int leaderEpoch,
      int partitionEpoch,
      List<NodeId> replicas,
      List<NodeId> inSyncReplicas,
      List<NodeId> addingReplicas,
      List<NodeId> removingReplicas,
      List<NodeId> lastKnownInSync,
      boolean leaderUnclean,
      List<NodeId> eligibleLeaderReplicas) {
    this(
        partition,
        leader,
        leaderEpoch,
        partitionEpoch,
        replicas,
        inSyncReplicas,
        addingReplicas,
        removingReplicas,
        lastKnownInSync,
        leaderUnclean,
        eligibleLeaderReplicas,
        List.of(),
        -1,
        0,
        Optional.empty());
  }

  /** A partition without a reassignment or an unclean leader election. */
  public PartitionImage(
      int partition,
      Optional<NodeId> leader,
      int leaderEpoch,
      int partitionEpoch,
      List<NodeId> replicas,
      List<NodeId> inSyncReplicas) {
    this(
        partition,
        leader,
        leaderEpoch,
        partitionEpoch,
        replicas,
        inSyncReplicas,
        List.of(),
        List.of(),
        List.of(),
        false,
        List.of());
  }

  /** A copy with other eligible leader replicas. */
  public PartitionImage withEligibleLeaderReplicas(List<NodeId> eligible) {
    return new PartitionImage(
        partition,
        leader,
        leaderEpoch,
        partitionEpoch,
        replicas,
        inSyncReplicas,
        addingReplicas,
        removingReplicas,
        lastKnownInSync,
        leaderUnclean,
        eligible,
        replacedReplicas,
        lossAcceptedEpoch,
        leaderStartOffset,
        nextLeader);
  }

  /** A copy in a later leader epoch and partition epoch. */
  public PartitionImage withEpochsRaisedBy(int step) {
    return new PartitionImage(
        partition,
        leader,
        Math.addExact(leaderEpoch, step),
        Math.addExact(partitionEpoch, step),
        replicas,
        inSyncReplicas,
        addingReplicas,
        removingReplicas,
        lastKnownInSync,
        leaderUnclean,
        eligibleLeaderReplicas,
        replacedReplicas,
        lossAcceptedEpoch,
        leaderStartOffset,
        nextLeader);
  }

  /** A copy without the facts about lost files, which earlier metadata versions lack. */
  public PartitionImage withoutLosses() {
    return new PartitionImage(
        partition,
        leader,
        leaderEpoch,
        partitionEpoch,
        replicas,
        inSyncReplicas,
        addingReplicas,
        removingReplicas,
        lastKnownInSync,
        leaderUnclean,
        eligibleLeaderReplicas);
  }

  /** Whether every replica that had all committed records has lost its log, or a part of it. */
  public boolean awaitsAcceptedLoss() {
    return inSyncReplicas.isEmpty()
        && eligibleLeaderReplicas.isEmpty()
        && replacedReplicas.containsAll(lastKnownInSync);
  }

  /** Whether replicas are being added or removed. */
  public boolean isMoving() {
    return !addingReplicas.isEmpty() || !removingReplicas.isEmpty();
  }

  /**
   * Whether a move only removes replicas, and the node has one that stays and is in sync. One such
   * node must find its log intact before the move completes.
   */
  public boolean awaitsVerificationBy(NodeId node) {
    return addingReplicas.isEmpty()
        && !removingReplicas.isEmpty()
        && !removingReplicas.contains(node)
        && inSyncReplicas.contains(node);
  }

  /** The replicas after the reassignment. */
  public List<NodeId> targetReplicas() {
    return replicas.stream().filter(replica -> !removingReplicas.contains(replica)).toList();
  }

  /** The number of replicas without those being added. */
  public int settledReplicas() {
    return replicas.size() - addingReplicas.size();
  }

  /** Whether the node can become leader: it is in sync or an eligible leader replica. */
  public boolean mayLead(NodeId node) {
    return inSyncReplicas.contains(node) || eligibleLeaderReplicas.contains(node);
  }

  public boolean isLedBy(NodeId node) {
    return leader.isPresent() && leader.get().equals(node);
  }

  /** Whether this node is in sync while another one leads. */
  public boolean isInSyncFollower(NodeId node) {
    return leader.isPresent() && !leader.get().equals(node) && inSyncReplicas.contains(node);
  }
}
