package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.client.BlockingConsumer;
import io.millrace.client.BlockingProducer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.SendCondition;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.endpoint.Listener;
import io.millrace.protocol.stream.ResumeToken;
import io.millrace.testing.Http;
import io.millrace.testing.Seeds;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tickets that limit records, fields and writes, on each endpoint. */
@Timeout(30)
final class TicketLimitsIT {
  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final JsonObject OF_ANN =
      JsonObject.of("writeKeyPrefixes", List.of("ann/"), "select", "n");
  private static final String LAST_KEY = "ann/last";

  private static GuardedBroker broker;

  @BeforeAll
  static void start(@TempDir Path data) {
    broker = new GuardedBroker(data);
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  private static String create(String topic, int partitions) throws Exception {
    String path = "/v1/topics/" + topic;
    broker.post(
        path,
        JsonObject.of("partitions", partitions, "settings", Map.of("key.index.enable", "true"))
            .encode());
    return path;
  }

  private static String ticket(JsonObject members) throws Exception {
    JsonObject usual =
        JsonObject.of("topics", List.of("*"), "operations", List.of("read", "write"));
    return broker.post("/v1/tickets", usual.mergeIn(members).encode()).getString("ticket");
  }

  private static HttpRequest.Builder request(String ticket, String path) {
    return broker.http().as("Bearer " + ticket).request(path);
  }

  /** The status and the body of the answer. */
  private static String send(String ticket, String method, String path, Object json)
      throws Exception {
    HttpResponse<String> answer = broker.http().as("Bearer " + ticket).send(method, path, json);
    return answer.statusCode() + " " + answer.body();
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  /** A stream of server-sent events. */
  private static final class Events implements AutoCloseable {
    private final Stream<String> body;
    private final Iterator<String> lines;

    Events(String ticket, String path) throws Exception {
      body =
          Http.CLIENT
              .send(
                  request(ticket, path).header("Accept", "text/event-stream").build(),
                  HttpResponse.BodyHandlers.ofLines())
              .body();
      lines = body.iterator();
    }

    /** All that is told until so many lines had a text, however timing cuts it into messages. */
    String until(String text, int times) {
      List<String> told = new ArrayList<>();
      String undecodable = "0";
      for (int seen = 0; seen < times && lines.hasNext(); ) {
        String line = lines.next().replaceFirst("^data: ", "");
        seen += line.contains(text) ? 1 : 0;
        if (line.startsWith("{")) {
          JsonObject message = new JsonObject(line);
          message.remove("resumeToken");
          switch (message.getString("type", "")) {
            case "records" ->
                message
                    .getJsonArray("records")
                    .forEach(one -> told.add(message.getInteger("partition") + " " + one));
            case "progress" -> undecodable = message.getString("undecodableRecords");
            case "subscribed", "caughtUp", "gap", "error", "" -> told.add(message.encode());
            default -> assertThat(line).contains("welcome");
          }
        }
      }
      // Once a stream has caught up, the count comes by the clock.
      return told.stream().sorted().toList() + (text.equals("caughtUp") ? undecodable : "");
    }

    @Override
    public void close() {
      body.close();
    }
  }

  /** A question about the topic at a path. */
  private interface Question {
    String answerOf(String topic) throws Exception;
  }

  /** Requires equal answers but for the topics' names and ids, and returns them. */
  private static String assertAlike(List<String> topics, String what, Question question)
      throws Exception {
    List<String> answers = new ArrayList<>();
    for (String topic : topics) {
      answers.add(question.answerOf(topic).replaceAll("twin-[ab]|\"topicId\":\"[^\"]*\"", ""));
    }
    assertThat(answers.get(0)).as(what).isEqualTo(answers.get(1));
    return answers.get(0);
  }

  static IntStream seeds() {
    // The second half of each dozen has a history index.
    return IntStream.range(0, Seeds.count(12)).filter(seed -> seed % Seeds.sample(7, 1) == 0);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void shouldAnswerAlikeWhateverTheHiddenRecordsHold(int seed) throws Exception {
    // given
    TwinTopics twins = new TwinTopics(seed, Seeds.random(seed));
    String ticket = ticket(twins.limits());
    List<String> topics =
        List.of(
            create("twin-a" + seed, TwinTopics.PARTITIONS),
            create("twin-b" + seed, TwinTopics.PARTITIONS));

    for (String topic : topics) {
      String settings =
          JsonObject.of("settings", Map.of("key.history.enable", "" + (seed % 12 >= 6))).encode();
      assertThat(broker.send("PATCH", topic, settings).statusCode()).isEqualTo(200);
    }

    // when
    for (String from : List.of("latest", "table")) {
      assertThat(writeAndFollow(ticket, topics, from, twins)).contains(LAST_KEY);
    }

    // then
    for (int round = 0; round < 6; round++) {
      String select = "select=" + twins.selection();
      String query = select + "&where=" + encoded(twins.condition());
      String key = twins.key();
      int partition = round % TwinTopics.PARTITIONS;
      String read = "/records?partition=%s&max=%s&%s".formatted(partition, 1 + 4 * round, query);
      for (String path : List.of(read, "/keys/" + encoded(key) + "?" + select)) {
        assertThat(assertAlike(topics, path, topic -> send(ticket, "GET", topic + path, "")))
            .doesNotContain("INVALID_REQUEST");
      }
      for (String direction : List.of("backward", "forward")) {
        String path =
            "/history/%s?direction=%s&limit=%s&%s"
                .formatted(encoded(key), direction, 1 + round, select);
        assertThat(
                assertAlike(
                    topics, path, topic -> withOffsets(send(ticket, "GET", topic + path, ""))))
            .containsAnyOf("\"more\"", "the ticket selects only");
      }
      for (String path :
          List.of("?from=earliest&" + query, "?from=table&" + query, "?from=last:2&" + query)) {
        assertThat(assertAlike(topics, path, topic -> caughtUp(ticket, topic + path)))
            .containsAnyOf("caughtUp", "the ticket selects only");
      }
      JsonObject record = JsonObject.of("key", key, "value", "x", "partition", partition);
      assertThat(
              assertAlike(
                  topics,
                  key,
                  topic -> send(ticket, "POST", topic + "/records?ifKeyOffset=999", record)))
          .startsWith(key.startsWith("ann/") ? "409" : "403");
    }
  }

  /** A page with the offsets of its cursors in their place, since those name the topic's id. */
  private static String withOffsets(String page) {
    return Pattern.compile("\"(?:next|previous)\":\"([^\"]+)\"")
        .matcher(page)
        .replaceAll(
            cursor ->
                ResumeToken.parse(cursor.group(1)).positions().stream()
                    .map(ResumeToken.Position::nextOffset)
                    .toList()
                    .toString());
  }

  private static String caughtUp(String ticket, String path) throws Exception {
    try (Events events = new Events(ticket, path)) {
      return events.until("caughtUp", 1);
    }
  }

  /** Writes more records while a stream is open on each topic, and returns what both get. */
  private static String writeAndFollow(
      String ticket, List<String> topics, String from, TwinTopics twins) throws Exception {
    long nowMs = System.currentTimeMillis();
    List<JsonArray> records = twins.records(nowMs);
    for (int partition = 0; partition < TwinTopics.PARTITIONS; partition++) {
      JsonObject last =
          JsonObject.of(
              "key",
              LAST_KEY,
              "value",
              "{\"owner\":\"ann\",\"n\":1}",
              "partition",
              partition,
              "timestampMs",
              nowMs);
      records.forEach(all -> all.add(last));
    }
    String path = "?from=" + from + "&where=" + encoded("value.n > 0");
    return assertAlike(
        topics,
        path,
        topic -> {
          try (Events events = new Events(ticket, topic + path)) {
            String before = events.until("caughtUp", 1);
            broker.post(topic + "/records", records.get(topics.indexOf(topic)).encode());
            return before + events.until(LAST_KEY, TwinTopics.PARTITIONS);
          }
        });
  }

  @Test
  void shouldWriteNothingOfARequestWithAnotherKey() throws Exception {
    // given
    String records = create("written", 1) + "/records";
    String ticket = ticket(OF_ANN);
    JsonObject own = JsonObject.of("key", "ann/1", "value", "x");

    // when
    for (String key : new String[] {"bob/1", "ann", "", null}) {
      JsonArray mixed = JsonArray.of(own, JsonObject.of("key", key, "value", null));
      for (String query : List.of("", "?acks=0", "?ifEndOffset=0", "?ifKeyOffset=-1")) {
        assertThat(send(ticket, "POST", records + query, mixed))
            .startsWith("403")
            .contains("record 1", "writeKeyPrefixes");
      }
      assertThat(send(ticket, "POST", "/v1/transactions", transaction(mixed))).startsWith("403");
    }

    // then
    assertThat(send(ticket, "POST", records + "?ifEndOffset=0", own)).startsWith("200");
    assertThat(send(ticket, "POST", records, own)).startsWith("200");
    JsonObject transaction = transaction(JsonArray.of(own));
    assertThat(send(ticket, "POST", "/v1/transactions", transaction)).startsWith("200");
    transaction.put("transactionalId", "id").put("commitId", "1");
    assertThat(send(ticket, "POST", "/v1/transactions", transaction))
        .contains("with a ticket; send the transaction without an id");
    String limitsReading = ticket(JsonObject.of("keyPrefixes", List.of("bob/")));
    assertThat(send(limitsReading, "POST", records, own)).startsWith("403");
    assertThat(send(limitsReading, "POST", records, JsonObject.of("key", "bob/1", "value", "x")))
        .startsWith("200");
    String writesAll =
        ticket(
            JsonObject.of("keyPrefixes", List.of("bob/"), "operations", List.of("write-all-keys")));
    assertThat(send(writesAll, "POST", records, own)).startsWith("200");
  }

  private static JsonObject transaction(JsonArray records) {
    return JsonObject.of(
        "topics", JsonArray.of(JsonObject.of("topic", "written", "records", records)));
  }

  @Test
  void shouldLeaveTheTopicAndItsSchemaToItsOwner() throws Exception {
    // given
    String topic = create("owned", 1);
    String versions = "/registry/subjects/owned-value/versions";
    JsonObject schema = JsonObject.of("schema", "\"string\"");
    JsonObject all = JsonObject.of("operations", List.of("all"));

    // then
    assertThat(send(ticket(JsonObject.of()), "POST", versions, schema)).startsWith("403");
    Map<String, Object> limits =
        Map.of(
            "keyPrefixes",
            List.of("a"),
            "writeKeyPrefixes",
            List.of("a"),
            "where",
            "key = 1",
            "select",
            "n");
    for (Map.Entry<String, Object> limit : limits.entrySet()) {
      JsonObject limited = all.copy().put(limit.getKey(), limit.getValue());
      if (limited.containsKey("where")) {
        limited.put("operations", List.of("all", "write-all-keys"));
      }
      String ticket = ticket(limited);
      assertThat(send(ticket, "POST", versions, schema)).startsWith("403");
      assertThat(send(ticket, "DELETE", topic, "")).startsWith("403").contains("with this ticket");
    }
    assertThat(send(ticket(all), "POST", versions, schema)).startsWith("200");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'select':' '",
        "'select':null",
        "'select':[]",
        "'select':'a..b'",
        "'writeKeyPrefixes':[]",
        "'writeKeyPrefixes':['']",
        "'writeKeyPrefixes':null"
      })
  void shouldRefuseALimitThatIsEmptyOrInvalid(String member) throws Exception {
    String body = "{'topics':['t'],'operations':['read','write']," + member + "}";
    assertThat(broker.send("POST", "/v1/tickets", body.replace('\'', '"')).statusCode())
        .isEqualTo(400);
  }

  @Test
  void shouldHoldTheJavaClientToItsTicketAndKeepItsView() throws Exception {
    // given
    create("viewed", 1);
    Map<String, String> settings =
        Map.of(
            "bootstrap.servers",
            broker.address(Listener.TCP),
            "sasl.oauthbearer.token",
            ticket(OF_ANN));
    ProducerRecord foreign = ProducerRecord.ofText("viewed", "bob/1", "x");
    try (BlockingProducer producer = BlockingProducer.open(settings);
        BlockingConsumer view = BlockingConsumer.open(settings)) {
      view.subscribe(
          Subscription.topics("viewed").from(StartPosition.table()).where("value.n = 0"));

      // when
      for (int n = 0; n < 2; n++) {
        String value = JsonObject.of("n", n, "pay", 5).encode();
        producer.sendIf(
            SendCondition.keyOffset(n - 1L),
            List.of(ProducerRecord.ofText("viewed", "ann/1", value)));
      }

      // then
      assertThat(view.poll(PATIENCE, 1).get(0).valueText()).isEqualTo("{\"n\":0}");
      assertThat(view.poll(PATIENCE, 1).get(0).valueText()).isNull();
      assertThatThrownBy(() -> producer.sendIf(SendCondition.keyOffset(-1), List.of(foreign)))
          .hasMessageContaining("writeKeyPrefixes");
      assertThatThrownBy(() -> producer.send(foreign).join())
          .hasMessageContaining("with a ticket that limits records");
    }
  }

  /** The log-in of a Kafka client with the ticket in its JAAS options. */
  public static final class TicketLogin implements AuthenticateCallbackHandler {
    private String ticket;

    @Override
    public void configure(
        Map<String, ?> settings, String mechanism, List<AppConfigurationEntry> jaas) {
      ticket = (String) jaas.get(0).getOptions().get("ticket");
    }

    @Override
    public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
      if (!(callbacks[0] instanceof OAuthBearerTokenCallback login)) {
        throw new UnsupportedCallbackException(callbacks[0]);
      }
      long nowMs = System.currentTimeMillis();
      login.token(new BasicOAuthBearerToken(ticket, Set.of(), nowMs + 3_600_000, "admin", nowMs));
    }

    @Override
    public void close() {}
  }

  @Test
  void shouldRefuseKafkasBatchesBothWays() throws Exception {
    // given
    create("batched", 1);
    Properties settings = broker.kafkaSettings();
    settings.put("sasl.mechanism", "OAUTHBEARER");
    settings.put("sasl.login.callback.handler.class", TicketLogin.class);
    settings.put(
        "sasl.jaas.config",
        "%s required ticket=\"%s\";"
            .formatted(OAuthBearerLoginModule.class.getName(), ticket(OF_ANN)));
    try (var producer =
            new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        var consumer =
            new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      // when
      var sent =
          producer.send(
              new org.apache.kafka.clients.producer.ProducerRecord<>("batched", "bob/1", "x"));
      consumer.assign(List.of(new TopicPartition("batched", 0)));

      // then
      assertThatThrownBy(sent::get).hasCauseInstanceOf(TopicAuthorizationException.class);
      assertThatThrownBy(() -> consumer.poll(PATIENCE))
          .isInstanceOf(TopicAuthorizationException.class);
    }
  }

  @Test
  void shouldHideBaggageOnEveryRoute() throws Exception {
    // given
    String topic = create("traced", 1);
    JsonArray headers =
        JsonArray.of(
            JsonObject.of("name", "baggage", "value", "tier=gold"),
            JsonObject.of("name", "traceparent", "value", "00"));
    broker.post(
        topic + "/records", JsonObject.of("key", "k", "value", "v", "headers", headers).encode());
    String ticket = ticket(JsonObject.of());

    // when // then
    for (String route : List.of("/records?offset=0", "/keys/k", "/find")) {
      assertThat(send(ticket, "GET", topic + route, ""))
          .as(route)
          .contains("traceparent")
          .doesNotContain("gold");
    }
    assertThat(send(ticket, "GET", topic + "/find?match=gold", ""))
        .startsWith("200")
        .doesNotContain("traceparent");
    try (Events events = new Events(ticket, topic + "?from=earliest")) {
      assertThat(events.until("traceparent", 1)).contains("traceparent").doesNotContain("gold");
    }
    assertThat(broker.get(topic + "/records?offset=0").encode()).contains("tier=gold");
  }
}
