package io.millrace.diagnosis;

import io.millrace.model.NodeId;
import io.millrace.model.TopicName;
import io.millrace.model.control.SingleLogElection;
import io.millrace.model.image.ClusterImage;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The rule that reports leaders which were elected after a power loss without a second log.
 *
 * @param elections those that this node has held as the controller
 */
public record SingleLogProblems(Supplier<List<SingleLogElection>> elections)
    implements ProblemSource {
  private static final int SHOWN = 5;

  @Override
  public List<Problem> problems(ClusterImage image) {
    return elections.get().stream()
        .filter(each -> each.isUnconfirmedIn(image))
        .collect(Collectors.groupingBy(SingleLogElection::leader))
        .values()
        .stream()
        .map(ofNode -> problem(image, ofNode))
        .toList();
  }

  private static Problem problem(ClusterImage image, List<SingleLogElection> ofNode) {
    NodeId leader = ofNode.get(0).leader();
    Set<String> subjects = new LinkedHashSet<>(List.of("node " + leader));
    List<Problem.Evidence> evidence = new ArrayList<>();
    for (SingleLogElection each : ofNode) {
      TopicName topic = image.topic(each.partition().topicId()).orElseThrow().name();
      subjects.add("topic " + topic);
      if (evidence.size() < SHOWN) {
        evidence.add(
            new Problem.Evidence(
                topic + "-" + each.partition().partition(),
                "not compared with nodes " + each.absent()));
      }
    }
    return new Problem(
        Problem.Kind.SINGLE_LOG_ELECTION,
        List.copyOf(subjects),
        Problem.SINCE_SEEN,
        "Node %s was elected for %s from its own log alone."
            .formatted(leader, Quantities.count(ofNode.size(), "partition")),
        "After a power loss, no second in-sync replica returned within replica.lag.time.max.ms.",
        evidence,
        "Start the other nodes. Records are missing only if this node's disk was restored from a"
            + " snapshot or has dropped synced data. The other nodes then keep them in stray/.",
        "millrace cluster nodes",
        List.of(Resource.CLUSTER));
  }
}
