package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.BlockingConsumer;
import io.millrace.client.BlockingProducer;
import io.millrace.client.HistoryPage;
import io.millrace.client.HistoryQuery;
import io.millrace.client.ProducerRecord;
import io.millrace.model.Feature;
import io.millrace.testing.Await;
import io.millrace.testing.KafkaClients;
import io.millrace.testing.Programs;
import io.millrace.testing.SettingPairs;
import io.millrace.testing.Tools;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Splits through the command line and HTTP, and what other commands make of a split topic. */
final class TopicSplitIT {
  private static final int KEYS = 16;

  @TempDir private static Path data;
  private static CommandBroker broker;

  @BeforeAll
  static void start() {
    broker = new CommandBroker(data, "kafka.port", "0", "group.initial.rebalance.delay.ms", "0");
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  private static int partitions(String topic) throws IOException {
    return broker
        .web()
        .post("/v1/topics/" + topic + "/split", JsonObject.of("dryRun", true))
        .getInteger("fromPartitions");
  }

  /** Writes each key once. Later rounds have earlier timestamps. */
  private static void send(String topic, int round, String... settings)
      throws InterruptedException {
    try (BlockingProducer producer =
        BlockingProducer.open(
            SettingPairs.over(Map.of("bootstrap.servers", broker.address()), settings))) {
      for (int key = 0; key < KEYS; key++) {
        var unused =
            producer.send(
                ProducerRecord.ofText(topic, "k" + key, "k" + key + " " + round)
                    .withTimestampMs(System.currentTimeMillis() - round * 10_000L));
      }
      producer.flush();
    }
  }

  @Test
  void shouldSplitOnceAndNeedNoForceForOwnClients() throws Exception {
    // given
    broker.done("topic", "create", "own");
    send("own", 0);
    send("own", 1, "enable.idempotence", "false", "acks", "1");
    broker.pass(CommandBroker.utf8("a\n"), "produce", "own");
    broker
        .web()
        .post("/v1/topics/own/records", JsonArray.of(JsonObject.of("key", "k", "value", "c")));
    broker.values("own", "--group", "own", "--max", "1");
    assertThat(broker.done("topic", "split", "own", "--dry-run"))
        .startsWith("would split: own from 1 to 2");

    // when
    String first = broker.done("topic", "split", "own");

    // then
    assertThat(first)
        .contains("split: own from 1 to 2 partitions", "no client was seen", "not checked:");
    assertThat(broker.done("topic", "split", "own", "--from", "1")).isEqualTo(first);
    assertThat(
            broker
                .web()
                .post("/v1/topics/own/split", JsonObject.of("fromPartitions", 1))
                .getBoolean("finished"))
        .isTrue();
    assertThat(broker.web().send("POST", "/v1/topics/own/split", "{}").statusCode()).isEqualTo(400);
    assertThat(partitions("own")).isEqualTo(2);
  }

  @Test
  void shouldNameTheClientsThatCannotTakePartAndNeedForce() throws Exception {
    // given
    broker.done("topic", "create", "mixed", "other");
    send("mixed", 0, "acks", "0", "enable.idempotence", "false", "client.id", "hasty");
    KafkaClients kafka =
        KafkaClients.at(
            broker.kafka(),
            "client.id",
            "legacy",
            "group.id",
            "billing",
            "auto.offset.reset",
            "earliest",
            "fetch.max.wait.ms",
            "10");
    try (var producer = kafka.producer();
        var consumer = kafka.consumer()) {
      producer
          .send(new org.apache.kafka.clients.producer.ProducerRecord<>("mixed", "k", "v"))
          .get();
      consumer.subscribe(List.of("mixed"));
      assertThat(consumer.poll(Await.LIMIT)).isNotEmpty();
    }

    // when
    CommandResult refused = broker.talk("topic", "split", "mixed");

    // then
    String[] named = {"producer 'hasty'", "Kafka producer 'legacy'", "Kafka group 'billing'"};
    assertThat(refused.err()).contains(named).contains("--force");
    assertThat(partitions("mixed")).isEqualTo(1);
    assertThat(broker.done("topic", "split", "other")).contains("no client was seen");
    assertThat(broker.done("topic", "split", "mixed", "--force")).contains(named);
    assertThat(partitions("mixed")).isEqualTo(2);
  }

  private static void writeAroundTwoSplits(String topic) throws InterruptedException {
    broker.done("topic", "create", topic, "--config", "erasure.enable=true");
    for (int round = 0; round < 3; round++) {
      if (round > 0) {
        broker.done("topic", "split", topic);
      }
      send(topic, round);
    }
  }

  /** A key that moves in both splits. */
  private static String movedKey(String topic) {
    return broker.values(topic, "--partition", "3").split(" ", 2)[0];
  }

  @Test
  void shouldConsumeEachKeyInOrder() throws Exception {
    // given
    writeAroundTwoSplits("read");

    for (String mode :
        List.of(
            "--via=tcp",
            "--group=read",
            "--until=timestamp:" + (System.currentTimeMillis() + 1),
            "--from=last:100",
            "--from=1h",
            "--where=key != 'x'",
            "--partition=3,2,1,0")) {
      // when
      String printed = broker.values("read", mode);

      // then
      assertThat(
              printed
                  .lines()
                  .collect(
                      Collectors.groupingBy(
                          line -> line.split(" ", 2)[0],
                          Collectors.mapping(line -> line.split(" ", 2)[1], Collectors.joining())))
                  .values())
          .as(mode)
          .hasSize(KEYS)
          .containsOnly("012");
    }
  }

  @Test
  void shouldCountTheChildrenInTheLagOfAStoppedGroup() throws Exception {
    // given
    broker.done("topic", "create", "unread");
    send("unread", 0);
    broker.values("unread", "--group", "stopped");

    // when
    broker.done("topic", "split", "unread");
    broker.done("topic", "split", "unread");
    send("unread", 1);

    // then
    assertThat(broker.web().get("/v1/groups/stopped").getString("lag"))
        .isEqualTo(String.valueOf(KEYS));
  }

  @Test
  void shouldReplayNoChildToAnOlderGroupThatAddsTheTopicAtItsEnd() throws Exception {
    // given
    broker.done("topic", "create", "first", "added");
    send("first", 0);
    broker.values("first", "--group", "growing");
    broker.done("topic", "split", "added");
    send("added", 0);

    // when
    String atFirst = broker.values("added", "--group", "growing", "--from", "latest");

    // then
    assertThat(atFirst).isEmpty();
    broker.done("topic", "split", "added");
    send("added", 1);
    assertThat(broker.values("added", "--group", "growing", "--from", "latest")).hasLineCount(KEYS);
  }

  @Test
  void shouldPageAHistoryByBoundariesAndEraseItEverywhere() throws Exception {
    // given
    writeAroundTwoSplits("past");
    String key = movedKey("past");

    // when / then
    for (int limit : List.of(1, 10)) {
      assertThat(history(key, true, limit)).containsExactly(0, 1, 3);
      assertThat(history(key, false, limit)).containsExactly(3, 1, 0);
    }
    CommandResult erased = broker.talk("erase", "past", "--key", key, "--wait", "--yes");
    assertThat(erased.exitCode()).as(erased.err()).isZero();
    assertThat(broker.talk("consume", "past", "--format", "raw").out())
        .doesNotContain(key + " ")
        .contains(" 0");
  }

  private static List<Integer> history(String key, boolean isForward, int limit)
      throws InterruptedException {
    List<Integer> partitions = new ArrayList<>();
    HistoryQuery query =
        new HistoryQuery(
            "past",
            ByteBuffer.wrap(CommandBroker.utf8(key)),
            isForward,
            null,
            limit,
            null,
            null,
            null);
    try (BlockingConsumer consumer =
        BlockingConsumer.open(Map.of("bootstrap.servers", broker.address()))) {
      while (true) {
        HistoryPage page = consumer.history(query);
        page.records().forEach(record -> partitions.add(record.partition()));
        if (!page.hasMore()) {
          return partitions;
        }
        query = query.following(page);
      }
    }
  }

  @Test
  void shouldRefuseAnOrderedQueueAndSkipNothingInAPlainOne() throws Exception {
    // given
    broker.done("topic", "create", "jobs");
    broker.done("queue", "set", "workers", "share.order=key", "--topic", "jobs");
    assertThat(broker.talk("topic", "split", "jobs", "--force").err())
        .contains("ordered queue 'workers'", "topic alter --partitions");
    assertThat(broker.done("group", "set", "workers", "share.order=")).contains("defaults");

    // when
    broker.done("topic", "split", "jobs");
    send("jobs", 0);

    // then
    assertThat(
            broker.values(
                "jobs", "--queue", "workers", "--from", "latest", "--max", String.valueOf(KEYS)))
        .hasLineCount(KEYS);
  }

  @Test
  void shouldTellApplyTheNewCount(@TempDir Path folder) throws Exception {
    // given
    Path file =
        Files.writeString(folder.resolve("cluster.yaml"), "topics:\n  filed:\n    partitions: 1\n");
    broker.done("topic", "create", "filed");

    // when
    broker.done("topic", "split", "filed");

    // then
    assertThat(broker.talk("apply", file.toString()).err()).contains("after a split, write 2 here");
  }

  @Test
  void shouldShowTheMetadataVersionThatSplitsNeed() {
    // when / then
    assertThat(broker.done("cluster", "status"))
        .contains("metadata version for upgrades: " + Feature.latestVersion());
  }

  @Test
  void shouldNameOnlyAJavaScriptClientThatDoesNotKnowSplits() throws Exception {
    // given
    Tools.requireNode();
    broker.done("topic", "create", "pages");
    String script =
"""
const {Millrace} = await import('./src/main/resources/io/millrace/javascript/millrace.js');
const write = (clientId) => new Millrace(process.argv[1], {clientId}).send('pages', [{key: 'k', value: 'v'}]);
await write('present');
const send = WebSocket.prototype.send;
WebSocket.prototype.send = function (text) { send.call(this, text.replace(',"splits"', '')); };
await write('former');
process.exit(0);
""";

    // when
    Programs.output(
        Await.LIMIT,
        "node",
        "--experimental-websocket",
        "--input-type=module",
        "-e",
        script,
        "http://" + broker.http());

    // then
    assertThat(broker.done("topic", "split", "pages", "--dry-run"))
        .contains("JavaScript client 'former'")
        .doesNotContain("'present'");
  }
}
