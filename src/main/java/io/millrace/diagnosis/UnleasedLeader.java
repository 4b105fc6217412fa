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
        "It gets no answers from the controller, or cannot apply the metadata, as when its disk stalls.",
        List.of(new Evidence("without a lease for", duration(lapsedMs))),
        "Look at the end of its log, and at its disk. If it stays so, stop it: others lead the partitions that have another replica in sync.",
        "millrace cluster nodes",
        List.of());
  }
}
