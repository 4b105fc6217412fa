package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.BlockingQueueWorker;
import io.millrace.client.QueueRecord;
import io.millrace.endpoint.Listener;
import io.millrace.model.config.OwnShareSettings;
import io.millrace.testing.Await;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The defaults of new queues. Each test has a topic and a queue of one name. */
class QueueDefaultsIT {
  private static final long DAY_MS = Duration.ofDays(1).toMillis();

  private static GuardedBroker broker;

  @BeforeAll
  static void start(@TempDir Path data) {
    broker = new GuardedBroker(data);
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  private static void create(String topic) throws Exception {
    broker.post("/v1/topics/" + topic, "{\"partitions\":1}");
  }

  private static void write(String topic, String value, long inMs) throws Exception {
    JsonObject record = JsonObject.of("value", value);
    if (inMs > 0) {
      String due = Long.toString(System.currentTimeMillis() + inMs);
      record.put("headers", JsonArray.of(JsonObject.of("name", "deliver-at", "value", due)));
    }
    broker.post("/v1/topics/" + topic + "/records", record.encode());
  }

  private static List<String> take(String name) throws Exception {
    JsonObject body = JsonObject.of("topics", List.of(name), "maxRecords", 10, "waitMs", 20_000);
    return broker
        .post("/v1/queues/" + name + "/take", body.encode())
        .getJsonArray("records")
        .stream()
        .map(each -> ((JsonObject) each).getString("value"))
        .toList();
  }

  private static void configure(String queue, String name, String value) throws Exception {
    String body = JsonObject.of("settings", Map.of(name, value)).encode();
    assertThat(broker.send("PATCH", "/v1/queues/" + queue, body).statusCode()).isEqualTo(200);
  }

  private static Map<String, Object> settings(String queue) throws Exception {
    return broker.get("/v1/queues/" + queue).getJsonObject("settings").getMap();
  }

  private static BlockingQueueWorker worker(String name, Map<String, String> more)
      throws Exception {
    Map<String, String> settings = new HashMap<>(more);
    settings.put("group.id", name);
    settings.put("bootstrap.servers", broker.address(Listener.TCP));
    settings.put("sasl.jaas.config", broker.kafkaSettings().getProperty("sasl.jaas.config"));
    BlockingQueueWorker worker = BlockingQueueWorker.open(settings);
    worker.subscribe(List.of(name));
    return worker;
  }

  @Test
  void shouldRunEarlierJobsButNoneThatIsAbortedOrNotDue() throws Exception {
    // given
    create("first");
    try (var producer = broker.openTransaction("first", "first", 2)) {
      producer.abortTransaction();
    }
    write("first", "in a month", 30 * DAY_MS);
    write("first", "now", 0);

    // when
    try (BlockingQueueWorker worker = worker("first", Map.of())) {
      // then
      assertThat(worker.poll(Await.LIMIT)).map(QueueRecord::valueText).containsExactly("now");
    }
    assertThat(settings("first")).containsAllEntriesOf(OwnShareSettings.OF_NEW_QUEUES);
    assertThat(broker.get("/v1/queues/first").encode())
        .contains("\"dead\":\"0\"", "\"delayed\":\"1\"")
        .doesNotContain("keeps records");
  }

  @Test
  void shouldMakeADeadLetterOfAJobThatWouldExpireUnrun() throws Exception {
    // given
    create("late");
    broker.post(
        "/v1/topics/late.dead",
        "{\"settings\":{\"errors.deadletterqueue.group.enable\":\"true\"}}");
    configure("late", "errors.deadletterqueue.topic.name", "late.dead");
    write("late", "next year", 365 * DAY_MS);
    write("late", "now", 0);

    // when
    assertThat(take("late")).containsExactly("now");

    // then
    assertThat(
            broker.get("/v1/topics/late.dead/records?partition=0&offset=0&waitMs=20000").encode())
        .contains("next year", "retention ends before");
  }

  @Test
  void shouldKeepAStartThatTheWorkerOrTheOperatorHasGiven() throws Exception {
    // given
    for (String name : List.of("asked", "set")) {
      create(name);
      write(name, "history", 0);
    }
    configure("set", "share.auto.offset.reset", "latest");
    configure("asked", "share.order", "key");

    // when
    worker("asked", Map.of("auto.offset.reset", "latest")).close();
    worker("set", Map.of()).close();

    // then
    for (String name : List.of("asked", "set")) {
      write(name, "new", 0);
      assertThat(take(name)).containsExactly("new");
      assertThat(settings(name)).containsEntry("share.schedule.enable", "true");
    }
  }

  @Test
  void shouldLeaveAQueueOfKafkasConsumerAsItIs() throws Exception {
    // given
    create("kafka");
    write("kafka", "history", 0);
    Properties client = broker.kafkaSettings();
    client.put("group.id", "kafka");
    try (var consumer =
        new KafkaShareConsumer<>(client, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("kafka"));
      Await.until(
          "the queue has begun",
          () -> {
            assertThat(consumer.poll(Duration.ofMillis(50))).isEmpty();
            return broker.get("/v1/groups").encode().contains("\"kafka\"")
                && !broker.get("/v1/queues/kafka").getJsonArray("partitions").isEmpty();
          });
    }

    // when
    write("kafka", "scheduled", DAY_MS);

    // then
    assertThat(take("kafka")).containsExactly("scheduled");
    assertThat(settings("kafka")).isEmpty();
    configure("kafka", "share.schedule.enable", "true");
    write("kafka", "tomorrow", DAY_MS);
    write("kafka", "now", 0);
    assertThat(take("kafka")).as("after the guide's command").containsExactly("now");
  }

  @Test
  void shouldKeepAStartThatWasSetAfterItsDefault() throws Exception {
    // given
    create("chosen");
    write("chosen", "history", 0);
    configure("chosen", "share.order", "key");
    configure("chosen", "share.auto.offset.reset", "earliest");

    // when
    worker("chosen", Map.of("auto.offset.reset", "latest")).close();

    // then
    try (BlockingQueueWorker worker = worker("chosen", Map.of())) {
      assertThat(worker.poll(Await.LIMIT)).map(QueueRecord::valueText).containsExactly("history");
    }
    assertThat(broker.send("DELETE", "/v1/groups/chosen", "").statusCode()).isLessThan(300);
    assertThat(settings("chosen")).containsOnlyKeys("share.order", "share.auto.offset.reset");
  }

  @Test
  void shouldStartAtTheEndForAnExplicitFalse() throws Exception {
    // given
    create("end");
    write("end", "history", 0);

    // when
    JsonObject first =
        broker.post("/v1/queues/end/take", "{\"topics\":[\"end\"],\"fromEarliest\":false}");
    write("end", "new", 0);

    // then
    assertThat(first.getJsonArray("records")).isEmpty();
    assertThat(take("end")).containsExactly("new");
    assertThat(settings("end")).doesNotContainKey("share.auto.offset.reset");
  }

  @Test
  void shouldNotDeleteAQueueThatAnHttpWorkerPolls() throws Exception {
    // given
    create("polled");
    write("polled", "job", 0);
    take("polled");

    // when
    String refusal = broker.send("DELETE", "/v1/groups/polled", "").body();

    // then
    assertThat(refusal).contains("NON_EMPTY_GROUP", "in use by an HTTP worker");
    assertThat(settings("polled")).containsAllEntriesOf(OwnShareSettings.OF_NEW_QUEUES);
  }

  @Test
  void shouldCountOnlyARenewalThatHoldsAsUseOverHttp() throws Exception {
    // given
    create("long");
    write("long", "job", 0);
    try (BlockingQueueWorker worker = worker("long", Map.of())) {
      assertThat(worker.poll(Await.LIMIT)).hasSize(1);
      assertThat(renew("long", 2)).as("refused").hasSize(1);
      assertThat(isUsedOverHttp("long")).isFalse();

      // when
      assertThat(renew("long", 1)).as("refused").isEmpty();

      // then
      Await.until("the renewal counts as use", () -> isUsedOverHttp("long"));
    }
  }

  private static JsonArray renew(String name, int deliveryCount) throws Exception {
    JsonObject item =
        JsonObject.of(
            "topic",
            name,
            "partition",
            0,
            "first",
            "0",
            "deliveryCount",
            deliveryCount,
            "type",
            "renew");
    return broker
        .post("/v1/queues/" + name + "/acknowledge", JsonObject.of("items", List.of(item)).encode())
        .getJsonArray("refused");
  }

  private static boolean isUsedOverHttp(String queue) throws Exception {
    return broker.send("DELETE", "/v1/groups/" + queue, "").body().contains("by an HTTP worker");
  }

  @Test
  void shouldRemoveTheDefaultsWithTheirQueue() throws Exception {
    // given
    create("brief");
    worker("brief", Map.of()).close();

    // when
    assertThat(broker.send("DELETE", "/v1/groups/brief", "").statusCode()).isLessThan(300);

    // then
    assertThat(broker.send("GET", "/v1/queues/brief", "").statusCode()).isEqualTo(404);
  }
}
