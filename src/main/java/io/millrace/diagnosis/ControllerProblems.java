package io.millrace.diagnosis;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.NodeId;
import io.millrace.model.control.DecisionFailure;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The rules that find decisions which the controller cannot commit, or has left unfinished.
 *
 * @param failures those of this node; empty unless it is the controller
 */
public record ControllerProblems(NodeId self, Supplier<List<DecisionFailure>> failures)
    implements ProblemSource {
  @Override
  public List<Problem> problems(ClusterImage image) {
    List<Problem> problems = new ArrayList<>();
    List<DecisionFailure> failed = failures.get();
    if (!failed.isEmpty()) {
      problems.add(failed(failed));
    }
    image.brokers().stream()
        .filter(BrokerImage::fenced)
        .forEach(broker -> unfinished(image, broker.id()).ifPresent(problems::add));
    return problems;
  }

  private Problem failed(List<DecisionFailure> failed) {
    return new Problem(
        Kind.DECISION_FAILED,
        List.of("node " + self),
        Problem.SINCE_SEEN,
        "The controller, node %s, cannot %s.".formatted(self, failed.get(0).action()),
        "Its last attempt failed: %s.".formatted(failed.get(0).cause()),
        failed.stream().map(each -> new Evidence(each.action(), each.cause())).toList(),
        "Check the log and the disk of that node. If the failure persists, restart it, so that"
            + " another voter takes over.",
        "millrace cluster status",
        List.of(Resource.CLUSTER));
  }

  private static Optional<Problem> unfinished(ClusterImage image, NodeId node) {
    Set<String> subjects = new LinkedHashSet<>(List.of("node " + node));
    int led = 0;
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        if (partition.isLedBy(node)) {
          led++;
          subjects.add("topic " + topic.name());
          subjects.add("partition " + topic.name() + " " + partition.partition());
        }
      }
    }
    if (led == 0) {
      return Optional.empty();
    }
    return Optional.of(
        new Problem(
            Kind.FAILOVER_UNFINISHED,
            List.copyOf(subjects),
            Problem.SINCE_SEEN,
            "Node %s is down, and is still the leader of %s."
                .formatted(node, Quantities.count(led, "partition")),
            "The controller has not finished the failover, so those partitions are unavailable.",
            List.of(
                new Evidence(
                    "controller", image.controller().map(NodeId::toString).orElse("none"))),
            "No action is needed if this resolves within seconds. A controller of an older"
                + " release does not finish a failover: start the stopped node, or upgrade the"
                + " controller.",
            "millrace cluster nodes",
            List.of(Resource.CLUSTER)));
  }
}
