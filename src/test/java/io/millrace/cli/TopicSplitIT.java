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
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Splits through the command line and HTTP, and what other commands make of a split topic. */
final class TopicSplitIT {
  private static final int KEYS = 16;

  @TempDir private static Path data;
  private static CommandBroker broker;

  @BeforeAll
  static void start() {
    broker =
        new CommandBroker(
            data,
            "kafka.port",
            "0",
            "group.initial.rebalance.delay.ms",
            "0",
            "problem.delay.ms",
            "0");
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
    String first = broker.split("own");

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
    assertThat(refused.err())
        .hasLineCount(1)
        .contains(named)
        .contains("'millrace topic split --from 1 --force mixed'");
    assertThat(partitions("mixed")).isEqualTo(1);
    assertThat(broker.split("other")).contains("no client was seen");
    assertThat(broker.split("mixed", "--force")).contains(named);
    assertThat(partitions("mixed")).isEqualTo(2);
  }

  private static void writeAroundTwoSplits(String topic) throws InterruptedException {
    broker.done("topic", "create", topic, "--config", "erasure.enable=true");
    for (int round = 0; round < 3; round++) {
      if (round > 0) {
        broker.split(topic);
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
  void shouldKeepTheSplitsOfATopicFromTheTrash() throws Exception {
    // given
    writeAroundTwoSplits("trashed");
    broker.done("topic", "delete", "trashed");
    Await.until(
        "the trash has it",
        () -> broker.web().get("/v1/trash?topic=trashed").getJsonArray("entries").size() == 4);

    // when
    CommandResult restored = broker.talk("topic", "restore", "trashed");

    // then
    assertThat(restored.out() + restored.err()).doesNotContain("was split");
    assertThat(broker.done("topic", "describe", "trashed", "--output", "json"))
        .contains("\"parent\":0,\"boundary\":" + KEYS, "\"parent\":1,");
    assertThat(broker.web().get("/v1/trash?topic=trashed").getJsonArray("restored"))
        .containsExactly("trashed");
  }

  @Test
  void shouldCountTheChildrenInTheLagOfAStoppedGroup() throws Exception {
    // given
    broker.done("topic", "create", "unread");
    send("unread", 0);
    broker.values("unread", "--group", "stopped");

    // when
    broker.split("unread");
    broker.split("unread");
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
    broker.split("added");
    send("added", 0);

    // when
    String atFirst = broker.values("added", "--group", "growing", "--from", "latest");

    // then
    assertThat(atFirst).isEmpty();
    broker.split("added");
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
        .contains("ordered queue 'workers'", "millrace topic alter --partitions 2 jobs");
    assertThat(broker.done("group", "set", "workers", "share.order="))
        .contains("settings of workers")
        .doesNotContain("share.order");

    // when
    broker.split("jobs");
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
    broker.split("filed");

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
        Await.LIMIT, "node", "--input-type=module", "-e", script, "http://" + broker.http());

    // then
    assertThat(broker.done("topic", "split", "pages", "--dry-run"))
        .contains("JavaScript client 'former'")
        .doesNotContain("'present'");
  }

  private static KafkaClients kafkaGroup(String group) {
    return KafkaClients.at(
        broker.kafka(),
        "group.id",
        group,
        "group.protocol",
        "classic",
        "auto.offset.reset",
        "earliest",
        "heartbeat.interval.ms",
        "100",
        "fetch.max.wait.ms",
        "10");
  }

  @Test
  void shouldLetAClassicGroupReadTheChildrenAtOnce() throws Exception {
    // given
    broker.done("topic", "create", "classic", "unrelated");
    send("classic", 0);
    try (var consumer = kafkaGroup("classic").consumer()) {
      consumer.subscribe(List.of("classic"));
      assertThat(consumer.poll(Await.LIMIT)).isNotEmpty();
      assertThat(broker.split("unrelated")).contains("no client was seen");

      // when
      String told = broker.split("classic", "--force");
      send("classic", 1);

      // then
      assertThat(told).contains("Kafka group 'classic'").doesNotContain("metadata.max.age.ms");
      Set<String> keys = new HashSet<>();
      while (keys.size() < KEYS) {
        var records = consumer.poll(Await.LIMIT);
        assertThat(records).isNotEmpty();
        for (var record : records) {
          if (record.value().endsWith(" 1")) {
            keys.add(record.key());
          }
        }
      }
    }
  }

  @Test
  void shouldSayThatAnIdleMemberMayMissTheChildren() throws Exception {
    // given
    broker.done("topic", "create", "counted");
    send("counted", 0);
    try (var one = kafkaGroup("counter").consumer();
        var other = kafkaGroup("counter").consumer()) {
      one.subscribe(List.of("counted"));
      assertThat(one.poll(Await.LIMIT)).isNotEmpty();
      one.commitSync();
      other.subscribe(List.of("counted"));

      // when / then
      Await.until(
          "a second member",
          () -> {
            one.poll(Duration.ZERO);
            other.poll(Duration.ZERO);
            return broker.web().get("/v1/groups/counter").getJsonArray("members").size() == 2;
          });
      assertThat(broker.done("topic", "split", "counted", "--dry-run"))
          .contains("Kafka group 'counter'", "metadata.max.age.ms");
      other.close(CloseOptions.timeout(Duration.ZERO));
      one.close(CloseOptions.timeout(Duration.ZERO));
    }
  }

  @Test
  void shouldSayThatAStoppedStreamsApplicationLosesItsState() throws Exception {
    // given
    broker.done("topic", "create", "summed", "summer-sums-changelog");
    send("summed", 0);
    try (var consumer = kafkaGroup("summer").consumer()) {
      consumer.subscribe(List.of("summed"));
      assertThat(consumer.poll(Await.LIMIT)).isNotEmpty();
    }

    // when / then
    assertThat(broker.talk("topic", "split", "summed").err())
        .contains("Kafka Streams application 'summer'", "loses its state");
  }

  @Test
  void shouldNeedForceOnlyForAConditionThatWouldFail() throws Exception {
    // given
    broker.done("topic", "create", "ledger", "named-ledger");
    JsonObject record = JsonObject.of("key", "k", "value", "v");
    broker.web().post("/v1/topics/ledger/records?ifEndOffset=0", record);
    broker.web().post("/v1/topics/named-ledger/records?ifEndOffset=0", record.put("partition", 0));

    // when / then
    assertThat(broker.talk("topic", "split", "ledger").err())
        .contains("writer at 127.0.0.1 with ifEndOffset: each such write fails", "--force");
    assertThat(broker.split("named-ledger")).contains("warnings:", "uses ifEndOffset");
    broker.web().post("/v1/topics/named-ledger/records?ifEndOffset=1", record);
  }

  @Test
  void shouldNameAReaderOfChosenPartitionsAndWarnOfAForwarder() throws Exception {
    // given
    Tools.requireNode();
    broker.done("topic", "create", "source", "target", "chosen");
    send("source", 0);
    send("chosen", 0);
    String script =
"""
const {Millrace} = await import('./src/main/resources/io/millrace/javascript/millrace.js');
const first = async (clientId, options) => {
  const client = new Millrace(process.argv[1], {clientId});
  return [client, (await client.subscribe({...options, start: 'earliest'})[Symbol.asyncIterator]().next()).value];
};
const [forwarder, {key, value, partition}] = await first('forwarder', {topics: ['source']});
await forwarder.send('target', [{key, value, partition}]);
const [innocent] = await first('innocent', {topics: ['source']});
await innocent.send('target', [{key, value}]);
await first('picky', {topics: ['chosen'], partitions: [0]});
await first('innocent', {topics: ['chosen']});
const plans = {};
for (const topic of ['source', 'target', 'chosen']) {
  const request = {method: 'POST', headers: {'Content-Type': 'application/json'}, body: '{"dryRun":true}'};
  plans[topic] = await (await fetch(`${process.argv[1]}/v1/topics/${topic}/split`, request)).json();
}
console.log(JSON.stringify(plans));
process.exit(0);
""";

    // when
    JsonObject plans =
        new JsonObject(
            Programs.output(
                Await.LIMIT,
                "node",
                "--no-warnings",
                "--input-type=module",
                "-e",
                script,
                "http://" + broker.http()));

    // then
    assertThat(plans.encode()).doesNotContain("innocent");
    assertThat(plans.getJsonObject("source").getJsonArray("unorderedClients")).isEmpty();
    assertThat(plans.getJsonObject("source").getJsonArray("warnings").encode())
        .contains("client 'forwarder'", "Omit the partition");
    assertThat(plans.getJsonObject("chosen").getJsonArray("unorderedClients").encode())
        .contains("reader 'picky'", "stops getting the keys that move");
    assertThat(broker.split("target")).contains("warnings:", "writer 'forwarder'");
  }

  /** Runs the command line at the end of a split's refusal, as a shell would. */
  private static void followRefusal(String topic) {
    String refusal = broker.talk("topic", "split", topic).err().strip();
    String line =
        refusal.substring(refusal.lastIndexOf(": 'millrace ") + 3, refusal.lastIndexOf('\''));
    for (String pipeline : line.split(" && |; ", -1)) {
      byte[] piped = new byte[0];
      for (String command : pipeline.split(" \\| ", -1)) {
        CommandResult result =
            broker.talk(piped, command.substring("millrace ".length()).split(" ", -1));
        assertThat(result.exitCode()).as(command + ": " + result.err()).isZero();
        piped = result.bytes();
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "compacted, cleanup.policy=compact, compacted-2, 16",
    "indexed, key.index.enable=true, indexed, 16",
    "with-ids, message.id.window.ms=60000, with-ids, 16",
    "rooms, presence.enable=true, rooms-2, 0"
  })
  void shouldPrintAnotherWayThatWorks(String topic, String setting, String result, int records)
      throws Exception {
    // given
    broker.done("topic", "create", topic, "--config", setting);
    if (records > 0) {
      send(topic, 0);
    }

    // when
    followRefusal(topic);

    // then
    assertThat(broker.done("topic", "describe", result)).contains("2 partitions", setting);
    assertThat(broker.values(result)).hasLineCount(records);
  }

  @ParameterizedTest
  @CsvSource({
    "checked-keys, confluent.key.schema.validation=true",
    "checked-values, confluent.value.schema.validation=true",
    "checked-times, message.timestamp.before.max.ms=5000"
  })
  void shouldTurnOnTheChecksOfACopyOnlyAfterItsRecords(String topic, String check)
      throws Exception {
    // given: records that the check would refuse in the copy
    broker.done("topic", "create", topic, "--config", "cleanup.policy=compact");
    send(topic, 1);
    broker.done("topic", "alter", topic, "--config", check);

    // when
    followRefusal(topic);

    // then
    assertThat(broker.values(topic + "-2")).hasLineCount(KEYS);
    assertThat(broker.done("topic", "describe", topic + "-2"))
        .contains("cleanup.policy=compact", check);
  }

  @Test
  void shouldSayWhatTheWritersOfACopyNeed() {
    // given
    broker.done("topic", "create", "moved", "--config", "cleanup.policy=compact");

    // when / then
    assertThat(broker.talk("topic", "split", "moved").err())
        .contains("schemas", "partitioner=murmur2_random");
  }

  @Test
  void shouldPrintTheCommandThatRaisesALimit() {
    // given
    broker.done("topic", "create", "wide", "--partitions", "5");
    broker.done("config", "set", "max.partitions.per.topic=8");
    try {
      // when
      followRefusal("wide");

      // then
      assertThat(broker.split("wide")).startsWith("split: wide from 5 to 10");
    } finally {
      broker.done("config", "unset", "max.partitions.per.topic");
    }
  }

  @Test
  void shouldShowParentsAndBoundariesBehindTheReleasedColumns() throws Exception {
    // given
    broker.done("topic", "create", "shown");
    send("shown", 0);
    assertThat(broker.done("topic", "describe", "shown")).doesNotContain("PARENT");

    // when
    broker.split("shown");

    // then
    assertThat(broker.done("topic", "describe", "shown"))
        .containsPattern(
            "RECORDS +STABLE +PARENT +BOUNDARY +BYTES IN/S.*\n.* - +- .*\n.* 0 +16 +\\d+ +\\d+\n");
    assertThat(broker.done("topic", "describe", "shown", "--output", "json"))
        .containsOnlyOnce("\"parent\":0,\"boundary\":16");
    assertThat(broker.web().get("/v1/topics/shown").encode())
        .containsOnlyOnce("\"parent\":0,\"boundary\":\"16\"");
  }

  @Test
  void shouldWarnOfAnIndexAfterASplitAndNameTheSplitInWhy(@TempDir Path folder) throws Exception {
    // given
    writeAroundTwoSplits("late");
    broker.done("topic", "create", "early");
    broker.split("early");
    Path file =
        Files.writeString(
            folder.resolve("cluster.yaml"),
            "topics:\n  late:\n    settings:\n      cleanup.policy: compact\n");
    JsonObject change =
        JsonObject.of("validateOnly", true, "settings", JsonObject.of("key.index.enable", "true"));
    assertThat(broker.web().send("PATCH", "/v1/topics/late", change.encode()).body())
        .contains("was split");
    assertThat(broker.talk("apply", file.toString(), "--dry-run").err())
        .contains("was split", "Compaction keeps");

    // when
    CommandResult altered =
        broker.talk("topic", "alter", "late", "--config", "key.index.enable=true");

    // then
    assertThat(altered.exitCode()).isZero();
    assertThat(altered.err()).startsWith("warning: topic 'late' was split");
    broker.done("topic", "alter", "early", "--config", "key.index.enable=true");
    String key = movedKey("late");
    Await.until(
        "the split in why",
        () -> {
          broker.talk("latest", "late", key);
          return broker.talk("why", "topic", "late").out().contains("The topic was split");
        });
  }
}
