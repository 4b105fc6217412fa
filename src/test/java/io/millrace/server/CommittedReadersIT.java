package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.Admin;
import io.millrace.client.BlockingConsumer;
import io.millrace.client.Consumer;
import io.millrace.client.GroupOffset;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.endpoint.Listener;
import io.millrace.endpoint.tcp.RawClient;
import io.millrace.model.TopicName;
import io.millrace.model.config.BrokerSettings;
import io.millrace.protocol.stream.message.Hello;
import io.millrace.protocol.stream.message.Records;
import io.millrace.record.BatchHeader;
import io.millrace.testing.Http;
import io.millrace.testing.SettingPairs;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.WebSocket;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Readers over HTTP, WebSocket and TCP of what Kafka's producer writes in transactions. */
@Timeout(120)
final class CommittedReadersIT {
  private static final String TOPIC = "payments";
  private static final long DEADLINE_S = 30;

  @TempDir Path data;
  private final BlockingQueue<String> seen = new LinkedBlockingQueue<>();
  private Vertx vertx;
  private WebSocketClient sockets; // Which are closed once nothing refers to it.
  private Server server;
  private KafkaProducer<String, String> producer;

  @BeforeEach
  void start() throws Exception {
    server = Server.open(BrokerSettings.of(SettingPairs.ofBroker(data)));
    vertx = Vertx.vertx();
    sockets = vertx.createWebSocketClient();
    Admin admin = Admin.create(vertx, Map.of("bootstrap.servers", tcp()));
    await(admin.createTopic(new TopicName(TOPIC), 1, Map.of(), false));
    Properties properties = new Properties();
    properties.put("bootstrap.servers", "localhost:" + server.port(Listener.KAFKA));
    properties.put("transactional.id", "a");
    producer = new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer());
    producer.initTransactions();
  }

  @AfterEach
  void stop() throws Exception {
    producer.close();
    await(vertx.close());
    server.close();
  }

  private String tcp() {
    return "localhost:" + server.port(Listener.TCP);
  }

  private static <T> T await(Future<T> future) throws Exception {
    return future.toCompletionStage().toCompletableFuture().get(DEADLINE_S, TimeUnit.SECONDS);
  }

  private void begin(String... values) {
    producer.beginTransaction();
    for (String value : values) {
      producer.send(new ProducerRecord<>(TOPIC, 0, null, value));
    }
    producer.flush();
  }

  private void commit(String... values) {
    begin(values);
    producer.commitTransaction();
  }

  private void abort(String... values) {
    begin(values);
    producer.abortTransaction();
  }

  private List<String> next(int count) throws InterruptedException {
    List<String> taken = new ArrayList<>();
    while (taken.size() < count) {
      taken.add(String.valueOf(seen.poll(DEADLINE_S, TimeUnit.SECONDS)));
    }
    return taken;
  }

  private JsonObject get(String query) throws Exception {
    HttpResponse<String> response =
        Http.at(server.port(Listener.HTTP))
            .send("GET", "/v1/topics/" + TOPIC + "/records?" + query);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return new JsonObject(response.body());
  }

  private static List<String> values(JsonArray records) {
    return records.stream().map(record -> ((JsonObject) record).getString("value")).toList();
  }

  @Test
  void shouldAnswerHttpReadsWithCommittedRecords() throws Exception {
    // given
    abort("0");
    commit("1", "2");
    abort("3");
    commit("4");
    begin("5");

    // when
    JsonObject all = get("offset=earliest");
    JsonObject afterAborted = get("offset=0&max=1");
    JsonObject atEnd = get("offset=latest");
    JsonObject uncommitted = get("offset=earliest&isolation=uncommitted");

    // then
    assertThat(values(all.getJsonArray("records"))).containsExactly("1", "2", "4");
    assertThat(all.getString("nextOffset")).isEqualTo(all.getString("endOffset")).isEqualTo("9");
    assertThat(all.containsKey("gaps")).isFalse();
    assertThat(values(afterAborted.getJsonArray("records"))).containsExactly("1");
    assertThat(atEnd.getString("nextOffset")).isEqualTo("9");
    assertThat(values(uncommitted.getJsonArray("records")))
        .containsExactly("0", "1", "2", "3", "4", "5");
    assertThat(uncommitted.getString("endOffset")).isEqualTo("10");
    producer.abortTransaction();
  }

  @Test
  void shouldWaitForCommittedRecordsOverHttp() throws Exception {
    // given
    abort("0");
    Future<JsonObject> waiting =
        vertx.executeBlocking(() -> get("offset=earliest&waitMs=30000"), false);

    // when
    abort("1");
    commit("2");

    // then
    assertThat(values(await(waiting).getJsonArray("records"))).containsExactly("2");
  }

  @Test
  void shouldStreamCommittedRecordsOverWebSocket() throws Exception {
    // given
    commit("1", "2");
    abort("3");
    begin("4");

    // when
    subscribe("", "\"creditRecords\":1000");

    // then
    assertThat(next(3)).containsExactly("1", "2", "caught up, lag 0");
    producer.commitTransaction();
    abort("5");
    commit("6");
    assertThat(next(2)).containsExactly("4", "6");
  }

  private WebSocket connect(String path) throws Exception {
    return await(
        sockets
            .webSocket()
            .textMessageHandler(text -> hear(new JsonObject(text)))
            .connect(server.port(Listener.HTTP), "localhost", path));
  }

  private WebSocket subscribe(String feature, String options) throws Exception {
    WebSocket socket = connect("/v1/stream");
    await(
        socket.writeTextMessage(
            "{\"type\":\"hello\",\"minVersion\":1,\"maxVersion\":1,\"clientId\":\"t\",\"features\":[\"%s\"]}"
                .formatted(feature)));
    await(
        socket.writeTextMessage(
            "{\"type\":\"subscribe\",\"streamId\":1,\"topics\":[\"payments\"],\"start\":\"earliest\",\"creditBytes\":1000000,%s}"
                .formatted(options)));
    return socket;
  }

  @Test
  void shouldStreamUncommittedRecordsOnRequest() throws Exception {
    // given
    abort("0");
    begin("1");
    String url = "/v1/topics/payments?from=earliest&isolation=uncommitted";

    // when
    subscribe("uncommitted", "\"creditRecords\":1000");
    List<String> inSession = next(3);
    connect(url);
    List<String> byUrl = next(3);
    HttpRequest request =
        Http.at(server.port(Listener.HTTP))
            .request(url)
            .header("Accept", "text/event-stream")
            .build();
    List<String> events;
    try (Stream<String> lines =
        Http.CLIENT.send(request, HttpResponse.BodyHandlers.ofLines()).body()) {
      lines
          .filter(line -> line.startsWith("data: "))
          .peek(line -> hear(new JsonObject(line.substring(6))))
          .anyMatch(line -> line.contains("caughtUp"));
      events = next(3);
    }

    // then
    assertThat(inSession).containsExactly("0", "1", "caught up, lag 0");
    assertThat(byUrl).isEqualTo(inSession);
    assertThat(events).isEqualTo(inSession);
    producer.abortTransaction();
  }

  @Test
  void shouldSendUncommittedBatchesWithoutMarkersOverTcp() throws Exception {
    // given
    abort("0");
    begin("1");
    try (RawClient client = new RawClient(server.port(Listener.TCP))) {
      // when
      client.send(new Hello(1, 1, "t", List.of("uncommitted")));
      client.subscribe(1, TOPIC, 1_000, 1_000_000);
      Records records = client.read(Records.class);

      // then
      assertThat(records.getNextOffset()).isEqualTo(3);
      assertThat(records.getCreditRecords()).isEqualTo(2);
      assertThat(BatchHeader.sizeBytes(records.getBatches(), 0))
          .isEqualTo(records.getBatches().remaining() / 2);
    }
    producer.abortTransaction();
  }

  @Test
  void shouldSpendNoCreditOnHiddenRecords() throws Exception {
    // given
    String[] many = "a b c d e f g h".split(" ");
    commit("1");
    abort(many);
    commit("2");
    abort(many);
    commit("3");
    try (RawClient client = RawClient.greeted(server.port(Listener.TCP))) {
      // when
      client.subscribe(1, TOPIC, 3, 1_000_000);

      // then
      long end = Long.parseLong(get("offset=latest").getString("endOffset"));
      assertThat(client.readUntil(end)).isPositive();
    }
  }

  @Test
  void shouldMoveAGroupPastHiddenRecords() throws Exception {
    // given
    commit("1");
    abort("2", "3");
    WebSocket socket =
        subscribe("", "\"creditRecords\":1,\"group\":\"g\",\"autoCommitIntervalMs\":100");
    assertThat(next(1)).containsExactly("1");

    // when
    await(
        socket.writeTextMessage(
            "{\"type\":\"credit\",\"streamId\":1,\"records\":1,\"bytes\":100}"));

    // then
    List<String> heard = new ArrayList<>();
    while (!heard.contains("committed 5")) {
      heard.addAll(next(1));
      assertThat(heard).doesNotContain("null");
    }
  }

  @Test
  void shouldLeaveAGroupOfTheJavaClientNoLagBehindHiddenRecords() throws Exception {
    // given
    commit("1");
    Map<String, String> member =
        Map.of(
            "bootstrap.servers",
            tcp(),
            "group.id",
            "g",
            "auto.offset.reset",
            "earliest",
            "auto.commit.interval.ms",
            "50");
    Admin admin = Admin.create(vertx, Map.of("bootstrap.servers", tcp()));
    try (BlockingConsumer consumer = BlockingConsumer.open(member)) {
      consumer.subscribe(Subscription.topics(TOPIC));
      while (consumer.poll(Duration.ofSeconds(1)).isEmpty()) {}

      // when
      abort("2", "3");

      // then
      List<GroupOffset> offsets = List.of();
      while (offsets.isEmpty() || offsets.get(0).lag() != 0 || offsets.get(0).endOffset() < 5) {
        consumer.poll(Duration.ofMillis(50));
        offsets = await(admin.groupOffsets("g", List.of()));
      }
    }
  }

  /** Keeps the messages that tell of records, or of their lack. */
  private void hear(JsonObject message) {
    switch (message.getString("type")) {
      case "records" -> seen.addAll(values(message.getJsonArray("records")));
      case "caughtUp" -> seen.add("caught up, lag " + message.getString("lagRecords"));
      case "committed" ->
          seen.add(
              "committed " + message.getJsonArray("offsets").getJsonObject(0).getString("offset"));
      case "gap", "error" -> seen.add(message.encode());
      default -> {}
    }
  }

  @Test
  void shouldStreamCommittedRecordsToTheJavaClient() throws Exception {
    // given
    abort("0");
    commit("1", "2");
    abort("3");
    begin("4");
    Consumer consumer = Consumer.create(vertx, Map.of("bootstrap.servers", tcp()));
    Consumer uncommitted =
        Consumer.create(
            vertx, Map.of("bootstrap.servers", tcp(), "isolation.level", "read_uncommitted"));
    BlockingQueue<String> all = new LinkedBlockingQueue<>();
    uncommitted.handler(record -> all.add(record.valueText()));
    consumer.handler(record -> seen.add(record.valueText()));
    consumer.gapHandler(gap -> seen.add(gap.toString()));
    consumer.caughtUpHandler(caughtUp -> seen.add("caught up, lag " + caughtUp.lagRecords()));

    // when
    await(consumer.subscribe(Subscription.topics(TOPIC).from(StartPosition.earliest())));
    await(uncommitted.subscribe(Subscription.topics(TOPIC).from(StartPosition.earliest())));

    // then
    for (String value : List.of("0", "1", "2", "3", "4")) {
      assertThat(all.poll(DEADLINE_S, TimeUnit.SECONDS)).isEqualTo(value);
    }
    assertThat(next(3)).containsExactly("1", "2", "caught up, lag 0");
    producer.commitTransaction();
    abort("5");
    commit("6");
    assertThat(next(2)).containsExactly("4", "6");
    await(consumer.close());
  }
}
