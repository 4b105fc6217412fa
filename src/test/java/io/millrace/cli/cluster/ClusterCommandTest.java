package io.millrace.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.ClusterDetails;
import io.millrace.client.ClusterDetails.NodeDetails;
import io.millrace.client.ClusterProblems.ProblemDetails;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ClusterCommandTest {
  private static final ClusterDetails CLUSTER =
      new ClusterDetails(
          "abc",
          2,
          417,
          List.of(1, 2, 3),
          List.of(4),
          3,
          12,
          1,
          5,
          List.of(
              new NodeDetails(1, true, false, "", Map.of(), 0, 12, 12),
              new NodeDetails(2, false, true, "r", Map.of("tcp", "h:1"), 11, 12, 0)));

  @Test
  void shouldSayInFewLinesWhatIsNotWell() {
    // when
    List<String> lines = ClusterCommand.lines(CLUSTER);

    // then
    assertThat(lines)
        .containsExactly(
            "cluster abc, metadata version 417",
            "nodes: 2, not heard of: [1]",
            "controller: node 2, voters [1, 2, 3], learners [4]",
            "topics: 3, partitions: 12, without a leader: 1, under-replicated: 5",
            "node 2 is being drained, replicas left: 12");
  }

  @Test
  void shouldNameStatesAndRoles() {
    // when
    List<String> states = CLUSTER.nodes().stream().map(ClusterCommand::state).toList();
    List<String> roles =
        List.of(1, 2, 4, 5).stream().map(node -> ClusterCommand.role(CLUSTER, node)).toList();

    // then
    assertThat(states).containsExactly("fenced", "draining");
    assertThat(roles).containsExactly("voter", "controller", "learner", "observer");
  }

  private static ClusterDetails cluster(int controller, NodeDetails... nodes) {
    return new ClusterDetails(
        "abc", controller, 1, List.of(1), List.of(), 1, 1, 0, 0, List.of(nodes));
  }

  private static ProblemDetails problem(String id, String level) {
    return new ProblemDetails(
        id, level, 0, id.substring(id.indexOf(':') + 1), id + ".", "", Map.of(), "", "");
  }

  @Test
  void shouldFailACheckForNodesReplicasAndDisks() {
    // when
    ClusterHealth health = new ClusterHealth(CLUSTER, List.of(problem("disk-full:node 2", "warn")));

    // then
    assertThat(health.faults())
        .containsExactly(
            "Node 1 is down.",
            "These nodes are not voters yet: [4].",
            "Partitions without a leader: 1.",
            "Under-replicated partitions: 5.",
            "disk-full:node 2.");
  }

  @Test
  void shouldPassACheckDespiteConsumersNotesAndADrainedNode() {
    // given
    NodeDetails drained = new NodeDetails(2, true, true, "", Map.of(), 0, 0, 0);

    // when
    ClusterHealth health =
        new ClusterHealth(
            cluster(1, drained),
            List.of(
                problem("group-behind:group g", "warn"),
                problem("open-transaction:topic t", "warn"),
                problem("not-examined:node 1", "note")));

    // then
    assertThat(health.faults()).isEmpty();
    assertThat(health.warning()).isEmpty();
  }

  @Test
  void shouldFailACheckForAnExpiredCertificateAndWarnOfOneThatExpiresSoon() {
    // when
    ClusterHealth health =
        new ClusterHealth(
            cluster(1, new NodeDetails(1, false, false, "", Map.of(), 0, 0, 0)),
            List.of(
                problem("certificate-invalid:node 1", "warn"),
                problem("certificate-expiring:node 2", "warn")));

    // then
    assertThat(health.faults()).containsExactly("certificate-invalid:node 1.");
    assertThat(health.expiring()).containsExactly("certificate-expiring:node 2.");
  }

  @Test
  void shouldCallNoNodeAliveWithoutAController() {
    // given
    ClusterDetails cluster = cluster(-1, new NodeDetails(1, false, false, "", Map.of(), 1, 1, 0));

    // when
    ClusterHealth health =
        new ClusterHealth(cluster, List.of(problem("no-controller:node 1", "warn")));

    // then
    assertThat(health.warning())
        .contains("no-controller:node 1. Other information may be stale or missing.");
    assertThat(health.faults()).containsExactly("no-controller:node 1.");
    assertThat(new ClusterHealth(cluster, List.of()).faults())
        .containsExactly("No controller is known.");
    assertThat(ClusterCommand.lines(cluster)).contains("nodes: 1, state unknown");
  }

  @Test
  void shouldWaitForALearnerUnlessItIsTheSecondOfTwoNodes() {
    assertThat(withLearner(false, false).faults()).isEmpty();
    assertThat(withLearner(false, false, true).faults()).isEmpty();
    assertThat(ClusterCommand.lines(withLearner(false, false).cluster()))
        .anyMatch(line -> line.contains("two nodes have one voter"));
    assertThat(withLearner(false, false, false).faults()).hasSize(1);
    assertThat(withLearner(true, false, false).faults()).hasSize(1);
  }

  /** Nodes from 1 on, of which the first votes and the second learns. */
  private static ClusterHealth withLearner(boolean... draining) {
    List<NodeDetails> nodes =
        IntStream.range(0, draining.length)
            .mapToObj(i -> new NodeDetails(i + 1, false, draining[i], "", Map.of(), 0, 0, 0))
            .toList();
    return new ClusterHealth(
        new ClusterDetails("abc", 1, 1, List.of(1), List.of(2), 0, 0, 0, 0, nodes), List.of());
  }
}
