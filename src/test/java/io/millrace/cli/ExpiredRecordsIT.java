package io.millrace.cli;

import static io.millrace.cli.CommandBroker.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.diagnosis.ExpiredWrites;
import io.millrace.testing.Await;
import io.millrace.testing.KafkaClients;
import io.millrace.testing.LogLines;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Records that are older than their topic's retention when they arrive. */
@Timeout(60)
class ExpiredRecordsIT {
  private static final long IN_SECONDS = 1_790_000_000;
  private static final String NOTHING = "Nothing is known to be wrong";

  private static CommandBroker broker;

  @BeforeAll
  static void start(@TempDir Path data) {
    broker =
        new CommandBroker(
            data,
            "event.loops",
            "1",
            "topic.defaults.retention.ms",
            "7d",
            "kafka.port",
            "0",
            "transaction.state.log.num.partitions",
            "1");
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  private static CommandResult load(String topic, long timestampMs) {
    return load(topic, "k", timestampMs);
  }

  private static CommandResult load(String topic, @Nullable String key, long timestampMs) {
    String line = JsonObject.of("key", key, "value", "v", "timestampMs", timestampMs).encode();
    return broker.talk(utf8(line), "produce", topic, "--input", "records");
  }

  private static long daysAgo(int days) {
    return System.currentTimeMillis() - Duration.ofDays(days).toMillis();
  }

  @ParameterizedTest
  @ValueSource(strings = {"kafka", "tcp", "http", "conditional", "transaction"})
  void shouldReportTimestampsInSeconds(String way) throws Exception {
    // given
    broker.done("topic", "create", way);
    try (LogLines log = new LogLines(ExpiredWrites.class)) {
      // when
      assertThat(write(way, way)).isTrue();

      // then
      assertThat(broker.done("why", "topic", way))
          .contains("already expired", "1970-01-21T17:13:20Z", "7 days", "seconds", "127.0.0.1");
      assertThat(log.all()).singleElement().asString().contains(way, "1970-01-21T17:13:20Z");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"kafka", "tcp", "http", "conditional", "transaction"})
  void shouldNotReportARecordThatTheTopicRefuses(String way) throws Exception {
    // given: the record has no key
    String topic = "keyed-" + way;
    broker.done("topic", "create", topic, "--config", "cleanup.policy=compact,delete");
    try (LogLines log = new LogLines(ExpiredWrites.class)) {
      // when
      assertThat(write(way, topic)).isFalse();

      // then
      assertThat(broker.talk("why", "topic", topic).out()).doesNotContain("expired");
      assertThat(log.all()).isEmpty();
    }
  }

  /** Writes a record whose timestamp is in seconds, and returns whether it is stored. */
  private boolean write(String way, String topic) throws Exception {
    var records = List.of(JsonObject.of("value", "v", "timestampMs", IN_SECONDS));
    String path = "/v1/topics/" + topic + "/records";
    return switch (way) {
      case "kafka" -> {
        try (var producer = KafkaClients.at(broker.kafka()).producer()) {
          CompletableFuture<Boolean> isStored = new CompletableFuture<>();
          producer.send(
              new ProducerRecord<>(topic, 0, IN_SECONDS, null, "v"),
              (where, refusal) -> isStored.complete(refusal == null));
          yield isStored.get();
        }
      }
      case "tcp" -> load(topic, null, IN_SECONDS).exitCode() == 0;
      case "http" -> isPosted(path, records);
      case "conditional" -> isPosted(path + "?ifEndOffset=0", records);
      default -> {
        var topics = List.of(JsonObject.of("topic", topic, "records", records));
        yield isPosted("/v1/transactions", JsonObject.of("topics", topics));
      }
    };
  }

  private boolean isPosted(String path, Object json) throws Exception {
    return broker.web().send("POST", path, json.toString()).statusCode() == 200;
  }

  @Test
  void shouldWarnOfAnOldExportUntilTheTopicKeepsIt() {
    // given
    broker.done("topic", "create", "loaded");
    broker.done("why");

    // when
    CommandResult old = load("loaded", daysAgo(8));
    CommandResult recent = load("loaded", daysAgo(6));
    String why = broker.done("why", "topic", "loaded");
    broker.done("topic", "alter", "loaded", "--config", "retention.ms=30d");

    // then
    assertThat(old.exitCode()).isZero();
    assertThat(old.out()).startsWith("1 record");
    assertThat(old.err()).contains("warning", "exceed the retention of 'loaded'");
    assertThat(recent.err()).isEmpty();
    assertThat(why).contains("raise retention.ms").doesNotContain("in seconds");
    Await.until("a new diagnosis", () -> broker.done("why", "topic", "loaded").contains(NOTHING));
  }

  @ParameterizedTest
  @CsvSource({
    "compacted, cleanup.policy=compact, 0",
    "endless, retention.ms=-1, 0",
    "stamped, message.timestamp.type=LogAppendTime, 0",
    "queued, queue.retention.ms=30d, 0",
    "refusing, message.timestamp.before.max.ms=1d, 1"
  })
  void shouldNotWarnIfNothingExpires(String topic, String setting, int exitCode) {
    // given
    broker.done("topic", "create", topic, "--config", setting);
    try (LogLines log = new LogLines(ExpiredWrites.class)) {
      // when
      CommandResult result = load(topic, daysAgo(8));

      // then
      assertThat(result.exitCode()).isEqualTo(exitCode);
      assertThat(result.err()).doesNotContain("warning");
      assertThat(broker.done("why", "topic", topic)).doesNotContain("expired");
      assertThat(log.all()).isEmpty();
    }
  }
}
