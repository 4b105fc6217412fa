package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.record.KeyHash;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.TestNodes;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Message ids in a cluster, for topics whose settings nobody has touched. */
@Timeout(120)
final class AutomaticIdWindowIT {
  private static final int KEYS = 8;

  private static TestNodes nodes;

  @BeforeAll
  static void start(@TempDir Path folder) {
    nodes = TestNodes.start(folder, 3, Map.of("event.loops", "1"));
  }

  @AfterAll
  static void stop() {
    nodes.close();
  }

  private static void create(String topic, int partitions) throws IOException {
    nodes.http(1).post("/v1/topics/" + topic, JsonObject.of("partitions", partitions));
    nodes.ids().forEach(node -> Await.until(() -> nodes.http(node).get("/v1/topics/" + topic)));
  }

  private static JsonObject write(int node, String topic, String id, Object records) {
    HttpResponse<String> reply =
        MessageIdsIT.send(nodes.http(node), topic + "/records", id, records);
    assertThat(reply.statusCode()).as(reply.body()).isEqualTo(200);
    return new JsonObject(reply.body());
  }

  private static List<JsonObject> partitions(String topic) throws IOException {
    return Http.objects(nodes.http(1).get("/v1/topics/" + topic), "partitions");
  }

  @Test
  void shouldStoreOnceTheCopiesOfAFirstWriteThroughAllNodes() throws IOException {
    // given
    create("payments", 3);

    // when
    List<JsonObject> replies =
        TestNodes.sideBySide(
            List.of(1, 2, 3, 1, 2, 3),
            node ->
                write(node, "payments", "payment-17", JsonObject.of("key", "ann", "value", "12")));

    // then
    assertThat(replies).allMatch(reply -> reply.getBoolean("idempotencyChecked"));
    assertThat(replies).filteredOn(reply -> !reply.getBoolean("duplicate")).hasSize(1);
    assertThat(
            partitions("payments").stream().mapToLong(each -> Http.number(each, "endOffset")).sum())
        .isEqualTo(1);
  }

  @Test
  void shouldBlockASplitOnlyOnceTheWindowIsSet() throws IOException {
    // given
    create("chosen", 1);
    write(1, "chosen", "a", JsonObject.of("value", "v"));
    JsonObject split = JsonObject.of("fromPartitions", 1, "dryRun", true);
    assertThat(nodes.http(1).post("/v1/topics/chosen/split", split).encode())
        .contains("message ids");

    // when
    nodes
        .http(1)
        .call(
            "PATCH",
            "/v1/topics/chosen",
            JsonObject.of("settings", Map.of("message.id.window.ms", "5m")));

    // then
    assertThat(nodes.http(1).send("POST", "/v1/topics/chosen/split", split).body())
        .contains("cannot be split");
  }

  @Test
  void shouldKeepEachKeyInOrderThroughSplits() throws Exception {
    // given
    create("orders", 1);
    AtomicBoolean stops = new AtomicBoolean();
    AtomicInteger requests = new AtomicInteger();
    CompletableFuture<List<Integer>> writing =
        CompletableFuture.supplyAsync(
            () -> TestNodes.sideBySide(nodes.ids(), node -> writeUntil(stops, node, requests)));

    // when
    for (int parents = 1; parents <= 4; parents *= 2) {
      int wanted = requests.get() + 9;
      Await.until("further writes", () -> requests.get() >= wanted || writing.isDone());
      nodes
          .http(1)
          .post("/v1/topics/orders/split", JsonObject.of("fromPartitions", parents, "force", true));
    }
    stops.set(true);
    List<Integer> counts = writing.get();

    // then: a parent's records before its boundary precede those of its child
    Map<String, List<Integer>> byKey = new HashMap<>();
    List<JsonObject> described = partitions("orders");
    for (JsonObject partition : described) {
      int number = partition.getInteger("partition");
      for (JsonObject record : read(number)) {
        assertThat(Http.number(record, "offset"))
            .isLessThan(boundary(record.getString("key"), number, described));
        byKey
            .computeIfAbsent(record.getString("key"), key -> new ArrayList<>())
            .add(Integer.valueOf(record.getString("value")));
      }
    }
    assertThat(byKey).hasSize(3 * KEYS);
    byKey.forEach(
        (key, values) ->
            assertThat(values)
                .as(key)
                .isEqualTo(IntStream.range(0, counts.get(key.charAt(0) - '1')).boxed().toList()));
  }

  private static int writeUntil(AtomicBoolean stops, int node, AtomicInteger requests) {
    int count = 0;
    for (; !stops.get(); count++) {
      JsonArray records = new JsonArray();
      for (int key = 0; key < KEYS; key++) {
        records.add(JsonObject.of("key", node + "-" + key, "value", "" + count));
      }
      assertThat(write(node, "orders", node + "-" + count, records).getBoolean("duplicate"))
          .isFalse();
      requests.incrementAndGet();
    }
    return count;
  }

  private static List<JsonObject> read(int partition) throws IOException {
    String path = "/v1/topics/orders/records?offset=earliest&max=10000&partition=" + partition;
    return Http.objects(nodes.http(1).get(path), "records");
  }

  /** The boundary at which a key has left a partition; the largest long if it is still there. */
  private static long boundary(String key, int partition, List<JsonObject> described) {
    for (int count = 2; count <= 8; count *= 2) {
      int target = KeyHash.partitionFor(StandardCharsets.UTF_8.encode(key), count);
      if (partition < count / 2 && target != partition) {
        return Http.number(described.get(target), "boundary");
      }
    }
    return Long.MAX_VALUE;
  }
}
