package io.millrace.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.BlockingConsumer;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.endpoint.Listener;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.TestNodes;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * A topic that loses its newest events in a power cut, read by a group, a queue and a service with
 * a history cursor.
 */
final class EventReaders {
  private final Http http;
  private final String servers;
  private final Set<String> ofGroup = new HashSet<>();
  private final Set<String> ofQueue = new HashSet<>();
  private final NavigableMap<Long, String> ofCursor = new TreeMap<>();
  private String cursor = "direction=forward";
  private int written;
  private int truncations;

  EventReaders(TestNodes nodes) throws IOException {
    http = nodes.http(1);
    servers = nodes.addresses(Listener.TCP);
    http.post(
        "/v1/topics/events",
        JsonObject.of(
            "partitions",
            1,
            "replicationFactor",
            nodes.ids().size(),
            "settings",
            JsonObject.of("flush.ms", "600000", "flush.messages", "40")));
  }

  /** Writes events, and requires that each reader then has all that the log has. */
  void writeAndRead(int count) throws IOException, InterruptedException {
    List<JsonObject> events =
        IntStream.range(written, written + count)
            .mapToObj(i -> JsonObject.of("key", "ann", "value", "event " + i))
            .toList();
    written += count;
    Await.until(() -> http.post("/v1/topics/events/records", new JsonArray(events)));
    NavigableMap<Long, String> log = new TreeMap<>();
    readHistory("direction=forward", log);
    assertThat(log).containsValue("event " + (written - 1));
    cursor = readHistory(cursor, ofCursor);
    assertThat(ofCursor).as("the state of the reader with a cursor").isEqualTo(log);
    readAsGroup(log.values());
    Await.until(
        () -> {
          work();
          Await.require(ofQueue.containsAll(log.values()), "the queue has skipped events");
          return true;
        });
  }

  private String readHistory(String from, NavigableMap<Long, String> state) throws IOException {
    JsonObject page = http.get("/v1/topics/events/history/ann?limit=1000&" + from);
    for (JsonObject gap : Http.objects(page, "gaps")) {
      assertThat(gap.getString("cause")).isEqualTo("truncation");
      state.tailMap(Http.number(gap, "toOffset")).clear();
      truncations++;
    }
    Http.objects(page, "records")
        .forEach(
            event ->
                assertThat(state.put(Http.number(event, "offset"), event.getString("value")))
                    .isNull());
    String next = "after=" + page.getString("next");
    return page.getBoolean("more") ? readHistory(next, state) : next;
  }

  private void readAsGroup(Collection<String> log) throws InterruptedException {
    try (var consumer =
        BlockingConsumer.open(Map.of("bootstrap.servers", servers, "group.id", "readers"))) {
      consumer.subscribe(Subscription.topics("events").from(StartPosition.earliest()));
      Await.until(
          () -> {
            consumer.poll(Duration.ofMillis(500)).forEach(event -> ofGroup.add(event.valueText()));
            Await.require(ofGroup.containsAll(log), "the group has skipped events");
            return consumer.commit();
          });
    }
  }

  private void work() throws IOException {
    JsonObject taken =
        http.post(
            "/v1/queues/workers/take",
            JsonObject.of(
                "topics",
                List.of("events"),
                "maxRecords",
                200,
                "waitMs",
                500,
                "fromEarliest",
                true));
    JsonArray items = new JsonArray();
    for (JsonObject job : Http.objects(taken, "records")) {
      ofQueue.add(job.getString("value"));
      items.add(
          JsonObject.of(
              "topic",
              "events",
              "partition",
              0,
              "first",
              job.getValue("offset"),
              "deliveryCount",
              job.getValue("deliveryCount"),
              "type",
              "accept"));
    }
    if (!items.isEmpty()) {
      http.post("/v1/queues/workers/acknowledge", JsonObject.of("items", items));
    }
  }

  /** The number of power cuts that took events which had been read. */
  int truncations() {
    return truncations;
  }
}
