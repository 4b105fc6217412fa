package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.common.ExitCode;
import io.millrace.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Exports, plans and deletions in a cluster that teams with different rights share. */
class SharedClusterIT {
  @TempDir private static Path folder;
  private static CommandBroker broker;

  @BeforeAll
  static void start() throws IOException {
    broker =
        new CommandBroker(
            folder.resolve("data"),
            "kafka.port",
            "0",
            "security.mode",
            "enforce",
            "audit.enable",
            "true",
            "log.trash.ms",
            "0");
    write("files/team/password", "a-long-password");
    write(
        "files/team/a.yaml",
        """
        x-user: &user {password-file: password}
        users: {team: *user, viewer: *user}
        topics: {team.a: {settings: {retention.ms: 9000000}}}
        acls: [{principal: "User:team", topic: "team.*", operations: all}]
        ---
        schemas: {subjects: {s: {versions: [{type: avro, schema: '"int"'}, {type: avro, schema: '"long"'}]}}}
        ---
        """);
    write(
        "files/b.yml",
        """
        topics: {ledger: {settings: {retention.ms: -1}}}
        acls:
          - {principal: "User:viewer", topic: "*", operations: describe}
          - {principal: "User:viewer", cluster: kafka-cluster, operations: [describe, describe-configs]}
        """);
    for (String user : List.of("admin", "team", "viewer")) {
      write(
          user,
          Files.readString(folder.resolve("data/admin.properties"))
              .replace("\"admin\"", '"' + user + '"')
              .replaceAll(
                  "password=\".*\"", user.equals("admin") ? "$0" : "password=\"a-long-password\""));
    }
    as("admin", "apply", folder.resolve("files").toString()).succeeded();
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  private static String write(String name, String text) throws IOException {
    Files.createDirectories(folder.resolve(name).getParent());
    return Files.writeString(folder.resolve(name), text).toString();
  }

  private static CommandResult as(String user, String... words) {
    return broker.talk(
        Stream.concat(Stream.of(words), Stream.of("--login=" + folder.resolve(user)))
            .toArray(String[]::new));
  }

  @Test
  void shouldSayThatAnExportIsPartial() {
    // when
    CommandResult team = as("team", "export");
    CommandResult viewer = as("viewer", "export");

    // then
    assertThat(List.of(team.exitCode(), viewer.exitCode()))
        .as(team.err() + viewer.err())
        .containsOnly(0);
    assertThat(team.out())
        .startsWith("# A partial export")
        .contains("9000000")
        .doesNotContain("ledger", "acls");
    assertThat(team.err()).contains("lacks acls", "may not describe").doesNotContain("ledger");
    assertThat(viewer.err()).containsPattern("DESCRIBE_CONFIGS: .*ledger");
    assertThat(viewer.out()).doesNotContain("_schemas");
    assertThat(as("viewer", "export", "--strict").exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(as("admin", "export", "--strict").succeeded())
        .asString()
        .doesNotContain("partial", "replication-factor");
  }

  @Test
  void shouldPlanWithOnlyTheRightsToDescribe() throws IOException {
    // given
    String file =
        write(
            "plan",
            "{topics: {new: {}, ledger: {settings: {segment.ms: 900000}}}, settings: {log.retention.ms: -1}}");

    // when // then
    assertThat(as("viewer", "apply", file, "--dry-run").out()).contains("would make 3 changes");
    assertThat(as("viewer", "apply", file).exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(
            as(
                    "team",
                    "apply",
                    write("plan", "topics: {team.a: {settings: {retention.ms: -1}}}"),
                    "--dry-run")
                .out())
        .contains("would make 1")
        .doesNotContain("--allow-deletion");
    assertThat(
            as(
                    "team",
                    "apply",
                    write("plan", "topics: {team.a: {settings: {retention.ms: 5}}}"),
                    "--dry-run")
                .out())
        .contains("--allow-deletion");
  }

  @Test
  void shouldListWhatOnlyTheClusterHas() throws IOException {
    // given
    String file =
        write(
            "plan",
            "{topics: {ledger: {}}, users: {team: {}}, acls: [], schemas: {subjects: {s: {versions: [{type: avro, schema: '\"int\"'}]}}}}");

    // when
    CommandResult plan = as("admin", "apply", file, "--dry-run");

    // then
    assertThat(plan.exitCode()).isZero();
    assertThat(plan.err())
        .contains(
            "retention.ms: -1 in topic ledger",
            "user viewer",
            "the ACL 'principal User:team",
            "subject s is 2",
            "team.a");
    assertThat(as("admin", "apply", file, "--dry-run", "--strict").exitCode())
        .isEqualTo(ExitCode.FAILED);
  }

  @Test
  void shouldNameMistakesWithTheirFiles() throws IOException {
    // when // then
    assertThat(
            as("admin", "apply", write("one", "topics: {t: {}}"), write("two", "topics: {t: {}}"))
                .err())
        .containsPattern("two:1: t is given twice, first in line 1 of .*one");
    assertThat(
            as(
                    "admin",
                    "apply",
                    "--dry-run",
                    write(
                        "one",
                        "acls: [{principal: 'User: team', topic: t, operations: read, permission: deny}]"))
                .err())
        .contains("one:1: the space in ' team'");
    as("admin", "acl", "add", " team", "describe-configs", "t", "--strict")
        .assertFailed(ExitCode.FAILED, "the space in");
  }

  @Test
  void shouldWarnOfDeletionsWithoutUndoAndAuditThem() throws IOException {
    // given
    as("admin", "topic", "create", "gone").succeeded();
    as("admin", "produce", "gone", write("records", "a\nb\n")).succeeded();

    // when
    as("admin", "group", "reset", "billing", "--topic=gone", "--to-offset=1").succeeded();
    CommandResult preview = as("admin", "topic", "delete", "gone", "--dry-run");
    CommandResult deletion = as("admin", "topic", "delete-records", "gone", "--yes");
    assertThat(as("admin", "trash", "purge", "gone").exitCode()).isZero();

    // then
    assertThat(preview.err())
        .contains("cannot be undone", "log.trash.ms")
        .isEqualTo(deletion.err());
    String audit =
        Await.until(
            () -> {
              String text = Files.readString(folder.resolve("data/audit/audit.log"));
              Await.require(text.contains("PurgeTrash\",\"resource\":\"topic:gone"), text);
              return text;
            });
    assertThat(audit)
        .containsPattern("change.*billing.*offset=1")
        .containsPattern("change.*beforeOffset=2.*topic:gone");
  }

  private static CommandResult kafkaTopics(String words) {
    return TerminalRun.result(
        Stream.concat(
                Stream.of(
                    "kafka-topics",
                    "--bootstrap-server",
                    broker.kafka(),
                    "--command-config=" + folder.resolve("admin")),
                Stream.of(words.split(" ")))
            .toArray(String[]::new));
  }

  @Test
  void shouldManageTopicsAsKafkasToolDoes() {
    // when
    kafkaTopics("--create --topic init --partitions 2 --config cleanup.policy=compact,delete")
        .succeeded();

    // then
    assertThat(kafkaTopics("--create --topic init --if-not-exists").succeeded()).isEmpty();
    assertThat(kafkaTopics("--create --topic init").exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(kafkaTopics("--list").out().lines()).contains("init", "ledger");
    assertThat(kafkaTopics("--describe --topic init").out())
        .contains("PartitionCount: 2", "compact", "Partition: 1\tLeader: 0");
    assertThat(kafkaTopics("--describe --topic none").exitCode()).isEqualTo(ExitCode.FAILED);
  }
}
