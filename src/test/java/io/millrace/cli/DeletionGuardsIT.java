package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ChangeQuestions;
import io.millrace.client.Admin;
import io.millrace.client.SettingsAdmin;
import io.millrace.endpoint.Listener;
import io.millrace.model.ChangePreview.Action;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.BrokerSettings;
import io.millrace.server.Server;
import io.millrace.testing.Await;
import io.millrace.testing.SettingPairs;
import io.vertx.core.Future;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Previews and protected topics, as the command line shows them. */
class DeletionGuardsIT {
  @TempDir private static Path data;
  private static Server server;

  @BeforeAll
  static void start() {
    server =
        Server.open(
            BrokerSettings.of(
                SettingPairs.ofBroker(
                    data,
                    "remote.upload.interval.ms",
                    "100",
                    "log.retention.check.interval.ms",
                    "100")));
    fill("plain", "");
    fill("kept", " --config deletion.protection=true --config retention.ms=3600000");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static String[] words(String line) {
    return (line + " -b 127.0.0.1:" + server.port(Listener.TCP)).split(" ");
  }

  private static String run(String line) {
    return TerminalRun.run(words(line));
  }

  private static void fill(String topic, String options) {
    run("topic create " + topic + options);
    byte[] lines = "record\n".repeat(10).getBytes(StandardCharsets.UTF_8);
    assertThat(TerminalRun.result(lines, words("produce " + topic)).exitCode()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "topic delete plain, would delete from plain: about 10 records",
    "topic delete-records plain --before 4, would delete from plain: about 4 records",
    "topic alter plain --config retention.ms=0, would delete from plain: about 10 records",
    "topic alter plain --config retention.bytes=0, would delete from plain: about 10 records",
    "topic alter plain --config retention.bytes=0, 'the next retention check, and 10 later'",
    "topic alter plain --config retention.ms=3600000, would delete no records now",
    "topic alter plain --config cleanup.policy=compact, by compaction",
    "config set topic.defaults.retention.ms=0, would delete from plain: about 10 records",
    "config set log.retention.ms=0, would delete from plain: about 10 records"
  })
  void shouldSayWhatADryRunWouldDelete(String command, String expected) {
    // when
    String printed = run(command + " --dry-run");

    // then
    assertThat(printed).contains(expected).doesNotContain("kept");
    assertThat(run("consume plain")).hasLineCount(10);
  }

  /**
   * Makes a change as at a terminal, where something happens while the first question is open.
   *
   * @return the previews and the questions
   */
  private static String answerYes(
      Action action, String name, Map<TopicPartition, Long> offsets, Runnable meanwhile)
      throws InterruptedException {
    StringWriter shown = new StringWriter();
    Map<String, String> settings =
        Map.of("bootstrap.servers", "127.0.0.1:" + server.port(Listener.TCP));
    try (AdminSession session = AdminSession.of(settings)) {
      Predicate<String> declines =
          question -> {
            shown.append(question).append('\n');
            if (question.equals("Go on?")) {
              meanwhile.run();
            }
            return false;
          };
      new ChangeQuestions(session.admin(), new PrintWriter(shown), declines)
          .change(action, name, offsets, preview -> List.of(preview.total().toString()));
    }
    return shown.toString();
  }

  private static void write(String topic) {
    byte[] line = "later\n".getBytes(StandardCharsets.UTF_8);
    assertThat(TerminalRun.result(line, words("produce " + topic)).exitCode()).isZero();
  }

  @Test
  void shouldDeleteOnlyThePreviewedRecordsAndAskAgainForAWrittenTopic() throws Exception {
    // given
    fill("busy", "");

    // when
    answerYes(Action.DELETE_RECORDS, "busy", Map.of(), () -> write("busy"));
    String left = run("consume busy");
    String shown = answerYes(Action.DELETE_TOPIC, "busy", Map.of(), () -> write("busy"));

    // then
    assertThat(left).hasLineCount(1).contains("later");
    assertThat(shown).containsSubsequence("Go on?", "a producer is active", "about 2 records", "?");
    assertThat(run("topic list")).doesNotContain("busy");
  }

  @ParameterizedTest
  @EnumSource(names = {"DELETE_RECORDS", "DELETE_TOPIC", "RESET_OFFSETS"})
  void shouldRefuseAChangeOfATopicThatWasCreatedAgain(Action action) {
    // given
    String topic = "again-" + action.ordinal();
    fill(topic, " --partitions 1");
    Runnable replace =
        () -> {
          run("topic delete " + topic);
          fill(topic, " --partitions 1");
        };

    // when // then
    assertThatThrownBy(
            () -> answerYes(action, topic, Map.of(TopicPartition.of(topic, 0), 10L), replace))
        .hasMessageContaining("was deleted and created again");
    assertThat(run("consume " + topic)).hasLineCount(10);
  }

  @ParameterizedTest
  @EnumSource(names = {"RESET_OFFSETS", "DELETE_GROUP"})
  void shouldChangeAGroupOnlyFromItsPreviewedOffsets(Action action) throws Exception {
    // given
    String name = "moving-" + action.ordinal();
    fill(name, " --partitions 1");
    String reset = "group reset %s --topic %s --to-offset ".formatted(name, name);
    run(reset + 3);
    Map<TopicPartition, Long> start = Map.of(TopicPartition.of(name, 0), 0L);

    // when // then
    assertThatThrownBy(() -> answerYes(action, name, start, () -> run(reset + 7)))
        .hasMessageContaining("has changed since the preview");
    assertThat(run("group describe " + name + " --output json")).containsPattern(":7\\b");
    answerYes(action, name, start, () -> write(name));
    assertThat(run("consume " + name + " --group " + name + " --from earliest --max 1"))
        .contains("@0");
  }

  @Test
  void shouldCountRecordsThatOnlyTheStoreHas() {
    // given
    fill("tiered", " --config remote.storage.enable=true --config local.retention.ms=0");
    Await.until(
        () -> {
          String printed = run("topic delete tiered --dry-run");
          Await.require(printed.contains(" 0 bytes on the nodes"), printed);
          return printed;
        });

    // when
    CommandResult script = TerminalRun.result(words("topic alter tiered --config retention.ms=0"));

    // then
    assertThat(script.err())
        .matches(
            "deletes from tiered: about 10 records, 0 bytes on the nodes, \\d{3} bytes in the object store\\R");
    assertThat(script.out()).startsWith("changed: tiered");
  }

  @Test
  void shouldRefuseEveryOrderThatDeletesFromAProtectedTopic() throws InterruptedException {
    // given
    TopicName kept = new TopicName("kept");
    try (AdminSession session =
        AdminSession.of(Map.of("bootstrap.servers", "127.0.0.1:" + server.port(Listener.TCP)))) {
      Admin admin = session.admin();

      // when
      List<Future<?>> orders =
          List.of(
              admin.deleteTopic(kept),
              admin.deleteRecords(new TopicPartition(kept, 0), 1),
              admin.alterTopic(kept, Map.of("retention.ms", "7")),
              admin.alterTopic(kept, Map.of("retention.ms", "7", "deletion.protection", "false")),
              admin.alterTopic(kept, Map.of("cleanup.policy", "compact")),
              admin
                  .settings()
                  .alter(
                      SettingsAdmin.CLUSTER, Map.of("topic.defaults.retention.bytes", "1"), false),
              admin.previews().ofRecords(kept, Map.of()));

      // then
      assertThat(orders)
          .allSatisfy(
              order ->
                  assertThatThrownBy(() -> AdminSession.await(order))
                      .hasMessageContaining("'kept' is protected against deletion"));
    }
    assertThat(run("consume kept")).hasLineCount(10);
  }

  @Test
  void shouldDeleteOnceTheProtectionIsOff() {
    // given
    fill("freed", " --config deletion.protection=true");
    run("topic alter freed --config retention.ms=-1");
    run("topic alter freed --config deletion.protection=false");

    // when // then
    assertThat(run("topic delete freed")).contains("deleted: freed");
  }
}
