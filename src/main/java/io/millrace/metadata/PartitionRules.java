package io.millrace.metadata;

import io.millrace.model.NodeId;
import io.millrace.model.image.PartitionImage;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;

/**
 * The invariants of every partition in every image: {@code leader in inSyncReplicas, inSyncReplicas
 * in replicas}; adding and removing replicas are replicas and disjoint; no replica occurs twice; at
 * least one replica stays; epochs are at least 0; no eligible leader replica is in sync. While
 * there are last known in-sync replicas the partition has no leader, and its in-sync and eligible
 * replicas are among them. From one image to the next {@code leaderEpoch' >= leaderEpoch}, larger
 * if the leader changed or was elected uncleanly, and {@code partitionEpoch' > partitionEpoch}.
 */
final class PartitionRules {
  private PartitionRules() {}

  /**
   * Returns these partitions, if they satisfy the invariants and are numbered on from the first.
   *
   * @throws IllegalStateException otherwise
   */
  static List<PartitionImage> checked(List<PartitionImage> partitions, int first) {
    for (int i = 0; i < partitions.size(); i++) {
      PartitionImage partition = partitions.get(i);
      require(partition.partition() == first + i, partition, "is not number " + (first + i));
      require(partition.leaderEpoch() >= 0, partition, "has a negative leader epoch");
      require(partition.partitionEpoch() >= 0, partition, "has a negative partition epoch");
      checkReplicas(partition);
    }
    return partitions;
  }

  /**
   * The partition after a change.
   *
   * @throws IllegalStateException if an epoch decreases or the leadership breaks an invariant
   */
  static PartitionImage changed(PartitionImage before, PartitionImage change) {
    PartitionImage now = change.replicas().isEmpty() ? withReplicas(change, before) : change;
    boolean isNewEpoch =
        !now.leader().equals(before.leader()) || (now.leaderUnclean() && !before.leaderUnclean());
    int leastEpoch = isNewEpoch ? before.leaderEpoch() + 1 : before.leaderEpoch();
    if (now.leaderEpoch() < leastEpoch || now.partitionEpoch() <= before.partitionEpoch()) {
      throw new IllegalStateException("metadata log: " + now + " does not follow " + before);
    }
    checkReplicas(now);
    checkAmong(
        now.lastKnownInSync(),
        now.replacedReplicas(),
        now,
        "has replaced replicas that are not among the last known in sync");
    return now;
  }

  private static PartitionImage withReplicas(PartitionImage change, PartitionImage before) {
    return new PartitionImage(
        change.partition(),
        change.leader(),
        change.leaderEpoch(),
        change.partitionEpoch(),
        before.replicas(),
        change.inSyncReplicas(),
        before.addingReplicas(),
        before.removingReplicas(),
        change.lastKnownInSync(),
        change.leaderUnclean(),
        change.eligibleLeaderReplicas(),
        change.replacedReplicas(),
        change.lossAcceptedEpoch(),
        change.leaderStartOffset(),
        change.nextLeader());
  }

  private static void checkReplicas(PartitionImage partition) {
    List<NodeId> replicas = partition.replicas();
    require(!replicas.isEmpty(), partition, "has no replica");
    require(isSet(replicas), partition, "has a replica twice");
    checkAmong(
        replicas,
        partition.inSyncReplicas(),
        partition,
        "has in-sync replicas that are not replicas");
    checkAmong(
        replicas,
        partition.addingReplicas(),
        partition,
        "has adding replicas that are not replicas");
    checkAmong(
        replicas,
        partition.removingReplicas(),
        partition,
        "has removing replicas that are not replicas");
    checkAmong(
        replicas,
        partition.lastKnownInSync(),
        partition,
        "has last known in-sync replicas that are not replicas");
    checkAmong(
        replicas,
        partition.eligibleLeaderReplicas(),
        partition,
        "has eligible replicas that are not replicas");
    require(
        Collections.disjoint(partition.eligibleLeaderReplicas(), partition.inSyncReplicas()),
        partition,
        "has eligible replicas that are in sync");
    require(
        Collections.disjoint(partition.addingReplicas(), partition.removingReplicas()),
        partition,
        "has replicas that are both adding and removing");
    require(!partition.targetReplicas().isEmpty(), partition, "removes every replica");
    Optional<NodeId> leader = partition.leader();
    require(
        leader.isEmpty() || partition.inSyncReplicas().contains(leader.get()),
        partition,
        "has a leader that is not in sync");
    require(
        partition.lastKnownInSync().isEmpty()
            || (leader.isEmpty()
                && partition.lastKnownInSync().containsAll(partition.inSyncReplicas())
                && partition.lastKnownInSync().containsAll(partition.eligibleLeaderReplicas())),
        partition,
        "has last known in-sync replicas, but also a leader or other in-sync replicas");
  }

  private static void checkAmong(
      List<NodeId> replicas, List<NodeId> some, PartitionImage partition, String otherwise) {
    require(isSet(some) && replicas.containsAll(some), partition, otherwise);
  }

  private static boolean isSet(List<NodeId> nodes) {
    return nodes.size() < 2 || new HashSet<>(nodes).size() == nodes.size();
  }

  private static void require(boolean holds, PartitionImage partition, String otherwise) {
    if (!holds) {
      throw new IllegalStateException("metadata log: " + partition + " " + otherwise);
    }
  }
}
