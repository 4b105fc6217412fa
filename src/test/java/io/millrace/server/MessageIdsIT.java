package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.TerminalRun;
import io.millrace.client.BlockingProducer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.RecordMetadata;
import io.millrace.client.SendCondition;
import io.millrace.client.SendOutcome;
import io.millrace.client.SentMessage;
import io.millrace.endpoint.Listener;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.LongRun;
import io.millrace.testing.LossyProxy;
import io.millrace.testing.TestNodes;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Message ids on one node, over HTTP and in the Java client. */
@Timeout(120)
final class MessageIdsIT {
  private static final JsonObject PAID = JsonObject.of("value", "paid");

  private static TestNodes nodes;
  private static Http http;

  @BeforeAll
  static void start(@TempDir Path folder) {
    nodes =
        TestNodes.start(
            folder,
            1,
            Map.of("log.retention.check.interval.ms", "100", "log.cleaner.backoff.ms", "100"));
    http = nodes.http(1);
  }

  @AfterAll
  static void stop() {
    nodes.close();
  }

  @Test
  void shouldNotSplitWhileARetryCouldReachAChild() throws Exception {
    // given
    http.post("/v1/topics/placed", JsonObject.of("partitions", 1));
    http.post("/v1/topics/named", JsonObject.of("partitions", 1));
    write("placed/records", "a", PAID);
    write("named/records", "a", PAID.copy().put("partition", 0));
    String split = "topic split -b " + nodes.address(1, Listener.TCP);

    // when // then
    TerminalRun.result((split + " placed").split(" ")).assertFailed(1, "with message ids");
    assertThat(write("placed/records", "a", PAID).getBoolean("duplicate")).isTrue();
    assertThat(TerminalRun.result((split + " placed --force").split(" ")).exitCode()).isZero();
    assertThat(TerminalRun.result((split + " named").split(" ")).exitCode()).isZero();
    assertThat(write("named/records", "a", PAID.copy().put("partition", 0)).getBoolean("duplicate"))
        .isTrue();
  }

  @Test
  void shouldAnswerARetryWithTheFirstOffsets() throws Exception {
    // given
    create("payments", 8, "message.timestamp.type", "LogAppendTime", "compression.type", "gzip");
    JsonObject first = write("payments/records", "a", PAID);
    write("payments/records", "b", PAID);
    JsonObject traced = PAID.copy().put("headers", List.of(Map.of("name", "trace", "value", "2")));

    // when
    JsonObject retry = write("payments/records?acks=0", "\"a\"", traced);
    HttpResponse<String> other = send(http, "payments/records", "a", JsonObject.of("value", "x"));

    // then
    assertThat(first.getBoolean("duplicate")).isFalse();
    assertThat(retry).isEqualTo(first.copy().put("duplicate", true));
    assertThat(other.statusCode()).isEqualTo(422);
    assertThat(other.body()).contains("MESSAGE_ID_REUSED");
    assertThat(send(http, "payments/records", "x".repeat(256), PAID).statusCode()).isEqualTo(400);
    assertThat(stored("payments")).isEqualTo(2);
  }

  @Test
  void shouldStoreEachOnceAmongCopiesThatArriveTogether() throws Exception {
    // given
    create("burst", 1);
    List<Integer> numbers = IntStream.range(0, 60).map(each -> each / 3).boxed().toList();

    // when
    List<JsonObject> replies =
        TestNodes.sideBySide(
            numbers, number -> write("burst/records", "id-" + number, valueOf("" + number)));

    // then
    List<JsonObject> records = Http.objects(http.get("/v1/topics/burst/records"), "records");
    assertThat(records).hasSize(20);
    assertThat(replies).filteredOn(reply -> !reply.getBoolean("duplicate")).hasSize(20);
    for (int at = 0; at < numbers.size(); at++) {
      long offset = Http.number(Http.objects(replies.get(at), "results").get(0), "baseOffset");
      assertThat(records.get((int) offset).getString("value")).isEqualTo("" + numbers.get(at));
    }
  }

  @Test
  void shouldCompleteARequestOfSeveralPartitionsAndBatches() throws Exception {
    // given: one record of partition 1 is from the future, behind several batches
    create("parts", 2, "max.message.bytes", "1000", "message.timestamp.after.max.ms", "3600000");
    JsonArray records = new JsonArray();
    IntStream.range(0, 60)
        .forEach(i -> records.add(valueOf("v".repeat(90)).put("partition", i % 2)));
    records.getJsonObject(41).put("timestampMs", Long.toString(Long.MAX_VALUE / 2));
    assertThat(send(http, "parts/records", "a", records).statusCode()).isEqualTo(400);
    assertThat(stored("parts")).isBetween(31L, 59L);
    records.getJsonObject(41).remove("timestampMs");

    // when
    JsonObject completed = write("parts/records", "a", records);

    // then
    assertThat(completed.getBoolean("duplicate")).isFalse();
    assertThat(write("parts/records", "a", records)).isEqualTo(completed.put("duplicate", true));
    assertThat(stored("parts")).isEqualTo(60);
  }

  @Test
  void shouldRefuseATransactionThatReliesOnItsKey() throws Exception {
    // given
    create("atomic", 1);
    String body = "{\"topics\":[{\"topic\":\"atomic\",\"records\":[{\"value\":\"v\"}]}]}";

    // when
    var refused =
        Http.send(http.request("POST", "/v1/transactions", body).header("Idempotency-Key", "a"));

    // then
    assertThat(refused.statusCode()).isEqualTo(400);
    assertThat(refused.body()).contains("commitId");
    assertThat(stored("atomic")).isZero();
  }

  @Test
  void shouldSayThatATopicWithAWindowOfZeroChecksNothing() throws Exception {
    // given
    create("plain", 1, "message.id.window.ms", "0");
    write("plain/records", "a", PAID);

    // when
    JsonObject retry = write("plain/records", "a", PAID);

    // then
    assertThat(retry.getBoolean("idempotencyChecked")).isFalse();
    assertThat(stored("plain")).isEqualTo(2);
    awaitThat(() -> http.why("topic plain").encode().contains("message.id.window.ms"));
    try (BlockingProducer producer = producer(nodes.address(1, Listener.TCP))) {
      assertThatThrownBy(() -> producer.sendOnce("a", text("plain", "paid")))
          .hasMessageContaining("message.id.window.ms");
    }
  }

  @Test
  void shouldSettleAConditionalWriteWhoseReplyIsLost() throws Exception {
    // given
    create("events", 1, "key.index.enable", "true");
    AtomicBoolean drops = new AtomicBoolean();
    try (LossyProxy proxy =
            new LossyProxy(nodes.port(1, Listener.TCP), () -> drops.getAndSet(false));
        BlockingProducer producer = producer(proxy.address())) {
      SentMessage placed = producer.sendOnce("placed", text("events", "placed"));
      SendCondition atFirst = SendCondition.keyOffset(0);
      drops.set(true);

      // when
      SendOutcome paid = producer.sendOnceIf("paid", atFirst, text("events", "paid"));

      // then
      assertThat(proxy.dropped()).isOne();
      assertThat(placed.isDuplicate()).isFalse();
      assertThat(((SendOutcome.Written) paid).records())
          .extracting(RecordMetadata::offset)
          .containsExactly(1L);
      assertThat(producer.sendOnceIf("late", atFirst, text("events", "paid")).isWritten())
          .isFalse();
      assertThat(producer.sendOnce("placed", text("events", "placed")).isDuplicate()).isTrue();
    }
    JsonObject same = PAID.copy().put("key", "order");
    assertThat(write("events/records?ifKeyOffset=0", "paid", same).getBoolean("duplicate"))
        .isTrue();
    assertThat(stored("events")).isEqualTo(2);
  }

  @Test
  void shouldKeepTheWindowThroughRetentionCompactionAndARestart() throws Exception {
    // given: each record closes a segment, and all are long past their retention
    Map<String, JsonObject> firsts = new HashMap<>();
    for (String policy : List.of("delete", "compact")) {
      for (String topic : List.of(policy, policy + "-control")) {
        String window = topic.equals(policy) ? "300000" : "0";
        create(
            topic,
            1,
            "cleanup.policy",
            policy,
            "retention.ms",
            "7d",
            "segment.ms",
            "1000",
            "message.id.window.ms",
            window);
        for (int i = 0; i < 4; i++) {
          firsts.putIfAbsent(topic, write(topic + "/records", "id-" + i, ancient(i)));
        }
      }
    }
    for (String control : List.of("delete-control", "compact-control")) {
      awaitThat(
          () ->
              Http.objects(
                      http.get("/v1/topics/" + control + "/records?offset=earliest"), "records")
                  .stream()
                  .noneMatch(record -> Http.number(record, "offset") == 0));
    }

    // when
    nodes.stop(nodes.ids());
    nodes.start(nodes.ids());

    // then
    for (String topic : List.of("delete", "compact")) {
      assertThat(write(topic + "/records", "id-0", ancient(0)))
          .isEqualTo(firsts.get(topic).put("duplicate", true));
    }
  }

  @Test
  @LongRun
  void shouldForgetAnIdAndItsRecordAfterTheWindow() throws Exception {
    // given
    create("short", 1, "message.id.window.ms", "1", "retention.ms", "7d");
    write("short/records", "a", ancient(0));

    // when
    awaitThat(() -> !write("short/records", "a", ancient(0)).getBoolean("duplicate"));

    // then
    awaitThat(() -> http.partition("short").get("startOffset").asLong() == 2);
  }

  private interface Condition {
    boolean holds() throws IOException;
  }

  private static void awaitThat(Condition condition) {
    Await.until(
        () -> {
          Await.require(condition.holds(), "the condition does not hold");
          return true;
        });
  }

  private static JsonObject ancient(int number) {
    return valueOf("" + number).put("key", "k").put("timestampMs", "" + (1 + number) * 10_000);
  }

  private static JsonObject valueOf(String value) {
    return JsonObject.of("value", value);
  }

  private static List<ProducerRecord> text(String topic, String value) {
    return List.of(ProducerRecord.ofText(topic, "order", value));
  }

  private static BlockingProducer producer(String address) {
    return BlockingProducer.open(Map.of("bootstrap.servers", address));
  }

  private static void create(String topic, int partitions, String... more) throws IOException {
    JsonObject settings = JsonObject.of("message.id.window.ms", "5m");
    for (int at = 0; at < more.length; at += 2) {
      settings.put(more[at], more[at + 1]);
    }
    http.post("/v1/topics/" + topic, JsonObject.of("partitions", partitions, "settings", settings));
  }

  private static long stored(String topic) throws IOException {
    List<JsonObject> partitions = Http.objects(http.get("/v1/topics/" + topic), "partitions");
    return partitions.stream().mapToLong(each -> Http.number(each, "endOffset")).sum();
  }

  private static JsonObject write(String path, String id, Object body) {
    HttpResponse<String> reply = send(http, path, id, body);
    assertThat(reply.statusCode()).as(reply.body()).isEqualTo(200);
    return new JsonObject(reply.body());
  }

  static HttpResponse<String> send(Http node, String path, String id, Object body) {
    try {
      return Http.send(
          node.request("POST", "/v1/topics/" + path, body).header("Idempotency-Key", id));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
