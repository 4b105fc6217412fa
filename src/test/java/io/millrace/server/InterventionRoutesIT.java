package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The routes that skip a record and abort a transaction, with Kafka's clients on the other side.
 */
class InterventionRoutesIT {
  @TempDir private static Path data;
  private static GuardedBroker broker;

  @BeforeAll
  static void start() {
    broker = new GuardedBroker(data, "group.initial.rebalance.delay.ms", "0");
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  private static KafkaConsumer<String, String> consumer(String group) throws Exception {
    Properties settings = broker.kafkaSettings();
    settings.putAll(
        Map.of("group.id", group, "enable.auto.commit", "false", "fetch.max.wait.ms", "10"));
    return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }

  private static void assertRefused(HttpResponse<String> answer, int status, String reason) {
    assertThat(answer.body()).contains(reason);
    assertThat(answer.statusCode()).isEqualTo(status);
  }

  private static HttpResponse<String> skip(String group, long position, long offset)
      throws Exception {
    JsonObject body =
        JsonObject.of("topic", group, "partition", 1, "position", "" + position, "offset", offset);
    return broker.send("POST", "/v1/groups/" + group + "/skip", body.encode());
  }

  /** A group that is named like its topic, at the first of three records of partition 1. */
  private static void prepare(String name) throws Exception {
    broker.post("/v1/topics/" + name, "{\"partitions\":2}");
    broker.post(
        "/v1/topics/" + name + "/records",
        "[{\"partition\":0},{\"partition\":1},{\"partition\":1},{\"partition\":1}]");
    broker.post(
        "/v1/groups/" + name + "/positions", "{\"topic\":\"" + name + "\",\"to\":\"earliest\"}");
  }

  @Test
  void shouldListThePartitionsInWhichAGroupHasNoPosition() throws Exception {
    // given
    broker.post("/v1/topics/half", "{\"partitions\":2}");
    broker.post(
        "/v1/topics/half/records", "[{\"partition\":0},{\"partition\":1},{\"partition\":1}]");
    try (KafkaConsumer<String, String> consumer = consumer("half")) {
      consumer.commitSync(Map.of(new TopicPartition("half", 0), new OffsetAndMetadata(0)));
    }

    // when
    JsonObject group = broker.get("/v1/groups/half");

    // then
    assertThat(group.getJsonArray("partitions"))
        .extracting(each -> ((JsonObject) each).getString("lag"))
        .containsExactly("1", null);
    assertThat(group.getString("withoutPosition")).isEqualTo("2");
  }

  @Test
  void shouldSayWhichRecordsAShorterRetentionDeletesOnlyLater() throws Exception {
    // given
    broker.post("/v1/topics/aged", "{\"partitions\":1}");
    long oldMs = System.currentTimeMillis() - 7_200_000;
    broker.post(
        "/v1/topics/aged/records", "[{\"value\":\"old\",\"timestampMs\":\"" + oldMs + "\"}]");
    broker.post("/v1/topics/aged/records", "[{\"value\":\"new\"}]");

    // when
    String change = "{\"settings\":{\"retention.ms\":\"3600000\"},\"validateOnly\":true}";
    String preview = broker.send("PATCH", "/v1/topics/aged", change).body();

    // then
    assertThat(preview).contains("\"records\":\"1\"", "\"laterRecords\":\"1\"");
  }

  @Test
  void shouldSkipOneRecordOnceAndLeaveTheRest() throws Exception {
    // given
    prepare("orders");
    TopicPartition other = new TopicPartition("orders", 0);
    TopicPartition stuck = new TopicPartition("orders", 1);
    try (KafkaConsumer<String, String> consumer = consumer("orders")) {
      consumer.commitSync(Map.of(stuck, new OffsetAndMetadata(1, "stream time")));

      // when
      HttpResponse<String> skipped = skip("orders", 1, 1);

      // then
      assertThat(skipped.body()).isEqualTo("{\"position\":\"2\"}");
      assertRefused(skip("orders", 1, 1), 400, "is 2 now, not 1; nothing was skipped");
      assertRefused(skip("orders", 0, 0), 400, "is 2 now, not 0");
      assertRefused(skip("orders", 2, 0), 400, "is not between the committed offset 2");
      assertRefused(skip("orders", 2, 3), 400, "the partition's end 3");
      assertRefused(skip("orders", 2, -1), 400, "is not a whole number of 0 or more");
      assertThat(consumer.committed(Set.of(other, stuck)))
          .containsEntry(other, new OffsetAndMetadata(0, Optional.of(0), ""))
          .containsEntry(stuck, new OffsetAndMetadata(2, "stream time"));
    }
  }

  @Test
  void shouldNotSkipWhileTheGroupRuns() throws Exception {
    // given
    prepare("mails");
    try (KafkaConsumer<String, String> consumer = consumer("mails")) {
      consumer.subscribe(List.of("mails"));
      assertThat(consumer.poll(Duration.ofSeconds(30))).isNotEmpty();

      // when
      HttpResponse<String> answer = skip("mails", 0, 0);

      // then
      assertRefused(answer, 409, "stop its consumers, skip the record, then start them again");
    }
  }

  private static JsonObject open(String id) throws Exception {
    return broker.get("/v1/transactions/open").getJsonArray("transactions").stream()
        .map(JsonObject.class::cast)
        .filter(each -> each.getString("transactionalId").equals(id))
        .findFirst()
        .orElseThrow();
  }

  private static HttpResponse<String> abort(String id, Object startMs) throws Exception {
    JsonObject body = JsonObject.of("transactionalId", id, "startMs", startMs);
    return broker.send("POST", "/v1/transactions/abort", body.encode());
  }

  @Test
  void shouldAbortAnOpenTransactionSoThatItCannotBeCommitted() throws Exception {
    // given
    broker.post("/v1/topics/fees", "{\"partitions\":1}");
    try (KafkaProducer<String, String> producer = broker.openTransaction("fees/1", "fees", 2)) {
      broker.post("/v1/topics/fees/records", "{\"value\":\"behind it\"}");
      JsonObject listed = open("fees/1");

      // when
      HttpResponse<String> aborted = abort("fees/1", listed.getString("startMs"));

      // then
      assertThat(listed.getJsonArray("partitions").encode())
          .isEqualTo("[{\"topic\":\"fees\",\"partition\":0}]");
      assertThat(aborted.body()).isEqualTo("{\"aborted\":true}");
      assertThat(broker.get("/v1/topics/fees/records?waitMs=20000").encode())
          .contains("behind it")
          .doesNotContain("uncommitted");
      assertThatThrownBy(producer::commitTransaction).isInstanceOf(ProducerFencedException.class);
    }
  }

  @Test
  void shouldAbortNeitherAnotherTransactionNorAPartOfOne() throws Exception {
    // given
    broker.post("/v1/topics/taxes", "{\"partitions\":1}");
    try (KafkaProducer<String, String> producer = broker.openTransaction("taxes", "taxes", 1)) {
      long startMs = Long.parseLong(open("taxes").getString("startMs"));
      String path = "/v1/topics/taxes/abort-transaction";

      // when
      HttpResponse<String> earlier = abort("taxes", startMs - 1);
      HttpResponse<String> known = broker.send("POST", path, "{\"partition\":0,\"startOffset\":0}");
      HttpResponse<String> none = broker.send("POST", path, "{\"partition\":0,\"startOffset\":1}");

      // then
      assertRefused(earlier, 409, "nothing was aborted");
      assertRefused(known, 409, "a coordinator knows it");
      assertRefused(none, 409, "no open transaction begins at offset 1");
      producer.send(new ProducerRecord<>("taxes", "last"));
      producer.commitTransaction();
      assertThat(broker.get("/v1/topics/taxes/records?waitMs=20000").getJsonArray("records"))
          .hasSize(2);
    }
  }
}
