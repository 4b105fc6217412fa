package io.millrace.partition;

import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.image.PartitionImage;
import io.millrace.replication.BrokerEpochs;
import io.millrace.replication.IsrProposal;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A replica's request to leave the in-sync replicas, sent when its log is damaged, failed or cannot
 * be opened. It proposes the other in-sync replicas. If it leads, one of them becomes leader; if it
 * alone is in sync, one of the eligible leader replicas.
 */
public final class Resignation {
  private Resignation() {}

  /**
   * The proposal to send; empty if this node is not in sync in that image, or no other replica can
   * lead.
   *
   * @param brokerEpochs broker registrations of an image that is not older
   */
  public static Optional<IsrProposal> of(
      PartitionId id, PartitionImage image, NodeId self, BrokerEpochs brokerEpochs) {
    if (image.isInSyncFollower(self)) {
      // It still has what it has confirmed, like a follower that lags.
      Map<NodeId, Long> rest = active(image.inSyncReplicas(), self, brokerEpochs);
      return Optional.of(
          new IsrProposal(id, image.leaderEpoch(), image.partitionEpoch(), rest, Set.of()));
    } else if (!image.isLedBy(self)) {
      return Optional.empty();
    }
    Map<NodeId, Long> inSync = active(image.inSyncReplicas(), self, brokerEpochs);
    Map<NodeId, Long> others =
        inSync.isEmpty() ? active(image.eligibleLeaderReplicas(), self, brokerEpochs) : inSync;
    return others.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new IsrProposal(id, image.leaderEpoch(), image.partitionEpoch(), others, Set.of(self)));
  }

  private static Map<NodeId, Long> active(
      Collection<NodeId> replicas, NodeId self, BrokerEpochs brokerEpochs) {
    Map<NodeId, Long> active = new HashMap<>();
    for (NodeId replica : replicas) {
      if (!replica.equals(self)) {
        brokerEpochs.activeEpoch(replica).ifPresent(epoch -> active.put(replica, epoch));
      }
    }
    return active;
  }
}
