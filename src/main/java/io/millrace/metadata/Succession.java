package io.millrace.metadata;

import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.ReplicationSummary;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The rules for a node that starts with an empty data directory in place of another, as a pod with
 * a new volume does.
 */
final class Succession {
  private Succession() {}

  /**
   * Gives a new directory the id of the node that was registered at its bus address, or else a free
   * one. A drained node has no successor. Of several, that with the most replicas is meant.
   */
  static RuleResult<NodeId> allocateNodeId(
      MetadataState state, String directoryId, BrokerEndpoint bus) {
    ClusterImage image = state.cluster();
    ReplicationSummary shares = ReplicationSummary.of(image);
    BrokerImage former =
        image.brokers().stream()
            .filter(broker -> broker.endpoints().contains(bus))
            .filter(broker -> !broker.draining() || shares.of(broker.id()).replicas() > 0)
            .max(Comparator.comparingInt(broker -> shares.of(broker.id()).replicas()))
            .orElse(null);
    if (former == null
        || image.brokers().stream().anyMatch(broker -> broker.directoryId().equals(directoryId))) {
      return BrokerRules.allocateNodeId(state, directoryId, -1);
    }
    return former.fenced()
        ? new RuleResult.Grant<>(List.of(), next -> former.id())
        : new RuleResult.Deny<>(
            ErrorCode.DUPLICATE_BROKER_REGISTRATION,
            "broker %s has this address and is not fenced yet; retry shortly"
                .formatted(former.id()));
  }

  /**
   * The record that makes a voter with a new directory a learner, so that no image shows it with
   * the vote of its old one.
   */
  static Optional<MetadataRecord> withoutVote(ClusterImage image, NodeId node) {
    List<NodeId> voters = new ArrayList<>(image.voters());
    if (!voters.remove(node) || voters.isEmpty()) {
      return Optional.empty();
    }
    List<NodeId> learners = new ArrayList<>(image.learners());
    learners.add(node);
    return Optional.of(new MetadataRecord.VotersChanged(voters, learners));
  }
}
