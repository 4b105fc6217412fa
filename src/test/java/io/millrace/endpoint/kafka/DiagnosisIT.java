package io.millrace.endpoint.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.TerminalRun;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.LongRun;
import io.millrace.testing.ScrapedMetrics;
import io.vertx.core.json.JsonObject;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Faults made on purpose, and what the broker says of them: by HTTP, and by the command line, whose
 * advice is followed.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DiagnosisIT {
  @TempDir private static Path data;
  private static KafkaBroker broker;
  private static Admin admin;

  @BeforeAll
  static void start() {
    broker =
        new KafkaBroker(
            data,
            "http.port",
            "0",
            "tcp.port",
            "0",
            "problem.delay.ms",
            "0",
            "metrics.group.interval.ms",
            "100",
            "group.initial.rebalance.delay.ms",
            "0",
            "offsets.topic.num.partitions",
            "1",
            "transaction.state.log.num.partitions",
            "1");
    admin = broker.admin();
  }

  @AfterAll
  static void stop() {
    admin.close();
    broker.close();
  }

  private static void create(String topic, int partitions, Map<String, String> settings) {
    KafkaBroker.await(
        admin
            .createTopics(List.of(new NewTopic(topic, partitions, (short) 1).configs(settings)))
            .all());
  }

  private static KafkaConsumer<String, String> consumer(String name, String topic) {
    return consumer(name, topic, "read_uncommitted");
  }

  private static KafkaConsumer<String, String> consumer(
      String name, String topic, String isolation) {
    Properties properties = broker.client();
    properties.put("isolation.level", isolation);
    properties.put("client.id", name);
    properties.put("group.id", "of-" + topic);
    properties.put("auto.offset.reset", "earliest");
    properties.put("enable.auto.commit", "false");
    properties.put("max.poll.records", "1");
    KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(topic));
    return consumer;
  }

  private static KafkaProducer<String, String> producer(String... more) {
    Properties properties = broker.client();
    for (int i = 0; i < more.length; i += 2) {
      properties.put(more[i], more[i + 1]);
    }
    return new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer());
  }

  private static JsonObject get(String path) throws Exception {
    HttpResponse<String> response = Http.at(broker.httpPort()).send("GET", path);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return new JsonObject(response.body());
  }

  /** The cause by HTTP; the command line says it, too, with a command that can be run. */
  private static String why(String subject) throws Exception {
    String cause =
        get("/v1/why?about=" + URLEncoder.encode(subject, StandardCharsets.UTF_8))
            .getString("cause");
    List<String> words = new ArrayList<>(List.of("why", "-b", "127.0.0.1:" + broker.tcpPort()));
    words.addAll(List.of(subject.split(" ")));
    explain(words);
    return cause;
  }

  /**
   * The first answer that has this text. A node examines groups and transactions for less than a
   * second, and answers without those that it has not reached.
   */
  private static String awaitText(String text, Callable<String> question) {
    return Await.until(
        () -> {
          String answer = question.call();
          Await.require(answer.contains(text), answer);
          return answer;
        });
  }

  /** What the command says; it ends with a command that works when it is pasted. */
  private static String explain(List<String> words) throws Exception {
    List<String> lines = TerminalRun.run(words.toArray(new String[0])).lines().toList();
    if (lines.size() > 1) {
      assertThat(lines.get(1)).startsWith("Why: ");
      assertThat(lines)
          .anyMatch(line -> line.matches("Manual: /docs/\\S+\\.html#\\S+ on any node's HTTP port"));
      assertThat(lines).anyMatch(line -> line.startsWith("To do: "));
      assertThat(TerminalRun.paste(lines.get(lines.size() - 1).strip())).isNotEmpty();
    }
    return String.join("\n", lines);
  }

  /** Reads one record and commits it. */
  private static void readOne(KafkaConsumer<String, String> consumer) {
    KafkaCluster.until("a record comes", () -> !consumer.poll(Duration.ofMillis(50)).isEmpty());
    consumer.commitSync();
  }

  @Test
  void shouldNameAMemberThatIsSlowAndThenHasStopped() throws Exception {
    // given
    create("flights", 2, Map.of());
    try (KafkaProducer<String, String> producer = producer();
        KafkaConsumer<String, String> quick = consumer("quick", "flights");
        KafkaConsumer<String, String> slow = consumer("slow", "flights")) {
      KafkaCluster.until(
          "each has a partition",
          () -> {
            quick.poll(Duration.ofMillis(20));
            slow.poll(Duration.ofMillis(20));
            return quick.assignment().size() == 1 && slow.assignment().size() == 1;
          });
      producer.send(
          new ProducerRecord<>(
              "flights", quick.assignment().iterator().next().partition(), null, "1"));
      for (int i = 0; i < 3; i++) {
        producer.send(
            new ProducerRecord<>(
                "flights", slow.assignment().iterator().next().partition(), null, "" + i));
      }
      producer.flush();
      readOne(quick);

      // when // then: a periodic look between its commit and the question would find it stopped
      KafkaCluster.until(
          "it is known to be slow",
          () -> {
            producer
                .send(
                    new ProducerRecord<>(
                        "flights", slow.assignment().iterator().next().partition(), null, "more"))
                .get();
            readOne(slow);
            return why("group of-flights")
                .startsWith("One of its 2 members is slow: slow at 127.0.0.1 ");
          });
      // Answers are kept for a while; another look sees what has not moved.
      KafkaCluster.until(
          "it is known to have stopped",
          () -> get("/v1/problems").encode().matches(".*slow at .*has stalled.*"));
      assertThat(get("/v1/problems").getString("sentence"))
          .startsWith("Every partition is served.");
    }
  }

  @Test
  @LongRun
  void shouldNameTheRecordAtWhichAMemberIsStuckWhileItCommitsOtherPartitions() throws Exception {
    // given
    create("parcels", 3, Map.of());
    try (KafkaProducer<String, String> producer = producer();
        KafkaConsumer<String, String> packer = consumer("packer", "parcels")) {
      KafkaCluster.until(
          "it is a member",
          () -> packer.poll(Duration.ofMillis(20)).isEmpty() && !packer.assignment().isEmpty());
      Map<TopicPartition, OffsetAndMetadata> done = new HashMap<>();
      for (int i = 0; i < 3; i++) {
        send(producer, "parcels", i, i == 2 ? 200 : 5);
        done.put(new TopicPartition("parcels", i), new OffsetAndMetadata(i == 2 ? 141 : 5));
      }
      packer.pause(packer.assignment());

      // when
      packer.commitSync(done);

      // then
      String stuck = "packer at 127.0.0.1 is stuck in parcels 2 at offset 141:";
      String path = "/v1/why?about=group+of-parcels";
      JsonObject problem = new JsonObject(awaitText(stuck, () -> get(path).encode()));
      assertThat(problem.getJsonObject("record").encode())
          .isEqualTo("{\"topic\":\"parcels\",\"partition\":2,\"offset\":\"141\"}");
      assertThat(awaitText(stuck, () -> why("group of-parcels")))
          .startsWith(stuck)
          .endsWith("2 other partitions.");
      String show = problem.getString("todo").replaceAll(".*'(millrace .*)' shows.*", "$1");
      assertThat(TerminalRun.paste(show + " -b 127.0.0.1:" + broker.tcpPort())).startsWith("2@141");
    }
  }

  @Test
  void shouldSayWhyAGroupHasNoMembers() throws Exception {
    // given
    create("crews", 1, Map.of());
    try (KafkaProducer<String, String> producer = producer()) {
      producer.send(new ProducerRecord<>("crews", "1"));
      producer.send(new ProducerRecord<>("crews", "2"));
    }

    // when
    try (KafkaConsumer<String, String> consumer = consumer("last", "crews")) {
      readOne(consumer);
    }

    // then
    KafkaCluster.until(
        "it has left",
        () -> why("group of-crews").matches("Member last-.* left.*has been empty since then."));
    assertThat(get("/v1/events").encode()).contains("of-crews: member last-");
  }

  @Test
  void shouldNameTheMemberThatARebalanceWaitsFor() throws Exception {
    // given
    create("gates", 1, Map.of());
    try (KafkaConsumer<String, String> other = consumer("other", "gates");
        KafkaConsumer<String, String> hanging = consumer("hanging", "gates")) {
      KafkaCluster.until(
          "it is a member",
          () -> {
            hanging.poll(Duration.ofMillis(20));
            return !hanging.assignment().isEmpty();
          });

      // when
      other.poll(Duration.ofMillis(200));

      // then
      String cause =
          awaitText(
              "waiting for member hanging-",
              () -> {
                other.poll(Duration.ofMillis(20));
                return why("group of-gates");
              });
      assertThat(cause).contains("other");
    }
  }

  @Test
  void shouldNameTheProducerOfATransactionThatHangs() throws Exception {
    // given
    create("fees", 1, Map.of());
    try (KafkaProducer<String, String> producer = producer("transactional.id", "fee-writer")) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("fees", "1"));
      producer.flush();

      // when // then
      awaitText("producer fee-writer", () -> why("topic fees"));
      producer.abortTransaction();
    }
  }

  private static void send(
      KafkaProducer<String, String> producer, String topic, int partition, int count) {
    for (int i = 0; i < count; i++) {
      producer.send(new ProducerRecord<>(topic, partition, null, "" + i));
    }
    producer.flush();
  }

  private static void commit(String topic, int partitions, long offset) {
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    for (int i = 0; i < partitions; i++) {
      offsets.put(new TopicPartition(topic, i), new OffsetAndMetadata(offset));
    }
    KafkaBroker.await(admin.alterConsumerGroupOffsets("of-" + topic, offsets).all());
  }

  /** A group in the list of all, once the list that is kept for a while has its figures. */
  private static JsonObject listed(String group, String member) throws Exception {
    List<JsonObject> found = new ArrayList<>();
    KafkaCluster.until(
        "the list has the " + member + " of " + group,
        () -> {
          get("/v1/groups").getJsonArray("groups").stream()
              .map(JsonObject.class::cast)
              .filter(each -> each.getString("name").equals(group) && each.containsKey(member))
              .forEach(found::add);
          return !found.isEmpty();
        });
    return found.get(0);
  }

  private static Map<String, Double> metrics() throws Exception {
    return ScrapedMetrics.values(broker.httpPort());
  }

  @Test
  void shouldMeasureRequestsWithTheirErrorsAndTheDisk() throws Exception {
    // given
    create("tiny", 1, Map.of("max.message.bytes", "1024"));
    Map<String, Double> before = metrics();
    String tcp = " -b 127.0.0.1:" + broker.tcpPort();

    // when
    try (KafkaProducer<String, String> producer = producer()) {
      KafkaBroker.await(producer.send(new ProducerRecord<>("tiny", "1")));
      assertThatThrownBy(producer.send(new ProducerRecord<>("tiny", "x".repeat(2_000)))::get)
          .hasMessageContaining("RecordTooLarge");
    }
    assertThatThrownBy(() -> create("tiny", 1, Map.of())).hasMessageContaining("TopicExists");
    TerminalRun.run(("topic create counted" + tcp).split(" "));
    assertThatThrownBy(() -> TerminalRun.run(("topic create tiny" + tcp).split(" ")))
        .hasMessageContaining("exists");

    // then
    Map<String, Double> after = metrics();
    Map<String, Double> grown = new HashMap<>();
    after.forEach(
        (series, value) ->
            grown.put(
                series.replace("millrace_request_", "").replace("\"", ""),
                value - before.getOrDefault(series, 0.0)));
    assertThat(grown)
        .containsEntry("duration_seconds_count{api=Produce,listener=kafka}", 2.0)
        .containsEntry("duration_seconds_count{api=CreateTopic,listener=tcp}", 2.0)
        .containsEntry("errors_total{api=Produce,error=MESSAGE_TOO_LARGE,listener=kafka}", 1.0)
        .containsEntry(
            "errors_total{api=CreateTopics,error=TOPIC_ALREADY_EXISTS,listener=kafka}", 1.0)
        .containsEntry(
            "errors_total{api=CreateTopic,error=TOPIC_ALREADY_EXISTS,listener=tcp}", 1.0);
    assertThat(grown.get("duration_seconds_sum{api=Produce,listener=kafka}")).isPositive();
    assertThat(after.get("millrace_disk_free_bytes"))
        .isPositive()
        .isLessThan(after.get("millrace_disk_total_bytes"));
  }

  @Test
  void shouldShowOneLagEverywhere() throws Exception {
    // given
    create("seats", 1, Map.of());
    try (KafkaProducer<String, String> plain = producer();
        KafkaProducer<String, String> open = producer("transactional.id", "seat-writer")) {
      send(plain, "seats", 0, 75);
      KafkaBroker.await(
          admin
              .deleteRecords(
                  Map.of(new TopicPartition("seats", 0), RecordsToDelete.beforeOffset(35)))
              .all());
      open.initTransactions();
      open.beginTransaction();
      send(open, "seats", 0, 25);

      // when
      commit("seats", 1, 35);
      String why =
          awaitText(
              "held back",
              () ->
                  explain(
                      List.of("why", "-b", "127.0.0.1:" + broker.tcpPort(), "group", "of-seats")));
      // Deleted records add nothing to the lag.
      commit("seats", 1, 0);

      // then
      for (JsonObject group : List.of(get("/v1/groups/of-seats"), listed("of-seats", "lag"))) {
        assertThat(group.getString("lag")).isEqualTo("40");
        assertThat(group.getString("behindTransaction")).isEqualTo("25");
      }
      String lag = "Its lag is 40 records, and 25 records are held back by an open transaction.";
      KafkaCluster.until(
          "the problems have it",
          () -> get("/v1/problems").encode().contains("of-seats has no active consumers. " + lag));
      assertThat(why).contains(lag);
      String labels = "{group=\"of-seats\",topic=\"seats\"}";
      KafkaCluster.until(
          "the metrics have it",
          () -> metrics().containsKey("millrace_group_lag_records" + labels));
      Map<String, Double> metrics = metrics();
      assertThat(metrics)
          .containsEntry("millrace_group_lag_records" + labels, 40.0)
          .containsEntry("millrace_group_behind_transaction_records" + labels, 25.0);
      assertThat(metrics.get("millrace_group_lag_seconds" + labels) * 1_000)
          .isPositive()
          .isLessThan(Long.parseLong(get("/v1/groups/of-seats").getString("behindMs")) + 1);
      open.abortTransaction();
    }
  }

  @Test
  void shouldNotTakeMarkersOrAbortedRecordsForUnreadRecords() throws Exception {
    // given
    int partitions = 5;
    create("orders", partitions, Map.of());
    try (KafkaProducer<String, String> producer = producer("transactional.id", "order-writer")) {
      producer.initTransactions();
      producer.beginTransaction();
      for (int i = 0; i < partitions; i++) {
        send(producer, "orders", i, 3);
      }
      producer.commitTransaction();
      producer.beginTransaction();
      send(producer, "orders", 0, 50);
      producer.abortTransaction();
    }
    KafkaCluster.until(
        "the markers are written", () -> get("/v1/topics/orders").encode().contains("\"55\""));

    // when
    commit("orders", partitions, 3);

    // then
    for (JsonObject group : List.of(get("/v1/groups/of-orders"), listed("of-orders", "lag"))) {
      assertThat(group.getString("lag")).isEqualTo("0");
      assertThat(group.getString("behindMs")).isEqualTo("0");
    }
    assertThat(why("group of-orders")).startsWith("Nothing is known to be wrong");
  }

  @Test
  void shouldNameTheTransactionThatANewGroupWaitsFor() throws Exception {
    // given
    create("fares", 1, Map.of());
    try (KafkaProducer<String, String> producer = producer("transactional.id", "fare-writer");
        KafkaConsumer<String, String> consumer = consumer("new", "fares", "read_committed")) {
      producer.initTransactions();
      producer.beginTransaction();
      send(producer, "fares", 0, 3);

      // when
      KafkaCluster.until(
          "it is a member",
          () -> {
            consumer.poll(Duration.ofMillis(20));
            return !consumer.assignment().isEmpty();
          });

      // then
      awaitText(
          "the transaction of fare-writer in fares is still open", () -> why("group of-fares"));
      assertThat(get("/v1/groups/of-fares").getString("behindTransaction")).isEqualTo("3");
      producer.abortTransaction();
    }
  }

  @Test
  void shouldSayWhyRecordsAreRefused() throws Exception {
    // given
    create("small", 1, Map.of("max.message.bytes", "200"));
    create("typed", 1, Map.of("confluent.value.schema.validation", "true"));
    try (KafkaProducer<String, String> producer = producer("client.id", "writer")) {
      // when
      assertThatThrownBy(
          () -> producer.send(new ProducerRecord<>("small", "x".repeat(1_000))).get());
      assertThatThrownBy(() -> producer.send(new ProducerRecord<>("typed", "x")).get());
    }

    // then
    assertThat(why("topic small")).contains("max.message.bytes");
    assertThat(why("topic typed")).contains("names no schema");
  }

  @Test
  void shouldSayWhyAClientIsRefused() throws Exception {
    // given
    create("log", 1, Map.of());
    Http wrong = Http.at(broker.httpPort()).as("Basic YW5uOndyb25n");
    KafkaBroker.await(
        admin
            .alterUserScramCredentials(
                List.of(
                    new UserScramCredentialUpsertion(
                        "ann", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4_096), "x")))
            .all());
    KafkaBroker.await(
        admin
            .alterClientQuotas(
                List.of(
                    new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "greedy")),
                        List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 10.0)))))
            .all());

    // when
    int status = wrong.send("GET", "/v1/topics").statusCode();
    try (KafkaProducer<String, String> producer = producer("client.id", "greedy")) {
      KafkaBroker.await(producer.send(new ProducerRecord<>("log", "x".repeat(10_000))));
    }

    // then
    assertThat(status).isEqualTo(401);
    assertThat(why("client 127.0.0.1")).startsWith("Wrong user name or password.");
    assertThat(why("client greedy")).contains("producer_byte_rate");
  }

  @Test
  void shouldSayThatAConsumerDoesNotCommit() throws Exception {
    // given
    create("bags", 1, Map.of());
    try (KafkaProducer<String, String> producer = producer();
        KafkaConsumer<String, String> consumer = consumer("forgetful", "bags")) {
      // when // then
      KafkaCluster.until(
          "it is noticed",
          () -> {
            KafkaBroker.await(producer.send(new ProducerRecord<>("bags", "1")));
            consumer.poll(Duration.ofMillis(50));
            return why("group of-bags")
                .matches("Client forgetful at 127.0.0.1 has not committed for .*");
          });
    }
  }

  @Test
  @LongRun
  void shouldNameTheClientThatMakesAGroupRebalanceAgainAndAgain() throws Exception {
    // given
    create("crowds", 1, Map.of());

    // when
    for (int i = 0; i < 3; i++) {
      try (KafkaConsumer<String, String> consumer = consumer("restless", "crowds")) {
        KafkaCluster.until(
            "it is a member",
            () -> {
              consumer.poll(Duration.ofMillis(20));
              return !consumer.assignment().isEmpty();
            });
      }
    }

    // then
    KafkaCluster.until(
        "the last one is counted",
        () -> why("group of-crowds").matches("3 times, client restless at 127.0.0.1 left.*"));
  }

  @Test
  void shouldSayThatRecordsWereDeletedBeforeAGroupReadThem() throws Exception {
    // given
    create("meals", 1, Map.of());
    try (KafkaProducer<String, String> producer = producer()) {
      for (int i = 0; i < 5; i++) {
        producer.send(new ProducerRecord<>("meals", "" + i));
      }
    }
    try (KafkaConsumer<String, String> consumer = consumer("late", "meals")) {
      readOne(consumer);
    }

    // when
    KafkaBroker.await(
        admin
            .deleteRecords(Map.of(new TopicPartition("meals", 0), RecordsToDelete.beforeOffset(4)))
            .all());
    String before = awaitText("deleted them", () -> why("group of-meals"));
    try (KafkaConsumer<String, String> consumer = consumer("late", "meals")) {
      readOne(consumer);
    }

    // then
    assertThat(before)
        .startsWith("Retention or a user deleted them before the group consumed them");
    assertThat(why("client late"))
        .isEqualTo(
            "3 records of partition 0 had been deleted before it fetched them, at offset 1.");
    KafkaCluster.until(
        "it is among the problems",
        () -> get("/v1/problems").encode().contains("Group of-meals has missed 3 records"));
  }

  @Test
  void shouldSayWhichNameWasMeant() {
    // given
    create("weather", 1, Map.of());

    // when // then
    assertThatThrownBy(() -> why("topic wether")).hasMessageContaining("did you mean weather?");
    assertThatThrownBy(() -> why("weather")).hasMessageContaining("did you mean topic weather?");
    assertThatThrownBy(() -> why("node 7")).hasMessageContaining("there is no node 7");
  }

  /** Goes on with another kind of broker, so it is the last one. */
  @Test
  @Order(Integer.MAX_VALUE)
  void shouldSayWhyAUserIsRefused() throws Exception {
    // given
    create("salaries", 1, Map.of());
    broker.close();
    broker.reopen("security.mode", "enforce", "security.admin.reset", "true");
    Path password = Files.writeString(data.resolve("password"), "secret");
    List<String> login =
        List.of(
            "-b",
            "127.0.0.1:" + broker.tcpPort(),
            "--login",
            data.resolve("admin.properties") + "");
    TerminalRun.run(
        with(login, "user", "create", "bob", "--password-file", password.toString())
            .toArray(new String[0]));

    // when
    assertThatThrownBy(() -> sendAs("bob", "secret"))
        .hasRootCauseInstanceOf(TopicAuthorizationException.class);
    assertThatThrownBy(() -> sendAs("bob", "wrong"))
        .hasRootCauseInstanceOf(SaslAuthenticationException.class);

    // then
    assertThat(explain(with(login, "why", "topic", "salaries")))
        .contains("User bob is not authorized to", "topic salaries", "No ACL allows it.");
    assertThat(explain(with(login, "why", "client", "bob")))
        .contains("Wrong user name or password. User bob exists, so the password is wrong.");
  }

  private static List<String> with(List<String> options, String... words) {
    List<String> all = new ArrayList<>(List.of(words));
    all.addAll(options);
    return all;
  }

  private static void sendAs(String user, String password) throws Exception {
    try (KafkaProducer<String, String> producer =
        producer(
            "security.protocol",
            "SASL_PLAINTEXT",
            "sasl.mechanism",
            "SCRAM-SHA-512",
            "sasl.jaas.config",
            "%s required username=\"%s\" password=\"%s\";"
                .formatted(ScramLoginModule.class.getName(), user, password))) {
      producer.send(new ProducerRecord<>("salaries", "1")).get();
    }
  }
}
