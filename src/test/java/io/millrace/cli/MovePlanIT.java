package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Listener;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.TestNodes;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The plans of moves, from the nodes' reports to the command line. Both nodes share a volume. */
final class MovePlanIT {
  @Test
  void shouldPreviewADrainAndShowItsProgress(@TempDir Path folder) throws IOException {
    try (TestNodes nodes =
        TestNodes.start(folder, 2, Map.of("replication.throttle.bytes.per.sec", "1024"))) {
      // given
      String address = nodes.address(2, Listener.TCP);
      nodes.http(2).post("/v1/topics/t", "{\"partitions\":2,\"replicationFactor\":1}");
      for (int i = 0; i < 20; i++) {
        nodes
            .http(2)
            .post(
                "/v1/topics/t/records",
                JsonArray.of(JsonObject.of("partition", i % 2, "value", "x".repeat(500_000))));
      }
      requireTrafficShown(nodes, address);
      int staying = nodes.http(2).get("/v1/cluster").getInteger("controller");
      String leaving = String.valueOf(3 - staying);
      Await.until(
          () -> {
            JsonObject plan = nodes.http(2).get("/v1/cluster/plan?action=drain&node=" + leaving);
            Await.require(Http.number(plan, "bytesToCopy") > 5_000_000, plan.encode());
            return plan;
          });
      assertThat(cluster(address, "drain", leaving, "--dry-run"))
          .contains(
              "partitions that would move: 1, bytes to copy: 5,00", "nodes [1, 2] share a volume");
      assertThat(cluster(address, "rebalance", "--dry-run"))
          .startsWith("partitions that would move: 0")
          .containsPattern("TRAFFIC AFTER\n.* [\\d,]+ +[\\d,]+\n");
      assertThat(cluster(address, "moves").strip()).isEqualTo("no partition moves");

      // when
      cluster(address, "drain", leaving);

      // then
      JsonObject plan =
          Await.until(
              () -> {
                JsonObject moves = new JsonObject(cluster(address, "moves", "--output", "json"));
                Await.require(moves.containsKey("plan"), moves.encode());
                return moves.getJsonObject("plan");
              });
      assertThat(plan.getLong("secondsLeft")).isGreaterThan(1_000);
      assertThat(Http.objects(plan, "nodes").get(staying - 1).getLong("throttleBytesPerSecond"))
          .isEqualTo(1_024);
      assertThat(nodes.http(2).send("GET", "/v1/cluster/plan?action=drain").statusCode())
          .isEqualTo(400);
    }
  }

  /** Partition 0 of another topic is written, and partition 1 is quiet. */
  private static void requireTrafficShown(TestNodes nodes, String address) throws IOException {
    nodes.http(2).post("/v1/topics/busy", "{\"partitions\":2,\"replicationFactor\":1}");
    Await.until(
        () -> {
          nodes
              .http(2)
              .post(
                  "/v1/topics/busy/records",
                  JsonArray.of(JsonObject.of("partition", 0, "value", "x".repeat(1_000))));
          List<JsonObject> partitions =
              Http.objects(nodes.http(1).get("/v1/topics/busy"), "partitions");
          String table = run(address, "topic describe busy");
          String ofNodes = cluster(address, "nodes");
          Await.require(partitions.get(0).getDouble("bytesInPerSecond") > 0, partitions.toString());
          Await.require(
              table.matches("(?s).*BYTES OUT/S\n[^\n]* [1-9]\\d* +0\n[^\n]* 0 +0\n"), table);
          Await.require(ofNodes.matches("(?s).*} +[1-9]\\d* +\\d+\n.*"), ofNodes);
          assertThat(partitions.get(1).getDouble("bytesInPerSecond")).isZero();
          return table;
        });
    run(address, "topic delete busy --yes");
  }

  private static String cluster(String address, String... words) {
    return run(address, "cluster " + String.join(" ", words));
  }

  private static String run(String address, String command) {
    String[] all = (command + " -b " + address).split(" ", -1);
    return new String(TerminalRun.result(all).succeeded(), StandardCharsets.UTF_8);
  }
}
