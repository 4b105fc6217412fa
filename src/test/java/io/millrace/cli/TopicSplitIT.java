package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.BlockingProducer;
import io.millrace.client.ProducerRecord;
import io.millrace.testing.Await;
import io.millrace.testing.KafkaClients;
import io.millrace.testing.SettingPairs;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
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

  private static void send(String topic, int round, String... settings)
      throws InterruptedException {
    try (BlockingProducer producer =
        BlockingProducer.open(
            SettingPairs.over(Map.of("bootstrap.servers", broker.address()), settings))) {
      for (int key = 0; key < KEYS; key++) {
        var unused =
            producer.send(ProducerRecord.ofText(topic, "k" + key, "k" + key + " " + round));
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
        .post(
            "/v1/topics/own/records",
            JsonObject.of("records", JsonArray.of(JsonObject.of("key", "k", "value", "c"))));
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
}
