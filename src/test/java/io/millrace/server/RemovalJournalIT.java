package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandResult;
import io.millrace.cli.TerminalRun;
import io.millrace.endpoint.Listener;
import io.millrace.testing.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RemovalJournalIT {
  private GuardedBroker broker;

  @BeforeEach
  void start(@TempDir Path data) {
    broker =
        new GuardedBroker(
            data, "log.retention.check.interval.ms", "100", "log.trash.min.free.percent", "0");
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  private CommandResult run(String line) throws IOException {
    String login = "sasl.jaas.config=" + broker.kafkaSettings().getProperty("sasl.jaas.config");
    Stream<String> more = Stream.of("-b", broker.address(Listener.TCP), "--property", login);
    return TerminalRun.result(
        Stream.concat(Stream.of(line.split(" ")), more).toArray(String[]::new));
  }

  /** An explanation with all these parts. A report that takes over a second is left out. */
  private String awaitWhy(String topic, String... parts) {
    return Await.until(
        () -> {
          String why = run("why topic " + topic).out();
          Await.require(Stream.of(parts).allMatch(why::contains), List.of(parts) + " in " + why);
          return why;
        });
  }

  @Test
  void shouldSayAfterARestartWhoRemovedWhichOffsets() throws Exception {
    // given
    for (String topic : List.of("gone", "tcp", "http", "kafka", "short", "whole", "erased")) {
      broker.post("/v1/topics/" + topic, "{\"partitions\":1}");
      broker.post("/v1/topics/" + topic + "/records", "[{\"value\":\"a\"},{\"value\":\"b\"}]");
    }
    assertThat(run("topic delete gone").exitCode()).isZero();
    assertThat(run("topic alter short --config retention.ms=7").exitCode()).isZero();
    assertThat(run("topic delete-records tcp --partition 0 --before 2").exitCode()).isZero();
    assertThat(broker.send("DELETE", "/v1/topics/http/records", "").statusCode()).isEqualTo(200);
    assertThat(run("topic delete erased").exitCode()).isZero();
    assertThat(run("trash purge erased").exitCode()).isZero();
    try (Admin admin = Admin.create(broker.kafkaSettings())) {
      admin
          .deleteRecords(Map.of(new TopicPartition("kafka", 0), RecordsToDelete.beforeOffset(1)))
          .all()
          .get();
    }
    Await.until(
        () -> {
          String start = broker.get("/v1/topics/short/records").getString("logStartOffset");
          Await.require(start.equals("2"), "the log starts at " + start);
          return start;
        });

    // when
    broker.restart();

    // then
    String admin = "User:admin at 127.0.0.1 ";
    String offsets = "Offsets 0 to 1 of partition 0 were removed from the log";
    awaitWhy("gone", admin + "deleted the topic", offsets, "(topic-deleted)", "topic restore gone");
    awaitWhy("short", admin + "set retention.ms=7", offsets, "(retention)", "--as short-restored");
    for (String topic : List.of("tcp", "http", "kafka")) {
      awaitWhy(
          topic,
          admin + "deleted the records before offset",
          "(delete-records)",
          "topic restore " + topic);
    }
    assertThat(awaitWhy("erased", admin + "purged the trash", "(purged)"))
        .doesNotContain("topic restore");
    List<String> nothing = List.of("Nothing is known to be wrong with topic whole.");
    Await.until(
        "the whole topic has no finding",
        () -> run("why topic whole").out().lines().toList().equals(nothing));
    run("why topic never").assertFailed(1, "there is no topic 'never'");
  }
}
