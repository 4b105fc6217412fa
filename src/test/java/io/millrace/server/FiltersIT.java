package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.record.KeyHash;
import io.millrace.testing.Http;
import io.millrace.testing.LongRun;
import io.millrace.testing.Search;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Queries over HTTP and server-sent events, with schemas, transactions and tickets. */
class FiltersIT {
  private static final String EVENTS = "text/event-stream";

  private static GuardedBroker broker;

  @BeforeAll
  static void start(@TempDir Path data) throws Exception {
    broker = new GuardedBroker(data, "transaction.state.log.num.partitions", "1");
    broker.post(
        "/v1/topics/orders", "{\"partitions\":1,\"settings\":{\"key.index.enable\":\"true\"}}");
    write(
        "orders",
        "",
        "{\"owner\":7,\"sum\":1}",
        "{\"owner\":8,\"sum\":2}",
        "{\"owner\":7,\"sum\":3}",
        "text");
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  /** Writes values with the keys k0, k1 and so on. */
  private static void write(String topic, String query, String... values) throws Exception {
    JsonArray records = new JsonArray();
    for (String value : values) {
      records.add(JsonObject.of("key", "k" + records.size(), "value", value));
    }
    broker.post("/v1/topics/" + topic + "/records" + query, records.encode());
  }

  private static String where(String condition) {
    return "where=" + URLEncoder.encode(condition, StandardCharsets.UTF_8);
  }

  private static List<String> values(JsonObject answer) {
    return answer.getJsonArray("records").stream()
        .map(record -> ((JsonObject) record).getString("value"))
        .toList();
  }

  private static HttpResponse<Stream<String>> get(
      String path, String authorization, String... headers) throws Exception {
    HttpRequest.Builder request = broker.http().as(authorization).request(path);
    return Http.CLIENT.send(
        (headers.length == 0 ? request : request.headers(headers)).build(),
        HttpResponse.BodyHandlers.ofLines());
  }

  /** The lines of an answer; of events, those before the stream has caught up. */
  private static List<String> lines(HttpResponse<Stream<String>> answer) {
    try (Stream<String> lines = answer.body()) {
      return lines.takeWhile(line -> !line.contains("\"caughtUp\"")).toList();
    }
  }

  private static List<String> valuesOfEvents(List<String> lines) {
    return lines.stream()
        .filter(line -> line.startsWith("data: {\"type\":\"records\""))
        .flatMap(line -> values(new JsonObject(line.substring("data: ".length()))).stream())
        .toList();
  }

  @Test
  void shouldReadMatchesAndSayWhereToGoOn() throws Exception {
    // when
    String read = "/v1/topics/orders/records?select=sum&" + where("value.owner = 7");
    JsonObject first = broker.get(read + "&max=1");
    JsonObject rest = broker.get(read + "&offset=" + first.getString("nextOffset"));

    // then
    assertThat(values(first)).containsExactly("{\"sum\":1}");
    assertThat(values(rest)).containsExactly("{\"sum\":3}");
    assertThat(rest.getString("nextOffset")).isEqualTo("4");
    assertThat(rest.getString("undecodableRecords")).isEqualTo("1");
    assertThat(
            Search.all(broker.http().as(broker.authorization()), read.replace("records", "find"))
                .values())
        .containsExactly("{\"sum\":3}", "{\"sum\":1}");
  }

  @Test
  void shouldWaitForAMatchPastOtherRecordsAndAbortedOnes() throws Exception {
    // given
    broker.post("/v1/topics/waiting", "{\"partitions\":1}");
    HttpRequest read =
        broker
            .http()
            .as(broker.authorization())
            .request("/v1/topics/waiting/records?waitMs=30000&" + where("value STARTS WITH 'un'"))
            .build();
    var answer = Http.CLIENT.sendAsync(read, HttpResponse.BodyHandlers.ofString());

    // when
    try (KafkaProducer<String, String> producer = broker.openTransaction("id", "waiting", 3)) {
      producer.abortTransaction();
    }
    write("waiting", "", "x".repeat(300_000));
    write("waiting", "", "unseen so far");

    // then
    assertThat(values(new JsonObject(answer.get().body()))).containsExactly("unseen so far");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          AVRO     | {"type":"record","name":"R","fields":[{"name":"id","type":["null","long"]}]}
          JSON     | {"type":"object"}
          PROTOBUF | syntax = "proto3"; message R { int64 id = 1; }
          """)
  @LongRun
  void shouldNotRoundNumbersInAnyFormat(String format, String schema) throws Exception {
    // given
    broker.post("/v1/topics/" + format, "{\"partitions\":1}");
    broker.post(
        "/registry/subjects/" + format + "-value/versions",
        JsonObject.of("schemaType", format, "schema", schema).encode());
    write(format, "?encode=schema", "{\"id\":9007199254740992}", "{\"id\":9007199254740993}");

    // when
    String query = "?select=id&decode=schema&" + where("value.id = 9007199254740993");
    List<String> read = values(broker.get("/v1/topics/" + format + "/records" + query));
    String stream = "/v1/topics/" + format + query + "&from=earliest";

    // then
    assertThat(read).singleElement().asString().matches("\\{\"id\":\"?9007199254740993\"?}");
    assertThat(valuesOfEvents(lines(get(stream, broker.authorization(), "Accept", EVENTS))))
        .isEqualTo(read);
  }

  @Test
  void shouldResumeATableByItsLastEventAndTellOfADeletion() throws Exception {
    // given
    broker.post(
        "/v1/topics/rows", "{\"partitions\":1,\"settings\":{\"key.index.enable\":\"true\"}}");
    write("rows", "", "old", "b");
    write("rows", "", "a");
    String table = "/v1/topics/rows?from=table";
    List<String> first = lines(get(table, broker.authorization(), "Accept", EVENTS));
    String lastId =
        first.stream().filter(line -> line.startsWith("id: ")).reduce((a, b) -> b).orElseThrow();

    // when
    write("rows", "", new String[] {null});
    List<String> again =
        lines(
            get(
                table,
                broker.authorization(),
                "Accept",
                EVENTS,
                "Last-Event-ID",
                lastId.substring(4)));

    // then
    assertThat(valuesOfEvents(first)).containsExactly("b", "a");
    assertThat(valuesOfEvents(again)).containsExactly((String) null);
  }

  private static List<String> events(String path, String authorization) throws Exception {
    return lines(get(path, authorization, "Accept", EVENTS));
  }

  private static List<String> ids(List<String> lines) {
    return lines.stream()
        .filter(line -> line.startsWith("id: "))
        .map(id -> id.substring(4))
        .toList();
  }

  @Test
  void shouldResetATableThatResumesWithAnotherCondition() throws Exception {
    // given
    broker.post(
        "/v1/topics/watched", "{\"partitions\":1,\"settings\":{\"key.index.enable\":\"true\"}}");
    write("watched", "", "a", "b", "c");
    String path = "/v1/topics/watched?";
    String own = broker.authorization();
    List<String> tokens = ids(events(path + "from=table&" + where("key IN ('k0', 'k2')"), own));
    String resumed = path + "from=table:" + tokens.get(tokens.size() - 1) + "&";

    // when
    List<String> same = events(resumed + where("key in ('k2','k0')"), own);
    List<String> other = events(resumed + where("key IN ('k0', 'k1')"), own);
    List<String> limited = events(resumed + where("key IN ('k0', 'k2')"), bearer("key = 'k2'"));
    String beforeGap = path + "from=table:" + ids(other).get(0) + "&";

    // then
    assertThat(same).noneMatch(line -> line.contains("\"gap\"") || line.contains("\"records\""));
    assertThat(valuesOfEvents(other)).containsExactly("a", "b");
    assertThat(valuesOfEvents(limited)).containsExactly("c");
    assertThat(List.of(other, limited, events(beforeGap + where("key IN ('k0', 'k1')"), own)))
        .allMatch(lines -> lines.toString().contains("\"cause\":\"reset\""));
  }

  @Test
  void shouldContinueASnapshotWithEitherStart() throws Exception {
    // given
    broker.post(
        "/v1/topics/loading", "{\"partitions\":1,\"settings\":{\"key.index.enable\":\"true\"}}");
    write("loading", "", "old", "b");
    write("loading", "", "a");
    String path = "/v1/topics/loading?from=";
    String first = ids(events(path + "table", broker.authorization())).get(0);

    // when // then
    for (String start : List.of("table:", "resume:")) {
      assertThat(valuesOfEvents(events(path + start + first, broker.authorization())))
          .containsExactly("b", "a");
    }
  }

  @Test
  void shouldRefuseABadQueryBeforeAStreamBegins() throws Exception {
    for (String route : List.of("/records?", "/find?", "?")) {
      var answer =
          get(
              "/v1/topics/orders" + route + where("key = k"),
              broker.authorization(),
              "Accept",
              route.equals("?") ? EVENTS : "*/*");
      assertThat(answer.statusCode()).isEqualTo(400);
      assertThat(lines(answer).get(0))
          .contains("where, column 7: expected a text in single quotes");
    }
    for (String condition : List.of(" ", "key =")) {
      assertThat(broker.send("POST", "/v1/tickets", ticket(condition)).statusCode()).isEqualTo(400);
    }
  }

  private static String ticket(String condition) {
    return JsonObject.of(
            "topics",
            List.of("*"),
            "operations",
            List.of("all", "write-all-keys"),
            "where",
            condition)
        .encode();
  }

  @Test
  void shouldHoldATicketToItsConditionOnEveryRoute() throws Exception {
    // given
    String bearer = bearer("value.owner = 7");
    String any = where("key IS NOT NULL OR key IS NULL");

    // when
    List<String> read = lines(get("/v1/topics/orders/records?select=sum&" + any, bearer));
    List<String> events =
        lines(get("/v1/topics/orders?from=earliest&select=sum&" + any, bearer, "Accept", EVENTS));
    List<String> plain = lines(get("/v1/topics/orders?from=earliest", bearer, "Accept", EVENTS));

    // then
    assertThat(values(new JsonObject(read.get(0)))).containsExactly("{\"sum\":1}", "{\"sum\":3}");
    assertThat(valuesOfEvents(events)).containsExactly("{\"sum\":1}", "{\"sum\":3}");
    assertThat(valuesOfEvents(plain)).hasSize(2);
    assertThat(plain)
        .as("for pages that do not know it")
        .noneMatch(line -> line.contains("progress"));
    assertThat(valuesOfEvents(lines(get("/v1/topics/orders?from=table", bearer, "Accept", EVENTS))))
        .isEqualTo(valuesOfEvents(plain));
    for (String route : List.of("/v1/topics/orders/find", "/v1/cluster")) {
      assertThat(get(route, bearer).statusCode()).as(route).isIn(403, 404);
    }
    assertThat(lines(get("/v1/topics/orders/find", bearer)).get(0))
        .contains("with a ticket that limits records");
  }

  @Test
  void shouldWriteUnderAConditionWhereAnotherPartitionerHasPutTheKey() throws Exception {
    // given
    String topic = "/v1/topics/hashed";
    broker.post(topic, "{\"partitions\":3,\"settings\":{\"key.index.enable\":\"true\"}}");
    int usual = KeyHash.partitionFor(StandardCharsets.UTF_8.encode("k"), 3);
    broker.post(topic + "/records", ownedBy(7, (usual + 1) % 3));
    String write = topic + "/records?ifKeyOffset=";
    String next = "[{\"key\":\"k\",\"value\":\"next\"}]";

    // when
    HttpResponse<String> asAbsent = broker.send("POST", write + -1, next);
    broker.post(write + 0, next);

    // then
    assertThat(asAbsent.body()).contains("APPEND_CONDITION_FAILED", "\"actualOffset\":\"0\"");
    assertThat(broker.get(topic + "/keys/k").getString("value")).isEqualTo("next");
    broker.post(topic + "/records", ownedBy(8, usual));
    assertThat(broker.send("POST", write + 1, next).body()).contains("KEY_IN_SEVERAL_PARTITIONS");
  }

  @ParameterizedTest
  @ValueSource(strings = {"orders/keys/100%", "100%", "orders/records?where=key='%zz'"})
  void shouldNameAStrayPercentSign(String path) throws Exception {
    URI server = broker.uri("/");
    try (Socket socket = new Socket(server.getHost(), server.getPort())) {
      String request =
          "GET /v1/topics/%s HTTP/1.1\r\nHost: %s\r\nAuthorization: %s\r\nConnection: close\r\n\r\n"
              .formatted(path, server.getAuthority(), broker.authorization());
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      assertThat(socket.getInputStream())
          .asString(StandardCharsets.UTF_8)
          .startsWith("HTTP/1.1 400")
          .contains("write it as %25");
    }
  }

  @Test
  void shouldLookUpPartsOfAValueAndNothingThatATicketHides() throws Exception {
    // given
    String bearer = bearer("value.owner = 7");
    String keys = "/v1/topics/orders/keys/";

    // when
    JsonObject own = new JsonObject(lines(get(keys + "k2?select=sum", bearer)).get(0));
    HttpResponse<Stream<String>> hidden = get(keys + "k1", bearer);

    // then
    assertThat(own.getString("value")).isEqualTo("{\"sum\":3}");
    assertThat(own.getString("offset")).isEqualTo("2");
    assertThat(broker.get(keys + "k1?select=owner").getString("value")).isEqualTo("{\"owner\":8}");
    assertThat(hidden.statusCode()).isEqualTo(404);
    assertThat(lines(hidden)).isEqualTo(lines(get(keys + "never", bearer)));
    assertThat(lines(get(keys + "k2?select=a..b", bearer)).get(0)).contains("select, column 3");
  }

  @Test
  void shouldNotTellATicketOfHiddenRecordsInOtherPartitionsOrInAConflict() throws Exception {
    // given
    String topic = "/v1/topics/spread";
    broker.post(topic, "{\"partitions\":3,\"settings\":{\"key.index.enable\":\"true\"}}");
    int[] owners = {8, 7, 9};
    for (int partition = 0; partition < owners.length; partition++) {
      broker.post(topic + "/records", ownedBy(owners[partition], partition));
    }

    // when
    String one = bearer("value.owner = 7");
    JsonObject found = new JsonObject(lines(get(topic + "/keys/k", one)).get(0));

    // then
    assertThat(found.getInteger("partition")).isOne();
    assertThat(get(topic + "/keys/k", bearer("value.owner = 1")).statusCode()).isEqualTo(404);
    assertThat(lines(get(topic + "/keys/k", bearer("value.owner > 7"))).get(0))
        .contains("KEY_IN_SEVERAL_PARTITIONS", "[0, 2]");
    assertThat(conflict(topic, one, 0))
        .contains("\"actualOffset\":\"-1\"")
        .doesNotContain("at offset");
    assertThat(conflict(topic, one, 1)).contains("\"actualOffset\":\"0\"");
  }

  private static String bearer(String condition) throws Exception {
    return "Bearer " + broker.post("/v1/tickets", ticket(condition)).getString("ticket");
  }

  private static String ownedBy(int owner, int partition) {
    String value = JsonObject.of("owner", owner).encode();
    return JsonArray.of(JsonObject.of("key", "k", "value", value, "partition", partition)).encode();
  }

  /** The answer to a write that expects the key at an offset that it never had. */
  private static String conflict(String topic, String bearer, int partition) throws Exception {
    HttpResponse<String> answer =
        broker
            .http()
            .as(bearer)
            .send("POST", topic + "/records?ifKeyOffset=99", ownedBy(7, partition));
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(409);
    return answer.body();
  }
}
