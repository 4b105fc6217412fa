package io.millrace.endpoint.websocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.BlockingConsumer;
import io.millrace.client.Subscription;
import io.millrace.endpoint.Listener;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.TestNodes;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Newcomers at a node whose memory for sockets is used up, beside one that has room. */
final class FullNodeIT {
  @Test
  void shouldRefuseNewcomersRetriablyAndServeEverybodyElse(@TempDir Path folder) throws Exception {
    try (TestNodes nodes =
        new TestNodes(
            folder, 2, node -> Map.of("socket.memory.bytes", node == 1 ? "400000" : "0"))) {
      // given
      nodes.start(nodes.ids());
      Http full = nodes.http(1);
      Await.until(() -> full.tree("POST", "/v1/topics/t", "{}"));
      List<SocketClient> pages = new ArrayList<>();
      JsonObject first;

      // when
      do {
        pages.add(SocketClient.open(full.request("/v1/topics/t").build().uri()));
        first = pages.get(pages.size() - 1).next();
      } while (first.getString("type").equals("subscribed") && pages.size() < 100);

      // then
      assertThat(first.encode()).contains("THROTTLED", "\"retriable\":true", "socket.memory.bytes");
      assertThat(pages.get(pages.size() - 1).closeCode()).isEqualTo(4008);
      HttpResponse<String> accepting = full.send("GET", "/health/accepting");
      assertThat(accepting.statusCode()).isEqualTo(503);
      assertThat(accepting.headers().firstValue("Retry-After")).hasValue("5");
      assertThat(accepting.body()).contains("full");
      assertThat(full.send("GET", "/health/serving").statusCode()).isEqualTo(200);
      full.tree("POST", "/v1/topics/t/records", "{'value':'boarding'}");
      assertThat(pages.get(0).next("records").encode()).contains("boarding");
      Await.until(
          "why names the heap", () -> full.why("node 1").encode().contains("raise the heap"));
      requireConsumersServed(nodes);
      // On a connection of its own, like the refused page, since that counts too.
      HttpResponse<String> events =
          HttpClient.newBuilder()
              .version(HttpClient.Version.HTTP_1_1)
              .build()
              .sendAsync(
                  full.request("/v1/topics/t").header("Accept", "text/event-stream").build(),
                  HttpResponse.BodyHandlers.ofString())
              .get(Await.LIMIT.toSeconds(), TimeUnit.SECONDS);
      assertThat(events.statusCode()).isEqualTo(200);
      assertThat(events.body()).containsSubsequence("retry: 1000", "retry: 5000", "THROTTLED");
      pages.forEach(SocketClient::close);
      Await.until(() -> full.get("/health/accepting"));
    }
  }

  /** They know only the address of the full node, which has room for the subscriptions of a few. */
  private static void requireConsumersServed(TestNodes nodes) throws InterruptedException {
    List<BlockingConsumer> consumers = new ArrayList<>();
    try {
      for (int i = 0; i < 5; i++) {
        BlockingConsumer consumer =
            BlockingConsumer.open(
                Map.of(
                    "bootstrap.servers",
                    nodes.address(1, Listener.TCP),
                    "auto.offset.reset",
                    "earliest"));
        consumers.add(consumer);
        consumer.subscribe(Subscription.topics("t"));
        assertThat(consumer.poll(Await.LIMIT)).hasSize(1);
      }
    } finally {
      consumers.forEach(BlockingConsumer::close);
    }
  }
}
