package io.millrace.model.control;

import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.image.ClusterImage;
import java.util.List;

/**
 * An election after a power loss that rests on one replica's mark as synced.
 *
 * @param formerEpoch the leader epoch before the election
 * @param absent the other replicas that could have led
 */
public record SingleLogElection(
    PartitionId partition, int formerEpoch, NodeId leader, List<NodeId> absent) {
  public SingleLogElection {
    absent = List.copyOf(absent);
  }

  /**
   * Whether the election is committed, and its log still awaits a comparison with an absent one.
   */
  public boolean isUnconfirmedIn(ClusterImage image) {
    return image
        .partition(partition)
        .filter(
            now ->
                now.leaderEpoch() > formerEpoch
                    && absent.stream().anyMatch(now.replicas()::contains)
                    && absent.stream().noneMatch(now.inSyncReplicas()::contains))
        .isPresent();
  }

  /** Whether there is nothing to report in this image or a later one. */
  public boolean isOverIn(ClusterImage image) {
    return !isUnconfirmedIn(image)
        && image.partition(partition).filter(now -> now.leaderEpoch() <= formerEpoch).isEmpty();
  }
}
