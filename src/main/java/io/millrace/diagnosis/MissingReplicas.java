package io.millrace.diagnosis;

import static io.millrace.diagnosis.Quantities.count;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.List;

/** The rule that finds topics with fewer replicas than their replication factor. */
public final class MissingReplicas implements ProblemSource {
  @Override
  public List<Problem> problems(ClusterImage image) {
    long nodes = image.brokers().stream().filter(broker -> !broker.draining()).count();
    List<Problem> problems = new ArrayList<>();
    for (TopicImage topic : image.topics()) {
      List<PartitionImage> lacking =
          topic.partitions().stream().filter(each -> topic.missingReplicas(each) > 0).toList();
      if (!lacking.isEmpty()) {
        problems.add(problem(topic, lacking, nodes));
      }
    }
    return problems;
  }

  private static Problem problem(TopicImage topic, List<PartitionImage> lacking, long nodes) {
    int factor = topic.replicationFactor();
    int fewest = factor - lacking.stream().mapToInt(topic::missingReplicas).max().orElseThrow();
    List<String> subjects = new ArrayList<>(List.of("topic " + topic.name()));
    lacking.forEach(each -> subjects.add("partition " + topic.name() + " " + each.partition()));
    boolean hasTooFewNodes = nodes < factor;
    return new Problem(
        Kind.MISSING_REPLICAS,
        subjects,
        Problem.SINCE_SEEN,
        "Topic %s has partitions with %s of its %s replicas."
            .formatted(topic.name(), fewest, factor),
        hasTooFewNodes
            ? "Excluding drained nodes, the cluster has only %s.".formatted(count(nodes, "node"))
            : "The replicas are still being added, or the nodes that could host them are down.",
        List.of(
            new Evidence("replication factor", String.valueOf(factor)),
            new Evidence("partitions with fewer", String.valueOf(lacking.size()))),
        hasTooFewNodes
            ? "Add a node, or cancel a drain with 'millrace cluster drain N --cancel'. The"
                + " missing replicas are then added automatically."
                + (" To accept fewer replicas, run 'millrace topic alter %s"
                        + " --replication-factor %s', and raise the factor again when the cluster grows.")
                    .formatted(topic.name(), fewest)
            : "Start the nodes that are down. The missing replicas are then added automatically.",
        "millrace cluster nodes",
        List.of(Resource.topic(topic.name().value())));
  }
}
