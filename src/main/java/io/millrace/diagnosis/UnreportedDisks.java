package io.millrace.diagnosis;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.NodeId;
import io.millrace.model.image.ClusterImage;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The rule that finds running nodes which balancing skips, since they do not report their disks.
 *
 * @param overdue those nodes; out of date unless this node is the controller
 */
public record UnreportedDisks(NodeId self, Supplier<List<NodeId>> overdue)
    implements ProblemSource {
  @Override
  public List<Problem> problems(ClusterImage image) {
    return image.controller().equals(Optional.of(self))
        ? overdue.get().stream().map(this::skipped).toList()
        : List.of();
  }

  private Problem skipped(NodeId node) {
    return new Problem(
        Kind.DISK_UNREPORTED,
        List.of("node " + node),
        Problem.SINCE_SEEN,
        "Balancing skips node %s.".formatted(node),
        "It sends heartbeats, but has not reported its disk usage to the controller.",
        List.of(new Evidence("controller", self.toString())),
        "Check the log and the disk of that node. It is included when its report arrives.",
        "millrace cluster nodes",
        List.of(Resource.CLUSTER));
  }
}
