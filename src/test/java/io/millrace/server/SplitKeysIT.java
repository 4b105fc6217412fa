package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.BlockingConsumer;
import io.millrace.client.Consumer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.HistoryQuery;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.endpoint.Listener;
import io.millrace.record.KeyHash;
import io.millrace.testing.Await;
import io.millrace.testing.FileSearch;
import io.millrace.testing.Http;
import io.millrace.testing.Seeds;
import io.millrace.testing.TestNodes;
import io.millrace.testing.Tools;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The features that follow a key through splits. A key's records are those in its ancestors before
 * their boundaries, followed by those in its own partition.
 */
final class SplitKeysIT {
  @TempDir private static Path folder;
  private static TestNodes nodes;
  private static Http http;
  private static Vertx vertx;
  private static BlockingConsumer client;

  /** The records that a subscription got until it had caught up, and where it began. */
  private record Read(List<String> values, String startCursor) {}

  @BeforeAll
  static void start() throws IOException {
    nodes =
        TestNodes.start(
            folder,
            1,
            Map.of("log.cleaner.backoff.ms", "100", "log.checkpoint.interval.ms", "100"));
    http = nodes.http(1);
    vertx = Vertx.vertx();
    client = BlockingConsumer.open(settings());
  }

  @AfterAll
  static void stop() {
    client.close();
    vertx.close().await();
    nodes.close();
  }

  private static Map<String, String> settings() {
    return Map.of("bootstrap.servers", nodes.addresses(Listener.TCP));
  }

  private static void create(String topic, Map<String, ?> settings) throws IOException {
    http.post("/v1/topics/" + topic, JsonObject.of("partitions", 1, "settings", settings));
  }

  private static void split(String topic, int from) throws IOException {
    http.post(
        "/v1/topics/" + topic + "/split", JsonObject.of("fromPartitions", from, "force", true));
  }

  private static void write(String topic, String key, String... values) throws IOException {
    JsonArray records = new JsonArray();
    List.of(values).forEach(value -> records.add(JsonObject.of("key", key, "value", value)));
    http.post("/v1/topics/" + topic + "/records", records);
  }

  private static String keyIn(int partition, int count) {
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> "room-" + i + "/")
        .filter(key -> KeyHash.partitionFor(StandardCharsets.UTF_8.encode(key), count) == partition)
        .findFirst()
        .orElseThrow();
  }

  private static Read read(Subscription subscription) throws Exception {
    List<String> values = new ArrayList<>();
    CompletableFuture<List<String>> done = new CompletableFuture<>();
    Consumer consumer =
        Consumer.create(vertx, settings())
            .handler(record -> values.add(textOf(record)))
            .exceptionHandler(done::completeExceptionally)
            .caughtUpHandler(end -> done.complete(List.copyOf(values)));
    try {
      consumer.subscribe(subscription).await();
      return new Read(
          done.get(Await.LIMIT.toSeconds(), TimeUnit.SECONDS), consumer.startCursor().await());
    } finally {
      consumer.close().await();
    }
  }

  private static String textOf(ConsumerRecord record) {
    if (record.value() != null) {
      return record.valueText();
    }
    return (record.key() == null ? "marker in " : "tombstone in ") + record.partition();
  }

  private static Read last(String topic, String where, int count) throws Exception {
    return read(Subscription.topics(topic).where(where).from(StartPosition.last(count)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldGiveTheLastRecordsOfAKeyAndItsHistoryBeforeThem(boolean isIndexed) throws Exception {
    // given
    String topic = "chat-" + isIndexed;
    create(topic, Map.of("key.history.enable", "" + isIndexed));
    Random random = Seeds.random(isIndexed ? 1 : 0);
    Map<String, List<String>> written = new HashMap<>();
    for (int count = 1; count <= 8; count *= 2) {
      JsonArray records = new JsonArray();
      for (int i = random.nextInt(20, 50); i > 0; i--) {
        String key = keyIn(random.nextInt(8), 8);
        List<String> values = written.computeIfAbsent(key, first -> new ArrayList<>());
        records.add(JsonObject.of("key", key, "value", "" + values.size()));
        values.add("" + values.size());
      }
      http.post("/v1/topics/" + topic + "/records", records);
      if (count < 8) {
        split(topic, count);
      }
    }

    for (String key : written.keySet()) {
      List<String> all = written.get(key);
      for (int count : List.of(1, random.nextInt(2, 16), 60)) {
        // when
        Read room =
            last(topic, (count % 2 == 0 ? "key = '%s'" : "key LIKE '%s%%'").formatted(key), count);
        List<String> shown = new ArrayList<>(room.values());
        client
            .history(HistoryQuery.of(topic, key).limit(100).before(room.startCursor()))
            .records()
            .forEach(record -> shown.add(0, record.valueText()));

        // then
        assertThat(room.values())
            .as("the last %s of %s", count, key)
            .isEqualTo(all.subList(Math.max(0, all.size() - count), all.size()));
        assertThat(shown).isEqualTo(all);
      }
    }
  }

  @Test
  void shouldLeaveNoHoleInAKeyWhenAReaderHasSeveral() throws Exception {
    // given
    create("rooms", Map.of());
    write("rooms", keyIn(0, 2), "a1");
    write("rooms", keyIn(1, 2), "b1");
    split("rooms", 1);
    write("rooms", keyIn(0, 2), "a2");
    write("rooms", keyIn(1, 2), "b2", "b3", "b4");

    // when // then
    assertThat(last("rooms", "key LIKE 'room-%'", 2).values())
        .containsExactlyInAnyOrder("a2", "b3", "b4");
    assertThat(last("rooms", "key LIKE 'room-%'", 5).values())
        .containsExactlyInAnyOrder("a2", "b1", "b2", "b3", "b4");
  }

  @Test
  void shouldStopOnlyAMovedKeyAtAChildThatIsTooLargeToSearch() throws Exception {
    // given
    create("large", Map.of());
    String stayed = keyIn(0, 2);
    String moved = keyIn(1, 4);
    write("large", stayed, "a1");
    write("large", moved, "b1");
    split("large", 1);
    write("large", moved, "b2");
    String[] filler = Collections.nCopies(8, "x".repeat(100_000)).toArray(String[]::new);
    for (int i = 0; i < 12; i++) {
      write("large", keyIn(3, 4), filler);
    }
    write("large", moved, "b3");

    // when // then
    assertThat(last("large", "key = '" + stayed + "'", 3).values()).containsExactly("a1");
    assertThat(last("large", "key = '" + moved + "'", 3).values()).containsExactly("b3");
  }

  private static String erase(String topic, String key) throws IOException {
    return http.post("/v1/topics/" + topic + "/erasures", JsonObject.of("key", key))
        .getString("id");
  }

  private static void awaitRewrite(String topic, String id) throws Exception {
    JsonObject request = JsonObject.of("id", id, "rewriteNow", true);
    Await.until(
        () -> {
          JsonObject status = http.post("/v1/topics/" + topic + "/erasures/status", request);
          Await.require(status.getBoolean("complete"), status.encode());
          return status;
        });
  }

  private static void enableIndex(String topic) throws IOException {
    JsonObject settings = JsonObject.of("settings", Map.of("key.index.enable", "true"));
    http.call("PATCH", "/v1/topics/" + topic, settings);
  }

  private static boolean isOnDisk(String text) throws IOException {
    return FileSearch.filesWith(nodes.data(1), text).stream()
        .anyMatch(file -> file.toString().endsWith(".log"));
  }

  @ParameterizedTest
  @CsvSource({"false, true", "false, false", "true, true", "true, false"})
  void shouldWriteTheTombstoneOnlyWhereTheKeyContinues(boolean isIndexed, boolean isInChildren)
      throws Exception {
    // given
    String topic = "erased-" + isIndexed + "-" + isInChildren;
    String key = keyIn(3, 4);
    String secret = "secret of " + topic;
    create(topic, Map.of("erasure.enable", "true"));
    for (int count : List.of(1, 2, 4)) {
      write(topic, keyIn(0, 4), "other");
      if (count == 1 || isInChildren) {
        write(topic, key, secret);
      }
      if (count < 4) {
        split(topic, count);
      }
    }
    if (isIndexed) {
      enableIndex(topic);
    }
    assertThat(isOnDisk(secret)).isTrue();

    // when
    String id = erase(topic, key);
    write(topic, key, "new");

    // then
    Subscription ofKey = Subscription.topics(topic).where("key = '" + key + "'");
    assertThat(read(ofKey.from(StartPosition.earliest())).values())
        .containsOnlyOnce("marker in 0", "marker in 1", "marker in 2")
        .filteredOn(value -> !value.startsWith("marker"))
        .containsExactly("tombstone in 3", "new");
    if (isInChildren) { // A rewrite takes seconds.
      awaitRewrite(topic, id);
      assertThat(isOnDisk(secret)).isFalse();
    }
    if (isIndexed) {
      assertThat(client.latest(topic, key)).map(ConsumerRecord::partition).contains(3);
      assertThat(read(ofKey.from(StartPosition.table())).values()).containsExactly("new");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "key LIKE 'room%'", "value = 'old'"})
  void shouldRemoveTheRowOfEachPartitionFromAnOpenTable(String where) throws Exception {
    // given
    String topic = "table-" + where.length();
    String key = keyIn(1, 2);
    create(topic, Map.of("erasure.enable", "true"));
    write(topic, key, "old");
    split(topic, 1);
    write(topic, key, "old");
    enableIndex(topic);
    Map<String, String> rows = new ConcurrentHashMap<>();
    Consumer table =
        Consumer.create(vertx, settings())
            .handler(
                row -> rows.compute(row.partition() + row.keyText(), (id, old) -> row.valueText()));
    try {
      Subscription all = Subscription.topics(topic).from(StartPosition.table());
      table.subscribe(where.isEmpty() ? all : all.where(where)).await();
      awaitRows(rows, 2);

      // when
      erase(topic, key);

      // then
      awaitRows(rows, 0);
    } finally {
      table.close().await();
    }
  }

  private static void awaitRows(Map<String, String> rows, int count) {
    Await.until(
        () -> {
          Await.require(rows.size() == count, rows.toString());
          return rows;
        });
  }

  @Test
  void shouldForwardRecordsInJavaScript() throws Exception {
    // given
    Tools.requireNode();
    Path module =
        Files.writeString(folder.resolve("millrace.mjs"), http.text("GET", "/millrace.js"));
    Path output = folder.resolve("output.txt");

    // when
    Process node =
        new ProcessBuilder(
                "node",
                "src/test/resources/javascript/splits.mjs",
                module.toUri().toString(),
                "http://" + nodes.address(1, Listener.HTTP))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();

    // then
    try {
      boolean succeeded = node.waitFor(90, TimeUnit.SECONDS) && node.exitValue() == 0;
      assertThat(succeeded).as(Files.readString(output)).isTrue();
    } finally {
      node.destroyForcibly();
    }
  }
}
