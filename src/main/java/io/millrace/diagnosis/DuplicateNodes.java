package io.millrace.diagnosis;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.NodeId;
import io.millrace.model.image.ClusterImage;
import java.util.List;
import java.util.function.Supplier;

/** The rule by which a node reports the other processes that have started with its id. */
public record DuplicateNodes(NodeId self, Supplier<List<Duplicate>> duplicates)
    implements ProblemSource {
  /**
   * One of those processes.
   *
   * @param isClone whether it has a copy of this node's data directory
   */
  public record Duplicate(String address, boolean isClone) {}

  @Override
  public List<Problem> problems(ClusterImage image) {
    List<Duplicate> others = duplicates.get();
    if (others.isEmpty()) {
      return List.of();
    }
    return List.of(
        new Problem(
            Kind.DUPLICATE_NODE,
            List.of("node " + self),
            Problem.SINCE_SEEN,
            "The node at %s cannot join, because it has the same node.id as node %s."
                .formatted(others.get(0).address(), self),
            others.get(0).isClone()
                ? "Its data directory is a copy of that of node %s.".formatted(self)
                : "It was started with the settings of node %s.".formatted(self),
            others.stream().map(each -> new Evidence("duplicate at", each.address())).toList(),
            "Stop it. Start it again with an empty data directory, and with another node.id or none.",
            "millrace cluster nodes",
            List.of()));
  }
}
