package io.millrace.diagnosis;

import io.millrace.model.NodeId;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.ReplicationSummary;

/** The conditions under which a node lets an orchestrator stop another one. */
public final class Readiness {
  private Readiness() {}

  /** Whether the node has its replicas, and its vote if it is to have one. */
  public static boolean hasCaughtUp(ClusterImage image, NodeId node) {
    return ReplicationSummary.isInSync(image, node)
        && !(image.learners().contains(node) && ClusterNotes.areVotersChanging(image));
  }

  /**
   * Whether the node is out of sync while another one is in sync. This never holds for all nodes,
   * so clients always find a ready one.
   */
  public static boolean hasFallenBehind(ClusterImage image, NodeId node) {
    return !ReplicationSummary.isInSync(image, node)
        && image.brokers().stream()
            .anyMatch(other -> !other.fenced() && hasCaughtUp(image, other.id()));
  }
}
