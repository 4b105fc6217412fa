package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.BlockingConsumer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.RowPage;
import io.millrace.client.RowQuery;
import io.millrace.endpoint.Listener;
import io.millrace.testing.Http;
import io.millrace.testing.LongRun;
import io.millrace.testing.TestNodes;
import io.millrace.testing.Tools;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Lists of a table's rows on real brokers: over HTTP, in both clients, and under tickets. */
final class TableRowsIT {
  @TempDir private static Path folder;
  private static GuardedBroker broker;
  private static Http admin;

  @BeforeAll
  static void start() throws IOException {
    broker = new GuardedBroker(folder.resolve("data"), "transaction.state.log.num.partitions", "1");
    admin = broker.http().as(broker.authorization());
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  /** Creates a table whose values number the keys from 1. */
  private static void create(Http http, String topic, List<String> keys) throws IOException {
    http.post(
        "/v1/topics/" + topic,
        JsonObject.of("partitions", 4, "settings", Map.of("key.index.enable", true)));
    JsonArray records = new JsonArray();
    keys.forEach(
        key ->
            records.add(
                JsonObject.of(
                    "key", key, "valueJson", Map.of("n", records.size() + 1, "card", "secret"))));
    http.post("/v1/topics/" + topic + "/records", records);
  }

  private static String ticket(JsonObject limits) throws IOException {
    JsonObject usual = JsonObject.of("topics", List.of("*"), "operations", List.of("read"));
    return admin.post("/v1/tickets", usual.mergeIn(limits)).getString("ticket");
  }

  /** A member of the rows of all pages. */
  private static List<String> list(Http http, String topic, String query, String member)
      throws IOException {
    List<String> found = new ArrayList<>();
    for (String after = ""; ; ) {
      JsonObject page = http.get("/v1/topics/" + topic + "/rows?" + query + after);
      Http.objects(page, "rows").forEach(row -> found.add(row.getString(member)));
      if (!page.getBoolean("more")) {
        return found;
      }
      after = "&after=" + page.getString("next");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "plain, rows?prefix=%s, rows",
    "plain, history/%s?limit=1, records",
    "transaction, rows?prefix=%s, rows",
    "transaction, history/%s?direction=forward, records"
  })
  void shouldWaitOnlyForItsOwnWritesBehindAnOpenTransaction(
      String write, String route, String member) throws Exception {
    // given
    String topic = "behind-" + write + "-" + member;
    String path = "/v1/topics/" + topic;
    String read = path + "/" + route;
    admin.post(path, JsonObject.of("partitions", 1, "settings", Map.of("key.index.enable", true)));
    admin.post(path + "/records", JsonObject.of("key", "ann", "value", "old"));
    admin.post(path + "/records", JsonObject.of("key", "bob", "value", "old"));
    try (var importer = transactional(topic + "-import");
        var other = transactional(topic + "-other")) {
      importer.send(new ProducerRecord<>(topic, "bob", "open")).get();
      if (write.equals("plain")) {
        admin.post(path + "/records", JsonObject.of("key", "ann", "value", "new"));
      } else {
        other.send(new ProducerRecord<>(topic, "ann", "new"));
        other.commitTransaction();
        other.beginTransaction(); // Its next record follows the marker.
        other.send(new ProducerRecord<>(topic, "bob", "open")).get();
      }

      // when // then
      assertThat(Http.objects(admin.get(read.formatted("bob")), member))
          .extracting(row -> row.getString("value"))
          .containsExactly("old");
      assertThat(Http.send(admin.request(read.formatted("ann") + "&timeoutMs=400")).body())
          .contains("KEY_INDEX_BEHIND", "a transaction that is still open");
      var waiting = new FutureTask<>(() -> admin.get(read.formatted("ann")));
      Thread.startVirtualThread(waiting);
      importer.abortTransaction();
      assertThat(Http.objects(waiting.get(), member))
          .extracting(row -> row.getString("value"))
          .endsWith("new");
    }
  }

  /** A producer that has begun a transaction. */
  private static KafkaProducer<String, String> transactional(String id) throws IOException {
    Properties settings = broker.kafkaSettings();
    settings.put("transactional.id", id);
    var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    producer.initTransactions();
    producer.beginTransaction();
    return producer;
  }

  @Test
  void shouldListOnlyCommittedCurrentRows() throws Exception {
    // given
    create(admin, "orders", List.of("ann/1", "ann/2", "ann/3", "anna/1"));
    Properties settings = broker.kafkaSettings();
    settings.putAll(Map.of("transactional.id", "writer", "compression.type", "gzip"));
    try (var producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("orders", "ann/0", "aborted")).get();
      producer.abortTransaction();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("orders", "ann/1", "paid"));
      producer.send(new ProducerRecord<>("orders", "ann/2", null));
      producer.send(new ProducerRecord<>("orders", "ann/3", "sent"));
      producer.commitTransaction();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("orders", "ann/4", "open")).get();

      // when
      List<String> values = list(admin, "orders", "prefix=ann/&limit=1", "value");

      // then
      assertThat(values).containsExactly("paid", "sent");
    }
  }

  @Test
  void shouldTakeAnyKeyAndPrefix() throws Exception {
    // given
    String tall = "t".repeat(5_000);
    create(
        admin, "odd", List.of("", "z", "\u00e4;b", "\u00e4;c", "a b", "a+b", tall + 1, tall + 2));
    admin.post("/v1/topics/plain", JsonObject.of());

    // when
    List<String> all = list(admin, "odd", "limit=1", "key");

    // then
    assertThat(all)
        .hasSize(8)
        .startsWith("", "a b", "a+b")
        .contains(tall + 1, tall + 2)
        .endsWith("z", "\u00e4;b", "\u00e4;c");
    assertThat(list(admin, "odd", "prefix=%C3%A4;b", "key")).containsExactly("\u00e4;b");
    assertThat(list(admin, "odd", "prefix=a%2B", "key")).containsExactly("a+b");
    assertThat(list(admin, "odd", "prefix=ww&encoding=base64", "key")).hasSize(2);
    assertThat(admin.send("GET", "/v1/topics/plain/rows").body()).contains("key.index.enable");
    assertThat(admin.send("GET", "/v1/topics/odd/rows?where=key%3D1").statusCode()).isEqualTo(400);
  }

  @Test
  void shouldListOnlyWhatATicketAllows() throws Exception {
    // given
    create(admin, "rooms", List.of("a/", "a/1", "a/2", "b/1", "c/", "c/1", "d/1"));
    JsonObject limits =
        JsonObject.of("keyPrefixes", List.of("c/", "a/", "a/1", "aa/"), "select", "n");
    Http page = broker.http().as("Bearer " + ticket(limits));

    // when // then
    for (int limit = 1; limit <= 6; limit++) {
      assertThat(list(page, "rooms", "limit=" + limit, "key"))
          .containsExactly("a/", "a/1", "a/2", "c/", "c/1");
    }
    assertThat(list(page, "rooms", "prefix=c/1", "value")).containsExactly("{\"n\":6}");
    assertThat(list(page, "rooms", "prefix=b", "key")).isEmpty();
    assertThat(page.send("GET", "/v1/topics/rooms/rows?select=card").statusCode()).isEqualTo(403);
  }

  @Test
  void shouldKeepTheKeysThatAConditionHidesOutOfCursors() throws Exception {
    // given
    create(admin, "people", List.of("hidden-1", "p-2", "p-hidden-3", "p-4", "q-5", "z-hidden"));
    Http page =
        broker.http().as("Bearer " + ticket(JsonObject.of("where", "value.n IN (2, 4, 5)")));
    String path = "/v1/topics/people/rows?";

    // when
    String last = page.get(path).getString("next");
    String plain = admin.get(path + "limit=1").getString("next");

    // then
    assertThat(list(page, "people", "limit=1&prefix=p", "key")).containsExactly("p-2", "p-4");
    assertThat(decoded(plain)).contains("hidden");
    assertThat(decoded(last)).doesNotContain("hidden");
    assertThat(page.send("GET", path + "after=" + plain).body()).contains("INVALID_RESUME_TOKEN");
  }

  private static String decoded(String cursor) {
    return new String(Base64.getUrlDecoder().decode(cursor), StandardCharsets.ISO_8859_1);
  }

  @Test
  void shouldListInJavaScript() throws Exception {
    // given
    Tools.requireNode();
    create(admin, "pages", List.of("ann/1", "ann/2", "ann/3", "bob/1"));
    String ticket = ticket(JsonObject.of("keyPrefixes", List.of("ann/")));

    // when // then
    JavaScriptClientIT.run(
        "src/test/resources/javascript/rows.mjs", broker.uri("/").toString(), ticket);
  }

  @Test
  @LongRun
  void shouldContinueInJavaWhenANodeStops(@TempDir Path cluster) throws Exception {
    try (TestNodes nodes = TestNodes.start(cluster, 3, Map.of());
        BlockingConsumer client =
            BlockingConsumer.open(Map.of("bootstrap.servers", nodes.address(1, Listener.TCP)))) {
      // given
      List<String> keys = IntStream.range(1_000, 2_500).mapToObj(i -> "k" + i).toList();
      create(nodes.http(1), "table", keys);
      RowQuery query = RowQuery.of("table").prefix("k1").limit(400);

      // when
      RowPage page = client.rows(query);
      List<ConsumerRecord> rows = new ArrayList<>(page.rows());
      nodes.stop(List.of(2));
      while (page.hasMore()) {
        page = client.rows(query.after(page.next()));
        rows.addAll(page.rows());
      }

      // then
      assertThat(rows).map(ConsumerRecord::keyText).isEqualTo(keys.subList(0, 1_000));
    }
  }
}
