package io.millrace.endpoint.websocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Listener;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.ScrapedMetrics;
import io.millrace.testing.TestNodes;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A reader by URL on a node that follows the partition. */
final class ReplicaStreamsIT {
  @Test
  void shouldServeBacklogAndLiveRecordsFromTheFollower(@TempDir Path folder) throws Exception {
    try (TestNodes nodes = TestNodes.start(folder, 2, Map.of())) {
      // given
      Http http = nodes.http(1);
      Await.until(() -> http.tree("POST", "/v1/topics/t", "{'replicationFactor':2}"));
      int follower = 3 - http.partition("t").get("leader").asInt();
      Await.until(() -> nodes.http(follower).partition("t"));
      URI topic = nodes.http(follower).request("/v1/topics/t").build().uri();
      int port = nodes.port(follower, Listener.HTTP);

      // when // then
      try (SocketClient live = SocketClient.open(topic)) {
        live.next("caughtUp");
        awaitServedBy(
            port,
            () -> {
              http.tree("POST", "/v1/topics/t/records", "{'value':'boarding'}");
              return live.next("records");
            });
      }
      awaitServedBy(
          port,
          () -> {
            try (SocketClient late = SocketClient.open(URI.create(topic + "?from=earliest"))) {
              return late.next("records");
            }
          });
    }
  }

  /** Repeats a read until this node has served it. The leader does until the replica is in sync. */
  private static void awaitServedBy(int port, Callable<JsonObject> read) {
    Await.until(
        () -> {
          double before = served(port);
          assertThat(read.call().encode()).contains("boarding");
          Await.require(served(port) > before, "the leader has served the read");
          return true;
        });
  }

  private static double served(int port) throws Exception {
    return ScrapedMetrics.values(port)
        .getOrDefault("millrace_topic_messages_out_total{topic=\"t\"}", 0.0);
  }
}
