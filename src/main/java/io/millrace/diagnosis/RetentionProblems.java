package io.millrace.diagnosis;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.NodeId;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.ClusterRetention;
import io.millrace.model.image.NodeRetention;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The rule that finds nodes that would delete earlier than before or than the others. */
public final class RetentionProblems implements ProblemSource {
  @Override
  public List<Problem> problems(ClusterImage image) {
    ClusterRetention retention = new ClusterRetention(image);
    List<Problem> problems = new ArrayList<>();
    retention.clocksAhead().forEach(node -> problems.add(clockAhead(node)));
    Map<String, String> longest = new TreeMap<>(retention.longest());
    // Where the cluster has a value, those that nodes were started with do not count.
    longest.keySet().removeAll(image.storedSettings().ofCluster().keySet());
    retention
        .declared()
        .forEach(
            (node, declared) -> {
              if (!declared.unconfirmed().isEmpty()) {
                problems.add(unconfirmed(node, declared));
              }
              List<Evidence> shorter = new ArrayList<>();
              Map<String, String> started = declared.started();
              longest.forEach(
                  (name, text) -> {
                    String own = started.getOrDefault(name, text);
                    if (!own.equals(text)) {
                      shorter.add(new Evidence(name, "%s here, %s applies".formatted(own, text)));
                    }
                  });
              if (!shorter.isEmpty()) {
                problems.add(keepsLess(node, shorter));
              }
            });
    return problems;
  }

  private static Problem clockAhead(NodeId node) {
    return new Problem(
        Kind.CLOCK_AHEAD,
        List.of("node " + node),
        Problem.SINCE_SEEN,
        "The clock of node %s is more than an hour ahead of the cluster's, or no other node has confirmed it since its start."
            .formatted(node),
        "To keep data from expiring early, the node suspends time-based retention, compaction,"
            + " and the expiration of offsets and transactional ids.",
        List.of(),
        "Compare the clocks of all nodes, and correct the wrong one. If all other nodes are"
            + " down, start or forget them.",
        "millrace cluster nodes",
        List.of(Resource.CLUSTER));
  }

  private static Problem unconfirmed(NodeId node, NodeRetention declared) {
    Map<String, String> started = declared.unconfirmed();
    List<Evidence> evidence = new ArrayList<>();
    started.forEach(
        (name, text) ->
            evidence.add(
                new Evidence(
                    name, "%s now, %s before".formatted(text, declared.settings().get(name)))));
    return new Problem(
        Kind.RETENTION_UNCONFIRMED,
        List.of("node " + node),
        Problem.SINCE_SEEN,
        "Node %s was started with a default that retains less than before: %s."
            .formatted(node, String.join(", ", started.keySet())),
        "It may have started without its configuration file. Nothing that the earlier value retains"
            + " is deleted until you confirm the change.",
        evidence,
        "If it is a mistake, restart the node with its configuration. Otherwise confirm it with this"
            + " command, which deletes records; --dry-run shows how many.",
        "millrace config unset " + String.join(" ", started.keySet()),
        List.of(Resource.CLUSTER));
  }

  private static Problem keepsLess(NodeId node, List<Evidence> shorter) {
    return new Problem(
        Kind.RETENTION_DIFFERS,
        List.of("node " + node),
        Problem.SINCE_SEEN,
        "Node %s is configured to retain less than another node: %s."
            .formatted(
                node, shorter.stream().map(Evidence::name).collect(Collectors.joining(", "))),
        "It may have started without its configuration file. All nodes apply the value that"
            + " retains the most, even if it comes from a stopped node.",
        shorter,
        "Start all nodes with the same values. Remove a node that will not return with 'millrace cluster forget N'.",
        "millrace cluster nodes",
        List.of(Resource.CLUSTER));
  }
}
