package io.millrace.diagnosis;

import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.NodeId;
import io.millrace.model.image.ClusterImage;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The rule that reports restricted tickets of a node that also serves clients without one.
 *
 * @param wereIssued whether the node has issued such a ticket since its start
 */
public record EvadableTickets(NodeId node, BooleanSupplier wereIssued) implements ProblemSource {
  @Override
  public List<Problem> problems(ClusterImage image) {
    if (!wereIssued.getAsBoolean()) {
      return List.of();
    }
    return List.of(
        new Problem(
            Kind.TICKETS_EVADABLE,
            List.of("node " + node),
            Problem.SINCE_SEEN,
            "Node %s issues restricted tickets, but a client that omits its ticket gets full access."
                .formatted(node),
            "Its security.mode is not enforce.",
            List.of(),
            "Set security.mode=enforce before other people use the pages.",
            "",
            List.of(Resource.CLUSTER)));
  }
}
