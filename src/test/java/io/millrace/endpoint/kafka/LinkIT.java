package io.millrace.endpoint.kafka;

import static io.millrace.endpoint.kafka.KafkaBroker.await;
import static io.millrace.endpoint.kafka.KafkaCluster.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.CommandResult;
import io.millrace.testing.Await;
import io.millrace.testing.FreePorts;
import io.millrace.testing.Http;
import io.millrace.testing.LongRun;
import io.millrace.testing.TestAccess;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Links between two single nodes, through the commands and Kafka's clients. */
class LinkIT {
  @TempDir static Path folder;
  private static KafkaBroker eastBroker;
  private static KafkaBroker westBroker;
  private static LinkSite east;
  private static LinkSite west;

  @BeforeAll
  static void start() {
    eastBroker = broker("east");
    westBroker = broker("west");
    east = new LinkSite(eastBroker.client(), eastBroker.tcpPort());
    west = new LinkSite(westBroker.client(), westBroker.tcpPort());
  }

  private static KafkaBroker broker(String name) {
    String[] settings = {
      "tcp.port",
      "0",
      "http.port",
      "0",
      "offsets.topic.num.partitions",
      "2",
      "transaction.state.log.num.partitions",
      "2",
      "log.retention.check.interval.ms",
      "100",
      "link.config.dir",
      folder.toString()
    };
    // The target is open, and takes copied ACLs all the same.
    return new KafkaBroker(
        folder.resolve(name), name.equals("east") ? TestAccess.reporting(settings) : settings);
  }

  @AfterAll
  static void stop() {
    east.close();
    west.close();
    westBroker.close();
    eastBroker.close();
  }

  private static KafkaProducer<String, String> inTransaction(
      LinkSite site, String id, String topic, String value) {
    KafkaProducer<String, String> producer =
        site.producer(Map.of("transactional.id", id, "compression.type", "zstd"));
    producer.initTransactions();
    producer.beginTransaction();
    await(producer.send(new ProducerRecord<>(topic, 0, value, value)));
    return producer;
  }

  @Test
  void shouldMoveRecordsAndGroupsWithTheirOffsetsAndGoBack() {
    // given
    east.create("orders", 2, Map.of("retention.ms", "123456789"));
    east.write("orders", "a", "b");
    try (KafkaProducer<String, String> producer =
        inTransaction(east, "orders", "orders", "aborted")) {
      producer.abortTransaction();
    }
    east.commit("billing", "orders", 1);
    assertThat(west.link("move", east, "--topics orders")).contains("it copies orders");
    try (KafkaProducer<String, String> producer = inTransaction(east, "orders", "orders", "c")) {
      producer.commitTransaction();
    }
    east.commit("billing", "orders", 2);

    // when
    String mirror = west.command("topic describe orders");
    String json = west.command("topic describe orders --output json");
    String promoted = west.command("link promote move");

    // then
    assertThat(promoted).contains("promoted orders", "bootstrap.servers=" + west.address() + " ");
    assertThat(mirror)
        .contains("read-only mirror of orders at " + east.address() + ", by link move: copying");
    assertThat(json).contains("\"mirror\":{\"link\":\"move\"");
    assertThat(west.command("topic describe orders")).doesNotContain("mirror");
    assertThat(west.read("orders")).isEqualTo(east.read("orders")).hasSize(3);
    assertThat(west.setting("orders", "retention.ms")).isEqualTo("123456789");
    west.awaitCommitted("billing", "orders", 2);
    west.write("orders", "d");
    assertThat(east.link("back", west, "--topics orders"))
        .contains("go back with 'millrace link alter back --reuse'");
    east.command("link alter back --reuse");
    east.awaitValues("orders", "a", "b", "c", "d");
    east.command("link promote back");
    east.write("orders", "e");
    assertThat(east.read("orders")).containsAll(west.read("orders")).hasSize(5);
    assertThat(west.command("link delete move")).contains("deleted link move");
  }

  @Test
  void shouldFollowNewTopicsPartitionsSettingsAndDeletions() {
    // given
    assertThat(west.link("follow", east, "--topics follow-.* --prefix east."))
        .contains("no topic to copy yet");
    east.create("follow-1", 1, Map.of());
    east.write("follow-1", "a", "b", "c");
    west.awaitValues("east.follow-1", "a", "b", "c");

    // when
    await(east.admin().createPartitions(Map.of("follow-1", NewPartitions.increaseTo(3))).all());
    east.command("topic alter follow-1 --config segment.bytes=5000 --config min.insync.replicas=2");
    await(
        east.admin()
            .deleteRecords(
                Map.of(new TopicPartition("follow-1", 0), RecordsToDelete.beforeOffset(2)))
            .all());

    // then
    west.awaitValues("east.follow-1", "c");
    until(
        "the setting follows", () -> west.setting("east.follow-1", "segment.bytes").equals("5000"));
    assertThat(west.setting("east.follow-1", "min.insync.replicas")).isEqualTo("1");
    assertThat(west.command("link describe follow")).containsPattern("east.follow-1 +copying +3 ");
  }

  @Test
  void shouldRefuseWhatWouldChangeAMirror() {
    // given
    east.create("fixed", 1, Map.of());
    east.write("fixed", "a");
    west.link("fixed", east, "--topics fixed");
    west.awaitValues("fixed", "a");

    // when // then
    assertThatThrownBy(() -> west.write("fixed", "b"))
        .hasMessageContaining("is a mirror of link 'fixed'");
    west.tryCommand("topic alter fixed --partitions 2").assertFailed(1, "is a mirror");
    west.tryCommand("topic alter fixed --config retention.ms=1")
        .assertFailed(1, "link alter fixed --config retention.ms=");
    west.tryCommand("link delete fixed").assertFailed(1, "still has mirrors");
    assertThatThrownBy(
            () ->
                await(
                    west.admin()
                        .deleteRecords(
                            Map.of(new TopicPartition("fixed", 0), RecordsToDelete.beforeOffset(1)))
                        .all()))
        .hasMessageContaining("PolicyViolation");
    try (KafkaProducer<String, String> producer =
        west.producer(Map.of("transactional.id", "fixed"))) {
      producer.initTransactions();
      producer.beginTransaction();
      assertThatThrownBy(() -> await(producer.send(new ProducerRecord<>("fixed", "b"))))
          .hasMessageContaining("is a mirror");
      producer.abortTransaction();
    }
    assertThat(west.offset("fixed", OffsetSpec.latest())).isEqualTo(1);
  }

  @Test
  void shouldFailOverWithWhatItHasAndTellWhatOnlyTheSourceHas() {
    // given
    east.create("lost", 1, Map.of());
    east.write("lost", "a");
    try (KafkaProducer<String, String> open = inTransaction(east, "lost", "lost", "undecided")) {
      west.link("lost", east, "--topics lost");
      until("the open transaction is copied", () -> west.offset("lost", OffsetSpec.latest()) == 2);
      west.tryCommand("link promote lost --timeout 0").assertFailed(1, "cancelled");
      AbortTransactionSpec abort =
          new AbortTransactionSpec(new TopicPartition("lost", 0), 0, (short) 0, 0);
      assertThatThrownBy(() -> west.admin().abortTransaction(abort).all().get())
          .hasCauseInstanceOf(PolicyViolationException.class);

      // when
      String told = west.command("link failover lost");
      open.commitTransaction();

      // then
      assertThat(told).contains("lost-0 lacks the source's records from offset 2 on");
    }
    west.write("lost", "b");
    assertThat(west.values("lost")).containsExactly("a", "b");
    west.awaitDescription("lost", "the source is still written to");
    east.link("unlost", west, "--topics lost --reuse");
    east.awaitDescription("unlost", "offsets 2 to 2 here are not in the source's log");
    assertThat(east.values("lost")).containsExactly("a", "undecided");
  }

  @Test
  void shouldNameRecordsThatExpiredBeforeTheyWereCopiedAndKeepItsOwn() {
    // given
    east.create("archive", 1, Map.of());
    east.write("archive", "a");
    west.link("archive", east, "--topics archive --config retention.ms=-1");
    west.awaitValues("archive", "a");
    west.command("link pause archive");
    east.write("archive", "b", "c", "d");
    await(
        east.admin()
            .deleteRecords(
                Map.of(new TopicPartition("archive", 0), RecordsToDelete.beforeOffset(3)))
            .all());

    // when
    west.command("link resume archive");

    // then
    west.awaitValues("archive", "a", "d");
    west.awaitDescription(
        "archive", "archive-0: the source had deleted offsets 1 to 2 before they were copied");
  }

  @Test
  @LongRun
  void shouldStopAndKeepItsRecordsIfTheTopicIsCreatedAgain() {
    // given
    east.create("again", 1, Map.of());
    east.write("again", "old");
    west.link("again", east, "--topics again");
    west.awaitValues("again", "old");

    // when
    await(east.admin().deleteTopics(List.of("again")).all());
    east.create("again", 1, Map.of());
    east.write("again", "new", "newer");

    // then
    west.awaitDescription("again", "it was created again");
    assertThat(west.tryCommand("why link again").out())
        .contains("Mirror again of link again has stopped");
    west.tryCommand("link promote again").assertFailed(1, "has stopped");
    assertThat(west.values("again")).containsExactly("old");
    await(west.admin().deleteTopics(List.of("again")).all());
    west.awaitValues("again", "new", "newer");
  }

  @Test
  void shouldFormNoLoopWhenTwoClustersLinkEachOther() {
    // given
    east.create("both", 1, Map.of());
    west.create("both", 1, Map.of());
    east.write("both", "east");
    west.write("both", "west");

    // when
    west.link("both", east, "--topics .*both --prefix e.");
    String created = east.link("both", west, "--topics .*both --prefix w.");

    // then
    assertThat(created).contains("it copies w.both\n");
    east.awaitValues("w.both", "west");
    west.awaitValues("e.both", "east");
  }

  @Test
  @LongRun
  void shouldNotMoveBackAGroupThatHasReadFurtherHere() {
    // given
    east.create("early", 1, Map.of());
    east.write("early", "a", "b", "c");
    east.commit("early", "early", 1);
    east.commit("late", "early", 99);
    west.link("early", east, "--topics early");
    west.awaitCommitted("early", "early", 1);
    west.awaitCommitted("late", "early", 3);
    west.commit("early", "early", 3);

    // when
    east.commit("early", "early", 2);
    east.commit("late", "early", 0);
    west.command("link promote early --accept group:early");

    // then
    west.awaitCommitted("early", "early", 3);
    west.awaitCommitted("late", "early", 0);
  }

  @Test
  void shouldCopyAclsOfItsTopicsAndTheirClients() {
    // given
    east.create("guarded", 1, Map.of());
    east.command("acl add ann read guarded");
    east.command("acl add ann read group:audit");
    east.command("acl add bob read other");
    west.link("guarded", east, "--topics guarded");

    // when
    String told = west.command("link copy-acls guarded");

    // then
    assertThat(told).contains("added 2 ACLs");
    assertThat(west.command("acl list")).contains("guarded", "audit").doesNotContain("bob");
  }

  @Test
  void shouldSayInOneSentenceWhyItCannotCopy() throws IOException {
    // given
    Files.writeString(
        folder.resolve("plain"),
        "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username=\"ann\" password=\"wrong\";\n");
    Files.writeString(
        folder.resolve("typo"),
        "security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\nsasl.jaas.config=Module required password=top secret;\n");
    String create = "link create %s --topics none --from %s";

    // when // then
    west.tryCommand(create.formatted("self", west.address()))
        .assertFailed(1, "is this cluster itself");
    west.tryCommand(create.formatted("down", "127.0.0.1:" + FreePorts.next()))
        .assertFailed(1, "no connection to 127.0.0.1");
    west.tryCommand(create.formatted("absent", east.address() + " --client-config absent"))
        .assertFailed(1, "there is no file");
    west.tryCommand(create.formatted("outside", east.address() + " --client-config ../plain"))
        .assertFailed(1, "without a directory");
    west.tryCommand(create.formatted("clear", east.address() + " --client-config plain"))
        .assertFailed(1, "without TLS");
    west.tryCommand(
            create.formatted("wrong", east.address() + " --client-config plain --insecure-allow"))
        .assertFailed(1, "cannot log in at");
    CommandResult typo =
        west.tryCommand(create.formatted("typo", east.address() + " --client-config typo"));
    typo.assertFailed(1, "sasl.jaas.config is malformed");
    assertThat(typo.err()).doesNotContain("secret");
    List.of("self", "down", "absent", "clear", "wrong", "typo")
        .forEach(link -> west.command("link delete " + link));
  }

  @Test
  void shouldTakeNoMemoryForTheLengthThatAnotherKindOfServerSeemsToAnnounce() throws Exception {
    // given
    Files.writeString(
        folder.resolve("sasl"),
        "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username=\"a\" password=\"b\";\n");
    Vertx vertx = Vertx.vertx();
    try {
      int port =
          vertx
              .createNetServer()
              .connectHandler(socket -> socket.write("\177\177\177\177 and so on"))
              .listen(0, "127.0.0.1")
              .await()
              .actualPort();
      String create = "link create %s --from 127.0.0.1:" + port;

      // when // then
      west.tryCommand(create.formatted("odd")).assertFailed(1, "is no Kafka listener");
      west.tryCommand(create.formatted("odd-sasl --client-config sasl --insecure-allow"))
          .assertFailed(1, "no connection to");
      List.of("odd", "odd-sasl").forEach(link -> west.command("link delete " + link));
    } finally {
      vertx.close().await();
    }
  }

  @Test
  void shouldServeLinksAndTheirMetricsOverHttp() throws Exception {
    // given
    east.create("web", 1, Map.of());
    east.write("web", "a");
    http(
        "PUT",
        "/v1/links/web",
        "{\"settings\":{\"bootstrap.servers\":\"" + east.address() + "\",\"topics\":\"web\"}}");
    west.awaitValues("web", "a");
    Await.until(
        "the link knows of its copy",
        () -> http("GET", "/metrics", "").contains("millrace_link_lag_records{link=\"web\"} 0"));

    // when
    http("POST", "/v1/links/web/pause", "{}");

    // then
    JsonObject mirror =
        new JsonObject(http("GET", "/v1/links/web", "")).getJsonArray("mirrors").getJsonObject(0);
    assertThat(mirror.getString("state")).isEqualTo("paused");
    assertThat(mirror.getJsonArray("partitions").getJsonObject(0).getString("sourceEndOffset"))
        .isEqualTo("1");
    assertThat(http("GET", "/v1/links", "")).contains("\"name\":\"web\"");
    assertThat(http("GET", "/metrics", "")).contains("millrace_link_lag_records{link=\"web\"} 0");
  }

  @Test
  void shouldClaimNoLagBeforeItHasSeenTheSource() throws Exception {
    // when
    CommandResult created = west.tryCommand("link create void --from " + west.address());

    // then
    assertThat(created.err()).contains("is this cluster itself");
    assertThat(http("GET", "/v1/links/void", "")).contains("\"lag\":-1,\"behindMs\":-1");
    assertThat(http("GET", "/metrics", "")).contains("millrace_link_failing{link=\"void\"} 1");
    west.command("link delete void");
  }

  private static String http(String method, String path, String body) throws Exception {
    HttpResponse<String> response = Http.at(westBroker.httpPort()).send(method, path, body);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return response.body();
  }
}
