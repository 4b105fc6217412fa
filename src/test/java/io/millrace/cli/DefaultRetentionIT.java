package io.millrace.cli;

import static io.millrace.cli.CommandBroker.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Await;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A retention that nobody has set or confirmed deletes nothing that is still needed. */
class DefaultRetentionIT {
  private static final String DEFAULT = "topic.defaults.retention.ms";
  private static final Instant LONG_AGO = Instant.now().minus(Duration.ofDays(60));

  @TempDir private Path data;
  private int checks;

  private CommandBroker start(String... more) {
    return new CommandBroker(
        data,
        Stream.concat(
                Stream.of("event.loops", "1", "log.retention.check.interval.ms", "50"),
                Stream.of(more))
            .toArray(String[]::new));
  }

  private static CommandResult importOldRecord(CommandBroker broker, String topic) {
    String line =
        JsonObject.of("key", "k", "value", "v", "timestampMs", LONG_AGO.toEpochMilli()).encode();
    return broker.talk(utf8(line), "produce", topic, "--input", "records");
  }

  /** Makes the records of a topic as old as their timestamps. */
  private void age(String topic) throws IOException {
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file :
          files.filter(each -> each.toString().matches(".*" + topic + "-0.*\\.log")).toList()) {
        Files.setLastModifiedTime(file, FileTime.from(LONG_AGO));
      }
    }
  }

  /** Waits for a read without output. One that retention overtakes reports the gap. */
  private static void awaitEmpty(CommandBroker broker, String topic) {
    Await.until(
        topic + " is empty",
        () -> {
          CommandResult read = broker.talk("consume", topic, "--format", "raw");
          return read.exitCode() == 0 && read.out().isEmpty() && read.err().isEmpty();
        });
  }

  /** Waits until retention has deleted from a topic that was written after all others. */
  private void awaitCheck(CommandBroker broker) {
    String topic = "check" + ++checks;
    broker.done("topic", "create", topic, "--config", "retention.ms=7d");
    assertThat(importOldRecord(broker, topic).exitCode()).isZero();
    awaitEmpty(broker, topic);
  }

  @Test
  void shouldKeepAnImportOfOldRecordsForSevenDays() throws IOException {
    try (CommandBroker broker = start()) {
      // given
      broker.done("topic", "create", "orders");

      // when
      importOldRecord(broker, "orders").succeeded();
      awaitCheck(broker);

      // then
      assertThat(broker.values("orders")).isEqualTo("v\n");
      assertThat(broker.done("topic", "alter", "orders", "-c", "retention.ms=30d", "--dry-run"))
          .contains("would delete from orders: about 1 record");
    }
    age("orders");
    try (CommandBroker broker = start()) {
      awaitEmpty(broker, "orders");
    }
  }

  @Test
  void shouldKeepTheRowsOfATableAlsoWithoutItsIndex() throws IOException {
    // given
    try (CommandBroker broker = start()) {
      broker.done("topic", "create", "names", "-c", "key.index.enable=true");
      importOldRecord(broker, "names").succeeded();
      broker.done("topic", "alter", "names", "-c", "retention.ms=");
      byte[] file = utf8("topics:\n  names:\n    settings: {key.index.enable: true}\n");
      assertThat(broker.talk(file, "apply", "-", "--prune", "--strict").warned())
          .contains("no changes");
      broker.done("topic", "alter", "names", "-c", "key.index.enable=false");
    }

    // when
    age("names");
    try (CommandBroker broker = start()) {
      awaitCheck(broker);

      // then
      assertThat(broker.values("names")).isEqualTo("v\n");
      assertThat(broker.done("topic", "describe", "names")).contains("retention.ms=-1");
    }
  }

  @Test
  void shouldLetATableFollowAGivenDefault() {
    try (CommandBroker broker = start(DEFAULT, "7d")) {
      // given
      broker.done("topic", "create", "names", "-c", "key.index.enable=true");

      // when
      assertThat(importOldRecord(broker, "names").exitCode()).isZero();

      // then
      awaitEmpty(broker, "names");
      broker.done("queue", "create", "readers", "--topic", "names");
      assertThat(broker.talk("why").out()).contains("Table names loses each row");
      assertThat(broker.talk("why", "group", "readers").out())
          .contains("Queue readers loses each job of topic names");
      broker.done("topic", "alter", "names", "-c", "retention.ms=8d");
      Await.until("both notes end", () -> !broker.talk("why").out().contains("loses each"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"unset " + DEFAULT, "set log.retention.ms=1d"})
  void shouldLetATableFollowALaterDefaultOnlyOnceThatIsConfirmed(String command) {
    // given
    try (CommandBroker broker = start()) {
      for (String table : List.of("names", "chosen", "guarded")) {
        broker.done("topic", "create", table, "-c", "key.index.enable=true");
        importOldRecord(broker, table).succeeded();
      }
      broker.done("topic", "alter", "chosen", "-c", "retention.ms=-1");
      broker.done("topic", "alter", "guarded", "-c", "deletion.protection=true");
      assertThat(broker.done("config", "unset", DEFAULT)).doesNotContain("table");
    }
    try (CommandBroker broker = start(DEFAULT, "1d")) {
      awaitCheck(broker);
      assertThat(broker.talk("why", "topic", "names").out())
          .contains("Table names keeps its rows for ever");
      assertThat(broker.done(("config " + command + " --dry-run").split(" ")))
          .contains("table names has no retention", "would delete from names: about 1 record")
          .contains("table guarded keeps its rows")
          .doesNotContain("chosen");
      assertThat(broker.values("names")).isEqualTo("v\n");

      // when
      CommandResult confirmed = broker.talk(("config " + command).split(" "));

      // then
      assertThat(confirmed.out()).contains("table names follows the default");
      awaitEmpty(broker, "names");
      assertThat(broker.values("chosen") + broker.values("guarded")).isEqualTo("v\nv\n");
    }
  }

  @Test
  void shouldLeaveTheRowsOfATableToAFileThatSetsADefault() {
    try (CommandBroker broker = start()) {
      // given
      broker.done("topic", "create", "names", "-c", "key.index.enable=true");
      String exported = broker.talk("export").out();

      // when
      broker.talk(utf8("settings: {" + DEFAULT + ": 30d}\n"), "apply", "-").warned();

      // then
      assertThat(exported).contains("key.index.enable").doesNotContain("retention.ms", "automatic");
      assertThat(broker.talk("export").out()).contains("retention.ms: -1");
      assertThat(broker.done("topic", "describe", "names"))
          .contains("retention.ms=-1", "automatic.settings=retention.ms");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"unset " + DEFAULT, "set " + DEFAULT + "=7d"})
  void shouldKeepTheEarlierDefaultUntilTheShorterOneIsConfirmed(String command) throws IOException {
    // given
    try (CommandBroker broker = start(DEFAULT, "-1")) {
      broker.done("topic", "create", "ledger");
      importOldRecord(broker, "ledger").succeeded();
    }
    age("ledger");

    // when
    start().close();
    try (CommandBroker broker = start()) {
      awaitCheck(broker);

      // then
      assertThat(broker.talk("why").out()).contains("millrace config unset " + DEFAULT);
      assertThat(broker.done("config", "get", DEFAULT)).contains("an earlier start keeps more");
      assertThat(broker.done("config", "unset", DEFAULT, "--dry-run"))
          .contains("would delete from ledger: about 1 record");
      assertThat(broker.values("ledger")).isEqualTo("v\n");
      broker.deleting(("config " + command).split(" "));
      awaitEmpty(broker, "ledger");
    }
    try (CommandBroker broker = start()) {
      assertThat(broker.talk("why").out()).doesNotContain("config unset");
    }
  }
}
