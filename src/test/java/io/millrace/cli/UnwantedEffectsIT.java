package io.millrace.cli;

import static io.millrace.cli.CommandBroker.numbers;
import static io.millrace.cli.CommandBroker.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.common.ExitCode;
import io.millrace.testing.Http;
import io.millrace.testing.LongRun;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores and dry runs, which must neither delete records nor bring back erased ones. */
class UnwantedEffectsIT {
  @TempDir private static Path data;
  private static CommandBroker broker;

  @BeforeAll
  static void startBroker() {
    broker = new CommandBroker(data, "log.trash.min.free.percent", "0");
  }

  @AfterAll
  static void stopBroker() {
    broker.close();
  }

  private static void run(String... commands) {
    for (String command : commands) {
      broker.done(command.split(" "));
    }
  }

  private static void fill(String topic) {
    run("topic create " + topic + " --partitions 1");
    broker.pass(utf8(numbers(0, 10)), "produce", topic);
  }

  private static void assertNothingToRestore(String topic) {
    broker
        .talk("topic", "restore", topic, "--as", topic + "-again")
        .assertFailed(ExitCode.FAILED, "the trash has no records");
  }

  @Test
  @LongRun
  void shouldNotPushOneDeletedTopicOutOfTheTrashByRestoringAnother(@TempDir Path own) {
    // given
    try (CommandBroker tight =
        new CommandBroker(
            own, "log.trash.extra.bytes", "4000", "log.trash.min.free.percent", "0")) {
      for (String topic : List.of("first", "second")) {
        tight.done("topic", "create", topic, "--partitions", "1");
        tight.pass(utf8(numbers(0, 2_000)), "produce", topic);
      }
      tight.done("topic", "delete", "first");
      tight.done("topic", "delete", "second");
      assertThat(tight.done("trash", "list")).contains("first-0", "second-0");

      // when: deleting the copy makes the trash count it at once, and a listing waits for that
      tight.done("topic", "restore", "second", "--as", "copy");
      tight.done("topic", "delete", "copy");
      tight.done("trash", "list");
      tight.done("topic", "restore", "first");

      // then
      assertThat(tight.values("first")).isEqualTo(numbers(0, 2_000));
    }
  }

  @Test
  @LongRun
  void shouldRestoreOnlyWhatWasDeletedAfterAPurge() {
    // given
    fill("purged");
    run("topic delete-records purged --before 4", "trash purge purged");
    assertNothingToRestore("purged");

    // when
    run(
        "topic delete-records purged --before 7",
        "topic restore purged --as saved",
        "topic delete purged",
        "topic restore purged --before 2001-01-01");

    // then
    assertThat(broker.values("saved")).isEqualTo(numbers(4, 10));
    assertThat(broker.values("purged")).isEqualTo(numbers(4, 10));
    assertNothingToRestore("saved");
  }

  @Test
  void shouldRestoreNoHiddenRecordsOfATopicWithoutATrash() {
    // given
    fill("private");
    run("topic alter private --config file.delete.delay.ms=0");

    // when
    CommandResult deletion = broker.talk("topic", "delete-records", "private", "--before", "4");

    // then
    assertThat(deletion.exitCode()).isZero();
    assertThat(deletion.err()).contains("cannot be undone", "file.delete.delay.ms");
    assertNothingToRestore("private");
  }

  private static int send(String method, String path, String body) throws Exception {
    return Http.at(broker.http()).send(method, "/v1/" + path, body).statusCode();
  }

  @Test
  void shouldNotDeleteAllRecordsWhenAskedForSome() throws Exception {
    // given
    fill("some");

    // when
    int inBody = send("DELETE", "topics/some/records", "{\"before\":5}");
    int inQuery = send("DELETE", "topics/some/records?beforeOffset=5", "");

    // then
    assertThat(List.of(inBody, inQuery)).containsOnly(400);
    assertThat(broker.values("some")).isEqualTo(numbers(0, 10));
  }

  @Test
  void shouldRefuseADryRunThatTheRouteWouldOverlook() throws Exception {
    // given
    fill("web");

    // when
    List<Integer> statuses =
        List.of(
            send("DELETE", "topics/web/records?validateOnly=true", ""),
            send("DELETE", "topics/web/records", "{\"validateOnly\": true}"),
            send("PATCH", "topics/web?dryRun=All", "{\"settings\":{\"retention.ms\":\"7\"}}"),
            send("DELETE", "topics/web/records", "{\"dryRun\":[\"All\"]}"),
            send("POST", "cluster/rebalance", "{\"dryRun\":true}"),
            send("POST", "cluster/brokers/0/drain", "{\"dryRun\":true}"),
            send("DELETE", "topics/web?dry-run", ""),
            send("DELETE", "trash?all=true&dry_run=1", ""));

    // then
    assertThat(statuses).containsOnly(400);
    assertThat(broker.values("web")).isEqualTo(numbers(0, 10));
    assertThat(send("DELETE", "topics/web?dryRun=false", "{\"dryRun\":false}")).isEqualTo(200);
  }
}
