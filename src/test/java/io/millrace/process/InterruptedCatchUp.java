package io.millrace.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.Seeds;
import io.millrace.testing.TestNodes;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * A returning node that loses its power during its catch-up, and again as soon as it is in sync.
 * Its disk must then have all that it had missed.
 */
final class InterruptedCatchUp {
  private static final int PARTITIONS = 3;
  private static final int REQUESTS = 100;
  private static final int RECORDS = 16;
  private static final int RANDOM_BYTES = 24_000;
  private static final long POLL_NANOS = 2_000_000;

  /** One topic's timed fsyncs are deferred. The other has none, so only the join syncs it. */
  private static final Map<String, JsonObject> TOPICS =
      Map.of(
          "missed",
          JsonObject.of("flush.mode", "async"),
          "missed-untimed",
          JsonObject.of("flush.ms", "600000"));

  private final TestNodes plan;
  private final PoweredNodes nodes;
  private final Http http;
  private final int late;

  InterruptedCatchUp(TestNodes plan, PoweredNodes nodes) {
    this.plan = plan;
    this.nodes = nodes;
    this.http = plan.http(1);
    this.late = plan.ids().size();
  }

  void run(long seed) throws Exception {
    // given
    for (String topic : TOPICS.keySet()) {
      http.post(
          "/v1/topics/" + topic,
          JsonObject.of(
              "partitions", PARTITIONS, "replicationFactor", late, "settings", TOPICS.get(topic)));
    }
    Await.until(
        "the late node has the topics", () -> segments(late).size() == TOPICS.size() * PARTITIONS);
    List<Path> copies = Await.until(() -> segments(late));
    nodes.kill(List.of(late));
    Await.until("the late node is out of sync", () -> hasInSync(late - 1));
    write(Seeds.random(seed));
    long missedBytes = sizeBytes(Await.until(() -> segments(1)));

    // when
    nodes.launch(late);
    awaitClosely("a part is copied", () -> sizeBytes(copies) > missedBytes / 5);
    nodes.kill(List.of(late));
    long copiedBytes = sizeBytes(copies);
    nodes.cutPower(List.of(late));
    System.out.printf(
        "power cut in a catch-up: missed=%s copied=%s left=%s%n",
        missedBytes, copiedBytes, sizeBytes(copies));
    assertThat(copiedBytes).as("bytes copied before the cut").isLessThan(missedBytes);
    Await.until("the late node is out of sync", () -> hasInSync(late - 1));
    nodes.launch(late);
    awaitClosely("the late node is in sync", () -> hasInSync(late));
    nodes.cutPower(List.of(late));

    // then
    for (Path copy : copies) {
      Path original = plan.data(1).resolve(plan.data(late).relativize(copy));
      assertThat(Files.mismatch(copy, original)).as("first wrong byte of %s", copy).isEqualTo(-1);
    }
  }

  private void write(Random random) {
    byte[] value = new byte[RANDOM_BYTES];
    for (int request = 0; request < REQUESTS; request++) {
      JsonArray records = new JsonArray();
      for (int i = 0; i < RECORDS; i++) {
        random.nextBytes(value);
        records.add(
            JsonObject.of(
                "key", "k" + random.nextInt(), "value", Base64.getEncoder().encodeToString(value)));
      }
      TOPICS
          .keySet()
          .forEach(
              topic -> Await.until(() -> http.post("/v1/topics/" + topic + "/records", records)));
    }
  }

  /** Waits with short pauses, since the moment matters. */
  private static void awaitClosely(String expected, Callable<Boolean> condition) throws Exception {
    long deadlineNanos = System.nanoTime() + 3 * Await.LIMIT.toNanos();
    while (!condition.call()) {
      assertThat(deadlineNanos - System.nanoTime()).as("time left until " + expected).isPositive();
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private boolean hasInSync(int replicas) throws IOException {
    for (String topic : TOPICS.keySet()) {
      for (JsonObject partition : Http.objects(http.get("/v1/topics/" + topic), "partitions")) {
        if (partition.getJsonArray("inSyncReplicas").size() != replicas) {
          return false;
        }
      }
    }
    return true;
  }

  private List<Path> segments(int node) throws IOException {
    try (Stream<Path> files = Files.walk(plan.data(node))) {
      return files.filter(file -> file.toString().matches(".*/missed[^/]*/[0-9]+\\.log")).toList();
    }
  }

  private static long sizeBytes(List<Path> segments) {
    return segments.stream().map(Path::toFile).mapToLong(File::length).sum();
  }
}
