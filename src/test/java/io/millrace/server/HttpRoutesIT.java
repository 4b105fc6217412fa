package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.BlockingConsumer;
import io.millrace.client.Subscription;
import io.millrace.endpoint.Listener;
import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.Search;
import io.millrace.testing.SettingPairs;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * What the console asks over HTTP, of a real server. A consumer of the group "delays" has read 3 of
 * the 5 records of "flights".
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HttpRoutesIT {
  @TempDir private static Path data;
  private static Server server;

  @BeforeAll
  static void readAPart() throws Exception {
    server =
        Server.open(
            BrokerSettings.of(
                SettingPairs.ofBroker(
                    data,
                    "topic.defaults.retention.ms",
                    "86400000",
                    "cluster.name",
                    "flights-eu")));
    post("/v1/topics/flights", "{\"partitions\":1}");
    post("/v1/topics/flights/records", "[{\"value\":\"1\"},{\"value\":\"2\"},{\"value\":\"3\"}]");
    Map<String, String> settings =
        Map.of(
            "bootstrap.servers", "127.0.0.1:" + server.port(Listener.TCP),
            "group.id", "delays",
            "auto.offset.reset", "earliest",
            "enable.auto.commit", "false");
    try (BlockingConsumer consumer = BlockingConsumer.open(settings)) {
      consumer.subscribe(Subscription.topics("flights"));
      int read = 0;
      while (read < 3) {
        read += consumer.poll(Duration.ofSeconds(10)).size();
      }
      consumer.commit();
      JsonObject group = get("/v1/groups/delays");
      assertThat(group.getJsonArray("members")).hasSize(1);
      assertThat(post("/v1/groups/delays/positions", "{\"topic\":\"flights\",\"to\":\"earliest\"}"))
          .satisfies(
              refused -> {
                assertThat(refused.statusCode()).isEqualTo(409);
                assertThat(refused.body()).contains("NON_EMPTY_GROUP");
              });
    }
    Await.until(
        "the member has left", () -> get("/v1/groups/delays").getJsonArray("members").isEmpty());
    post("/v1/topics/flights/records", "[{\"value\":\"4\"},{\"value\":\"5\"}]");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static HttpRequest.Builder request(String path) {
    return Http.at(server.port(Listener.HTTP)).request(path);
  }

  private static JsonObject get(String path) throws Exception {
    return send(request(path));
  }

  /** An answer whose first row has a figure. A report that takes over a second is left out. */
  private static JsonObject awaitReport(String path, String rows, String figure) {
    return Await.until(
        () -> {
          JsonObject answer = get(path);
          Await.require(answer.getJsonArray("missing").isEmpty(), answer.encode());
          Await.require(objects(answer, rows).get(0).getValue(figure) != null, answer.encode());
          return answer;
        });
  }

  private static JsonObject send(HttpRequest.Builder request) throws Exception {
    HttpResponse<String> answer = Http.send(request);
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    return new JsonObject(answer.body());
  }

  private static HttpResponse<String> post(String path, String json) throws Exception {
    return Http.at(server.port(Listener.HTTP)).send("POST", path, json);
  }

  @Test
  @Order(1)
  void shouldListGroups() throws Exception {
    // when
    JsonObject answer = awaitReport("/v1/groups", "groups", "behindMs");

    // then
    JsonObject group = answer.getJsonArray("groups").getJsonObject(0);
    assertThat(Long.parseLong((String) group.remove("behindMs"))).isBetween(1L, 60_000L);
    assertThat(group)
        .isEqualTo(
            new JsonObject()
                .put("name", "delays")
                .put("type", "consumer")
                .put("state", "Empty")
                .put("memberCount", 0)
                .put("topics", new JsonArray().add("flights"))
                .put("lag", "2"));
    assertThat(answer.getJsonArray("missing")).isEmpty();
  }

  @Test
  @Order(2)
  void shouldSayHowFarAGroupIs() throws Exception {
    // when
    JsonObject group = get("/v1/groups/delays");

    // then
    assertThat(group.getString("lag")).isEqualTo("2");
    JsonObject partition = group.getJsonArray("partitions").getJsonObject(0);
    assertThat(Long.parseLong((String) partition.remove("behindMs"))).isBetween(0L, 60_000L);
    assertThat(group.getString("behindMs")).isNotEqualTo("0");
    assertThat(partition)
        .isEqualTo(
            new JsonObject()
                .put("topic", "flights")
                .put("partition", 0)
                .put("position", "3")
                .put("startOffset", "0")
                .put("endOffset", "5")
                .put("lag", "2")
                .put("memberId", null));
  }

  @Test
  @Order(3)
  void shouldSayWhatAMoveWouldDoAndThenDoIt() throws Exception {
    // when
    String body = "{\"topic\":\"flights\",\"to\":\"earliest\"";
    HttpResponse<String> plan =
        post("/v1/groups/delays/positions", body + ",\"validateOnly\":true}");
    String lagBefore = get("/v1/groups/delays").getString("lag");
    HttpResponse<String> moved = post("/v1/groups/delays/positions", body + "}");

    // then
    assertThat(new JsonObject(plan.body()))
        .isEqualTo(
            new JsonObject(
                "{\"topic\":\"flights\",\"partitions\":[{\"partition\":0,\"from\":\"3\",\"to\":\"0\","
                    + "\"finished\":\"3\",\"unfinished\":\"0\",\"exact\":true,\"topicId\":\""
                    + get("/v1/topics/flights").getString("topicId")
                    + "\"}],"
                    + "\"allowed\":true,\"message\":\"\"}"));
    assertThat(lagBefore).isEqualTo("2");
    assertThat(moved.statusCode()).isEqualTo(200);
    assertThat(get("/v1/groups/delays").getString("lag")).isEqualTo("5");
  }

  @Test
  @Order(4)
  void shouldDeleteAGroup() throws Exception {
    // when
    HttpResponse<String> deleted = Http.send(request("/v1/groups/delays").DELETE());

    // then
    assertThat(deleted.statusCode()).as(deleted.body()).isEqualTo(200);
    assertThat(Http.send(request("/v1/groups/delays")).statusCode()).isEqualTo(404);
  }

  @Test
  void shouldExplainTheSettingsOfTopics() throws Exception {
    // when
    Map<String, JsonObject> settings =
        objects(get("/v1/settings"), "settings").stream()
            .collect(Collectors.toMap(each -> each.getString("name"), each -> each));

    // then
    assertThat(settings).containsKey("segment.bytes").doesNotContainKey("preallocate");
    assertThat(settings.values()).noneMatch(each -> each.getString("area").isEmpty());
    assertThat(settings.get("cleanup.policy").getJsonArray("choices"))
        .containsExactly("delete", "compact", "delete,compact", "none");
    assertThat(settings.get("retention.ms").getString("kind")).isEqualTo("ms");
    assertThat(settings.get("retention.ms").getString("default"))
        .isEqualTo("86400000")
        .isEqualTo(
            get("/v1/topics/flights")
                .getJsonObject("settings")
                .getJsonObject("retention.ms")
                .getString("value"));
  }

  private static List<JsonObject> objects(JsonObject json, String member) {
    return json.getJsonArray(member).stream().map(JsonObject.class::cast).toList();
  }

  @Test
  void shouldFindRecordsOfAllPartitionsByTime() throws Exception {
    // given
    post("/v1/topics/gates", "{\"partitions\":3}");
    List<String> values = IntStream.range(0, 30).mapToObj(i -> "v" + i).toList();
    String records =
        IntStream.range(0, 30)
            .mapToObj(
                i ->
                    "{\"partition\":%s,\"timestampMs\":\"%s\",\"value\":\"v%s\"}"
                        .formatted(i * 7 % 3, 1_000 + i, i))
            .collect(Collectors.joining(",", "[", "]"));
    post("/v1/topics/gates/records", records);
    List<String> newestFirst = new ArrayList<>(values);
    Collections.reverse(newestFirst);

    // when
    List<String> back = find("gates", "limit=7");
    List<String> forward = find("gates", "limit=7&from=earliest");
    List<String> later = find("gates", "from=timestamp:1025");

    // then
    assertThat(back).isEqualTo(newestFirst);
    assertThat(forward).isEqualTo(values);
    assertThat(later).containsExactly("v25", "v26", "v27", "v28", "v29");
  }

  @Test
  void shouldGoTheOtherWayFromWhereAnAnswerBegan() throws Exception {
    // given
    post("/v1/topics/stands", "{\"partitions\":3}");
    post(
        "/v1/topics/stands/records",
        IntStream.range(0, 9)
            .mapToObj(
                i ->
                    "{\"partition\":%s,\"timestampMs\":%s,\"value\":\"v%s\"}"
                        .formatted(i % 3, 1000 + i, i))
            .collect(Collectors.joining(",", "[", "]")));

    // when
    String middle = search("stands", "from=timestamp:1004&limit=2").previous();
    String end = search("stands", "from=newest").previous();
    post("/v1/topics/stands/records", "{\"value\":\"later\"}");

    // then
    assertThat(find("stands", "from=newest&next=" + middle))
        .containsExactly("v3", "v2", "v1", "v0");
    assertThat(find("stands", "from=earliest&next=" + end)).containsExactly("later");
  }

  /** The values of all records that a search finds, piece by piece. */
  private static List<String> find(String topic, String query) {
    return search(topic, query).values();
  }

  private static Search search(String topic, String query) {
    return Search.all(
        Http.at(server.port(Listener.HTTP)), "/v1/topics/" + topic + "/find?" + query);
  }

  @Test
  void shouldFindRecordsByTheirWordsAndCutLongValues() throws Exception {
    // given
    post("/v1/topics/belts", "{\"partitions\":2}");
    String umlauts = "x" + "ü".repeat(1_500);
    post(
        "/v1/topics/belts/records",
        """
        [{"key":"ATL","value":"{\\"belt\\": 7, \\"state\\":\\"Stopped\\"}"},{"key":"atl-2","value":"moves"},
         {"value":"%s","headers":[{"name":"source","value":"tower"}]}]\
        """
            .formatted(umlauts));

    // when
    JsonObject cut = search("belts", "match=source:tower").records().get(0);

    // then
    assertThat(find("belts", "match=belt:7+STOPPED")).hasSize(1);
    assertThat(find("belts", "match=belt:77")).isEmpty();
    assertThat(find("belts", "match=key:ATL")).hasSize(1);
    assertThat(find("belts", "match=key:%22ATL%22+belt:7")).hasSize(1);
    assertThat(find("belts", "match=atl")).hasSize(2);
    assertThat(cut.getString("value")).isEqualTo(umlauts.substring(0, 512));
    assertThat(cut.getInteger("valueBytes")).isEqualTo(3_001);
  }

  @Test
  void shouldSearchBackThroughManyBatches() throws Exception {
    // given
    post("/v1/topics/radar", "{\"partitions\":1}");
    String image = "x".repeat(2_000);
    for (int batch = 0; batch < 12; batch++) {
      String first = batch == 0 ? "needle" : image;
      post(
          "/v1/topics/radar/records",
          IntStream.range(0, 300)
              .mapToObj(i -> "{\"value\":\"" + (i == 0 ? first : image) + "\"}")
              .collect(Collectors.joining(",", "[", "]")));
    }

    // when
    Search search = search("radar", "match=needle");

    // then
    assertThat(search.values()).containsExactly("needle");
    assertThat(search.scannedRecords()).isEqualTo(3_600);
  }

  @Test
  void shouldNotFindRecordsOfOpenOrAbortedTransactions() throws Exception {
    // given
    post("/v1/topics/fees", "{\"partitions\":1}");
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            "127.0.0.1:" + server.port(Listener.KAFKA),
            "transactional.id",
            "fees-1");
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      for (String value : List.of("aborted", "committed", "open")) {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("fees", value)).get();
        if (value.equals("aborted")) {
          producer.abortTransaction();
        } else if (value.equals("committed")) {
          producer.commitTransaction();
        }
      }

      // when
      List<String> found = find("fees", "from=newest");

      // then
      assertThat(found).containsExactly("committed");
      producer.abortTransaction();
    }
  }

  @Test
  void shouldSayWhatIsWrongWithASearch() throws Exception {
    Map<String, String> wrong =
        Map.of(
            "from=yesterday", "expected newest, earliest",
            "from=offset:x", "expected a number",
            "limit=5000", "limit is not a number from 0 to 1000",
            "partition=9", "has partitions 0 to 0, not 9",
            "next=abc", "the resume token cannot be read");
    for (Map.Entry<String, String> each : wrong.entrySet()) {
      HttpResponse<String> refused = Http.send(request("/v1/topics/flights/find?" + each.getKey()));

      assertThat(refused.statusCode()).isBetween(400, 404);
      assertThat(refused.body()).contains(each.getValue());
    }
  }

  @Test
  void shouldSayHowMuchASettingDeletesAndThenDeleteAll() throws Exception {
    // given
    post("/v1/topics/slots", "{\"partitions\":2}");
    post("/v1/topics/slots/records", "[{\"partition\":1,\"timestampMs\":1000,\"value\":\"old\"}]");

    // when
    JsonObject shorter =
        patch("slots", "{\"settings\":{\"retention.ms\":1000},\"validateOnly\":true}");
    JsonObject longer =
        patch("slots", "{\"settings\":{\"retention.ms\":-1},\"validateOnly\":true}");
    JsonObject compacted =
        patch("slots", "{\"settings\":{\"cleanup.policy\":\"compact\"},\"validateOnly\":true}");
    JsonObject deleted = send(request("/v1/topics/slots/records").DELETE());

    // then
    assertThat(Long.parseLong(shorter.getString("deletesBytes"))).isBetween(60L, 100L);
    assertThat(longer.getString("deletesBytes")).isEqualTo("0");
    assertThat(compacted.getString("deletesBytes")).isEqualTo("-1");
    assertThat(objects(deleted, "partitions").get(1).getString("startOffset")).isEqualTo("1");
    assertThat(find("slots", "")).isEmpty();
  }

  private static JsonObject patch(String topic, String json) throws Exception {
    return send(
        request("/v1/topics/" + topic)
            .header("Content-Type", "application/json")
            .method("PATCH", BodyPublishers.ofString(json)));
  }

  @Test
  void shouldListTopicsByTheirSize() throws Exception {
    // given
    for (String topic : List.of("fuel.small", "fuel.large", "fuel.empty")) {
      post("/v1/topics/" + topic, "{\"partitions\":2}");
    }
    post("/v1/topics/fuel.small/records", "{\"value\":\"1\"}");
    post("/v1/topics/fuel.large/records", "{\"value\":\"" + "1".repeat(5_000) + "\"}");

    // when
    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    JsonObject listed = get("/v1/topics?search=FUEL&sort=-sizeBytes&limit=2");
    while (objects(listed, "topics").get(1).getString("sizeBytes").equals("0")
        && System.nanoTime() < endNanos) {
      listed = get("/v1/topics?search=FUEL&sort=-sizeBytes&limit=2");
    }

    // then
    assertThat(listed.getInteger("count")).isEqualTo(3);
    assertThat(objects(listed, "topics"))
        .extracting(topic -> topic.getString("name"))
        .containsExactly("fuel.large", "fuel.small");
    assertThat(objects(listed, "topics").get(0).getDouble("bytesInPerSecond")).isPositive();
    assertThat(get("/v1/topics").getMap()).containsOnlyKeys("topics");
    assertThat(get("/v1/topics?limit=1&internal=true").getInteger("count")).isGreaterThan(3);
  }

  @Test
  void shouldSayWhatEachNodeHasToDo() throws Exception {
    // when
    JsonObject cluster = awaitReport("/v1/cluster", "brokers", "usedBytes");

    // then
    JsonObject node = objects(cluster, "brokers").get(0);
    assertThat(cluster.getString("name")).isEqualTo("flights-eu");
    assertThat(cluster.getJsonArray("features")).contains("transactions", "schemas", "users");
    assertThat(cluster.getJsonArray("missing")).isEmpty();
    assertThat(Long.parseLong(node.getString("usedBytes")))
        .isBetween(1L, Long.parseLong(node.getString("diskBytes")));
    assertThat(Long.parseLong(node.getString("startedMs"))).isPositive();
    assertThat(node.getDouble("cpu")).isBetween(0.0, 1.0);
  }
}
