package io.millrace.cli;

import static io.millrace.cli.CommandBroker.numbers;
import static io.millrace.cli.CommandBroker.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.common.ExitCode;
import io.millrace.log.segment.SegmentFiles;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.LongRun;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Mistakes that are undone from the trash of one broker, without an object store. */
class UndoIT {
  @TempDir private static Path data;
  private static CommandBroker broker;

  @BeforeAll
  static void startBroker() {
    broker =
        new CommandBroker(
            data,
            "kafka.port",
            "0",
            "log.retention.check.interval.ms",
            "100",
            "log.trash.min.free.percent",
            "0",
            "transaction.state.log.num.partitions",
            "1");
  }

  @AfterAll
  static void stopBroker() {
    broker.close();
  }

  private static KafkaProducer<String, String> producer(String setting, String value) {
    return new KafkaProducer<>(
        Map.of(
            "bootstrap.servers",
            broker.kafka(),
            "linger.ms",
            0,
            "retry.backoff.ms",
            5,
            setting,
            value),
        new StringSerializer(),
        new StringSerializer());
  }

  /** Commits and aborts in turns, and leaves a transaction open; returns the committed values. */
  private static Map<Long, String> writeTransactions(String topic) throws Exception {
    Map<Long, String> committed = new TreeMap<>();
    KafkaProducer<String, String> producer = producer("transactional.id", topic);
    try {
      producer.initTransactions();
      for (int number = 0; number < 5; number++) {
        producer.beginTransaction();
        Map<Long, String> written = new TreeMap<>();
        for (int i = 0; i < 3; i++) {
          String value = (number + "." + i).repeat(120);
          written.put(
              producer.send(new ProducerRecord<>(topic, 1, "k", value)).get().offset(), value);
        }
        if (number % 2 == 1) {
          producer.abortTransaction();
        } else if (number < 4) {
          producer.commitTransaction();
          committed.putAll(written);
        }
      }
    } finally {
      producer.close(Duration.ZERO);
    }
    return committed;
  }

  private static Map<Long, String> readCommitted(String topic, long endOffset) {
    Map<Long, String> read = new TreeMap<>();
    TopicPartition partition = new TopicPartition(topic, 1);
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers",
                broker.kafka(),
                "isolation.level",
                "read_committed",
                "auto.offset.reset",
                "earliest",
                "fetch.max.wait.ms",
                10),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.assign(List.of(partition));
      return Await.until(
          () -> {
            consumer
                .poll(Duration.ofMillis(20))
                .forEach(each -> read.put(each.offset(), each.value()));
            Await.require(consumer.position(partition) == endOffset, "the end is not reached");
            return read;
          });
    }
  }

  private static void fill(String topic) {
    broker.done("topic", "create", topic, "--partitions", "1");
    broker.pass(utf8(numbers(0, 10)), "produce", topic);
  }

  @Test
  void shouldBringBackTheCommittedRecordsOfADeletedTopic() throws Exception {
    shouldBringBackTheCommittedRecordsAtTheirOffsets("deleted", "deleted", "delete deleted");
  }

  @LongRun
  @ParameterizedTest
  @CsvSource({
    "cut, cut-saved, delete-records cut --partition 1 --before 13",
    "expired, expired-saved, alter expired --config retention.ms=7"
  })
  void shouldBringBackTheCommittedRecordsAtTheirOffsets(String topic, String name, String mistake)
      throws Exception {
    // given
    broker.done("topic", "create", topic, "--partitions", "3", "--config", "segment.bytes=1024");
    Map<Long, String> committed = writeTransactions(topic);
    broker.deleting(("topic " + mistake).split(" "));
    Await.until(
        () -> {
          Await.require(
              !Files.exists(SegmentFiles.log(data.resolve(topic + "-1"), 0)), "not removed");
          return topic;
        });

    // when
    String report = broker.done("topic", "restore", topic, "--as", name);

    // then
    assertThat(report)
        .containsPattern("\n +1 +\\d+ +0 +19\n")
        .contains("are aborted: 1 in partition 1")
        .doesNotContain("offsets that");
    assertThat(readCommitted(name, 20)).hasSize(6).isEqualTo(committed);
    assertThat(broker.done("topic", "describe", name))
        .contains("retention.ms=-1", "segment.bytes=1024")
        .containsPattern("\n +2 ");
    broker
        .talk("topic", "restore", topic, "--as", name)
        .assertFailed(ExitCode.FAILED, "an earlier restore");
  }

  @Test
  void shouldTakeTheRecordsOfAProducerThatWroteTheOriginal() throws Exception {
    // given
    broker.done("topic", "create", "running", "--partitions", "1");
    try (KafkaProducer<String, String> producer = producer("enable.idempotence", "true")) {
      producer.send(new ProducerRecord<>("running", "old")).get();
      broker.done("topic", "delete-records", "running");
      broker.done("topic", "restore", "running", "--as", "continued");

      // when
      producer.send(new ProducerRecord<>("continued", "new")).get();
    }

    // then
    assertThat(broker.values("continued")).isEqualTo("old\nnew\n");
  }

  @Test
  void shouldBringBackEarlierDeletionsOnlyOnRequest() {
    // given
    fill("erased");
    broker.done("topic", "delete-records", "erased", "--before", "4");
    broker.done("topic", "delete", "erased");
    broker.done("topic", "create", "erased");

    // when
    String report = broker.done("topic", "restore", "erased", "--as", "last");
    broker.done(
        "topic", "restore", "erased", "--as", "whole", "--before", "2001-01-01", "--from", "trash");

    // then
    assertThat(report).contains("--before adds them");
    assertThat(broker.values("last")).isEqualTo(numbers(4, 10));
    assertThat(broker.values("whole")).isEqualTo(numbers(0, 10));
  }

  @Test
  void shouldRefuseWhatCannotBeUndone() {
    // given
    fill("table");

    // when // then
    broker.talk("topic", "restore", "table").assertFailed(ExitCode.FAILED, "--as");
    broker
        .talk("topic", "restore", "table", "--as", "x")
        .assertFailed(ExitCode.FAILED, "the trash has no records");
    broker.done("topic", "delete-records", "table", "--before", "4");
    broker.deleting("topic", "alter", "table", "--config", "cleanup.policy=compact,delete");
    broker
        .talk("topic", "restore", "table", "--as", "x")
        .assertFailed(ExitCode.FAILED, "deleted keys");
    broker
        .talk("topic", "restore", "__consumer_offsets", "--as", "x")
        .assertFailed(ExitCode.FAILED, "internal topic");
  }

  private static HttpResponse<String> post(String body) throws Exception {
    return Http.at(broker.http()).send("POST", "/v1/topics/web/restore", body);
  }

  @Test
  void shouldRestoreOverHttp() throws Exception {
    // given
    fill("web");
    broker.done("topic", "delete", "web");

    // when // then
    assertThat(post("{\"source\":\"attic\"}").statusCode()).isEqualTo(400);
    assertThat(post("{\"beforeMs\":\"99999999999999\"}").statusCode()).isEqualTo(404);
    assertThat(post("{}").body()).contains("\"source\":\"trash\"", "\"endOffset\":\"10\"");
    assertThat(broker.values("web")).isEqualTo(numbers(0, 10));
  }

  @Test
  @LongRun
  void shouldRestoreAllPartitionsByTheTimeThatItHasPrinted() {
    // given
    broker.done("topic", "create", "twice", "--partitions", "12");
    for (int i = 0; i < 12; i++) {
      broker.pass(utf8(numbers(i, i + 1)), "produce", "twice", "--partition=" + i);
    }
    broker.done("topic", "delete", "twice");
    fill("twice");
    broker.done("topic", "delete", "twice");
    String time =
        broker.done("topic", "restore", "twice").replaceAll("(?s).*deleted at: (\\S+Z).*", "$1");

    // when
    broker.done("topic", "restore", "twice", "--as", "earlier", "--before", time);

    // then
    assertThat(broker.values("earlier").lines())
        .containsExactlyInAnyOrderElementsOf(numbers(0, 12).lines().toList());
  }
}
