package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.TerminalRun;
import io.millrace.endpoint.Listener;
import io.millrace.testing.Await;
import io.millrace.testing.LongRun;
import io.millrace.testing.TestNodes;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that is added with the id of a running one. */
final class DuplicateNodeIT {
  @TempDir private Path folder;

  @Test
  @LongRun
  void shouldBeNamedByWhyUntilItStops() {
    try (TestNodes nodes = new TestNodes(folder, 3, node -> Map.of())) {
      // given
      for (int node : List.of(1, 2)) {
        nodes.begin(node, "cluster.seeds", nodes.seed(1));
        nodes.awaitReady(node);
      }
      assertThat(why(nodes)).doesNotContain("node.id");

      // when
      nodes.begin(3, "cluster.seeds", nodes.seed(1), "node.id", "2");

      // then
      String named =
          ":%s cannot join, because it has the same node.id as node 2"
              .formatted(nodes.settings(3).get("cluster.bus.port"));
      Await.until("why names it", () -> why(nodes).contains(named));
      nodes.stop(List.of(3));
      Await.until("why forgets it", () -> !why(nodes).contains("the same node.id"));
    }
  }

  private static String why(TestNodes nodes) {
    return TerminalRun.result("why", "-b", nodes.address(1, Listener.TCP))
        .out()
        .replaceAll("\\s+", " ");
  }
}
