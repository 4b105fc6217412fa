package io.millrace.partition;

import io.millrace.model.NodeId;
import io.millrace.model.image.PartitionImage;
import io.millrace.replication.ReplicaFetch;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The replicas that were removed and added again within one leader epoch, which only the controller
 * of an earlier release decides. Such a replica may still fetch with the log that it is about to
 * delete. So its fetches count only once it has fetched with an empty log, or after the lag time,
 * since one that skipped the image of its removal keeps its log.
 *
 * <p>Threading: the partition's owner thread.
 */
final class ReturningReplicas {
  private final Set<NodeId> everAssigned;
  private final Map<NodeId, Long> sinceNanos = new HashMap<>();

  ReturningReplicas(PartitionImage first) {
    this.everAssigned = new HashSet<>(first.replicas());
  }

  /** Applies the next image of the epoch; returns the replicas that return with it, or may. */
  List<NodeId> onImage(PartitionImage before, PartitionImage next, long nowNanos) {
    boolean skipped = next.partitionEpoch() > before.partitionEpoch() + 1;
    List<NodeId> returning =
        next.addingReplicas().stream()
            .filter(node -> everAssigned.contains(node) && !next.mayLead(node))
            .filter(node -> skipped || !before.replicas().contains(node))
            .toList();
    returning.forEach(node -> sinceNanos.put(node, nowNanos));
    everAssigned.addAll(next.replicas());
    return returning;
  }

  /** Notes a fetch; returns whether it proves what the follower has. */
  boolean onFetch(NodeId follower, ReplicaFetch fetch) {
    if (fetch.lastFetchedEpoch() < 0) {
      sinceNanos.remove(follower);
    }
    return !sinceNanos.containsKey(follower);
  }

  /** Trusts the replicas again that returned longer ago than the lag time. */
  void expire(long nowNanos, long lagNanos) {
    sinceNanos.values().removeIf(since -> nowNanos - since > lagNanos);
  }
}
