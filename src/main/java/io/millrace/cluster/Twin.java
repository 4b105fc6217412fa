package io.millrace.cluster;

import io.millrace.model.NodeId;
import java.util.Optional;

/**
 * Another discovered member that claims to be this node. The bus reaches only one of the two.
 *
 * @param bus its address on the bus
 * @param nodeId the id that both claim; empty if they have none yet
 * @param isClone whether it has a copy of this node's data directory
 * @param isLater whether it was discovered after this node. An earlier one may be this node's own
 *     former process, which discovery has not dropped yet.
 */
public record Twin(HostPort bus, Optional<NodeId> nodeId, boolean isClone, boolean isLater) {
  /**
   * The twin that a member is, if it is one.
   *
   * @param self with the ids that this node has now
   */
  static Optional<Twin> of(MemberAttributes self, MemberAttributes other, boolean isLater) {
    boolean isClone = other.directoryId().equals(self.directoryId());
    boolean hasSameId = self.nodeId().isPresent() && other.nodeId().equals(self.nodeId());
    boolean isOfOtherCluster =
        self.clusterId().isPresent()
            && other.clusterId().isPresent()
            && !other.clusterId().equals(self.clusterId());
    return (isClone || hasSameId) && !isOfOtherCluster && !other.bus().equals(self.bus())
        ? Optional.of(new Twin(other.bus(), self.nodeId(), isClone, isLater))
        : Optional.empty();
  }

  /** The cause and its remedy, for the log of a node that cannot join. */
  public String advice() {
    String id = nodeId.map(own -> "node.id " + own).orElse("identity");
    return isClone
        ? ("the node at %s has the same %s, and one data directory is a copy of the other. Unless"
                + " that node has just stopped, start this one with an empty data directory and its own node.id")
            .formatted(bus, id)
        : "the node at %s has the same %s. Unless that node has just stopped, give this one another node.id"
            .formatted(bus, id);
  }
}
