package io.millrace.diagnosis;

import static io.millrace.diagnosis.Quantities.duration;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.Lease;
import io.millrace.model.NodeId;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The rule by which a node without a lease tells the others that it does not serve the partitions
 * that it leads. Their metadata shows nothing wrong as long as its heartbeats arrive.
 */
public record UnleasedLeader(NodeId self, Lease lease) implements ProblemSource {
  @Override
  public List<Problem> problems(ClusterImage image) {
    long lapsedMs = lease.lapsedMs();
    if (lapsedMs == 0) {
      return List.of();
    }
    Set<String> subjects = new LinkedHashSet<>(List.of("node " + self));
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        if (partition.isLedBy(self)) {
          subjects.add("topic " + topic.name());
          subjects.add("partition " + topic.name() + " " + partition.partition());
        }
      }
    }
    return subjects.size() == 1 ? List.of() : List.of(problem(List.copyOf(subjects), lapsedMs));
  }

  private Problem problem(List<String> subjects, long lapsedMs) {
    return new Problem(
        Kind.NO_LEASE,
        subjects,
        Problem.SINCE_SEEN,
        "Node %s has no lease, and does not serve the partitions that it leads.".formatted(self),
        "The controller is not responding to it, or it cannot apply metadata, for example"
            + " because its disk has stalled.",
        List.of(new Evidence("without a lease for", duration(lapsedMs))),
        "Check its log and its disk. If the problem persists, stop the node. Partitions with"
            + " another in-sync replica then fail over.",
        "millrace cluster nodes",
        List.of());
  }
}
