package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.millrace.cli.common.ExitCode;
import io.millrace.testing.LongRun;
import io.millrace.testing.TestAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/** The commands export and apply. */
class ApplyIT {
  private static final Path EVERYTHING =
      Path.of("src/test/resources/io/millrace/cli/apply/ClusterFileFuzzTestInputs/everything.yaml");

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
            "report",
            "super.users",
            "User:root;User:ANONYMOUS");
    Files.writeString(folder.resolve("ann"), "s\"e\\cret\r\n");
    apply(
            broker,
            "topics: {kept: {partitions: 2}, table: {settings: {cleanup.policy: compact}}, tiered: {settings: {remote.storage.enable: true}}, guarded: {settings: {deletion.protection: true, retention.ms: -1}}}")
        .succeeded();
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  private static CommandResult apply(CommandBroker to, String text, String... options)
      throws IOException {
    Path file = Files.writeString(folder.resolve("cluster.yaml"), text);
    return to.talk(
        Stream.concat(
                Stream.of("apply", file.toString(), "--password-dir", folder.toString()),
                Stream.of(options))
            .toArray(String[]::new));
  }

  private static void assertFitsJsonSchema(String yaml) throws IOException {
    JsonNode tree =
        new ObjectMapper()
            .valueToTree(
                new Load(LoadSettings.builder().setSchema(new CoreSchema()).build())
                    .loadFromString(yaml));
    assertThat(
            SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12)
                .getSchema(Files.readString(Path.of("conf/cluster.schema.json")))
                .validate(tree))
        .isEmpty();
  }

  @Test
  void shouldExportTheSameFileAfterItIsAppliedToAnEmptyCluster() throws IOException {
    try (CommandBroker first = new CommandBroker(folder.resolve("first"), TestAccess.reporting());
        CommandBroker second =
            new CommandBroker(folder.resolve("second"), "security.mode", "enforce")) {
      // given
      String login = "--login=" + folder.resolve("second/admin.properties");
      String written = Files.readString(EVERYTHING).replace("127.0.0.1:9092", broker.kafka());
      String ofWindows =
          "\uFEFF" + written.replaceAll("(?m): (-?\\d+)$", ": \"$1\"").replace("\n", "\r\n");
      apply(first, ofWindows).succeeded();
      String single =
          "topic orders has replication-factor: 1, and so a single replica in any cluster";
      String exported = first.talk("export").warned(single);
      second.done("cluster", "require-login", login);

      // when
      byte[] plan = apply(second, exported, login).succeeded();

      // then
      assertThat(plan).asString().startsWith("+ acls");
      assertThat(second.talk("export", login).warned(single))
          .isEqualTo(exported)
          .doesNotContain("cret");
      for (String text : List.of(written, exported)) {
        assertThat(apply(first, text, "--prune", "--dry-run").succeeded())
            .asString()
            .isEqualToIgnoringNewLines("no changes");
        assertThat(apply(second, text, "--prune", login).succeeded())
            .asString()
            .isEqualToIgnoringNewLines("no changes");
        assertFitsJsonSchema(text);
      }
    }
  }

  @Test
  void shouldPlanATieredTopicByThePolicyThatItKeeps() throws IOException {
    try (CommandBroker own = new CommandBroker(folder.resolve("tiers"))) {
      // given
      apply(own, "topics: {old: {settings: {remote.storage.enable: true}}}").succeeded();
      apply(own, "settings: {log.cleanup.policy: compact}").succeeded();
      apply(own, "topics: {new: {settings: {remote.storage.enable: true}}}").succeeded();

      // when
      CommandResult shorter = apply(own, "settings: {log.retention.ms: 86400000}");
      CommandResult pruned = apply(own, "topics: {old: {}, new: {}}", "--prune", "--dry-run");

      // then
      assertThat(shorter.out())
          .contains("! topic old deletes records older")
          .doesNotContain("topic new");
      assertThat(shorter.err()).contains("--allow-deletion");
      assertThat(pruned.out()).isEqualToIgnoringNewLines("no changes");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "` kept: {partitions: 1}`|topic kept has 2 partitions",
        "` kept: {replication-factor: 2}`|the replication factor is 2",
        "` kept: {settings: {min.compaction.lag.ms: 9, max.compaction.lag.ms: 5}}`|min.compaction.lag.ms would be 9",
        "` guarded: {settings: {retention.ms: 5}}`|topic 'guarded' is protected",
        "` other: {replication-factor: 3}`|the replication factor is 3",
        "` other: {partitions: 999999999}`|the topic would have",
        "users: {zoë: {password-file: ann}}|no new user can have the name",
        "users: {'Group:g': {password-file: ann}}|no new user can have the name",
        "queues: {q: {settings: {errors.deadletterqueue.topic.name: never}}}|topic never takes no dead letters",
        "queues: {q: {settings: {errors.deadletterqueue.topic.name: kept}}}|topic kept takes no dead letters",
        "queues: {q: {settings: {errors.deadletterqueue.topic.name: table}}}|topic table is compacted",
        "acls: [{principal: 'User:a', topic: '*.pay', operations: all, permission: deny}]|no topic has '*.pay'",
        "acls: [{principal: 'User:a', topic: 'a,b*', operations: all, permission: deny}]|no topic has 'a,b'",
        "users: {bob: }|the new user bob needs a password",
        "acls: [{principal: 'User:a', topic: a, operations: all, host: office}]|'office' is neither",
        "acls: [{principal: 'Group:g', topic: a, operations: all, permission: deny}]|denying 'Group:g'",
        "acls: [{principal: 'User:root', topic: a, operations: all, permission: deny}]|denying 'User:root' has no effect",
        "` tiered: {settings: {remote.storage.enable: false}}`|disabling tiered storage deletes",
        "schemas: {subjects: {s: {versions: [{type: avro, schema: '{'}]}}}|",
        "schemas: {subjects: {s: {versions: [{type: avro, schema: '\"long\"'}, {type: avro, schema: '\"int\"'}]}}}|the new schema cannot read",
        "schemas: {subjects: {s: {versions: [{type: avro, schema: x, references: [{name: x, subject: s, version: 1}]}]}}}|the references",
      })
  void shouldChangeNothingIfTheClusterWouldRefuseALaterLine(String line, String reason)
      throws IOException {
    // when
    CommandResult result = apply(broker, "topics:\n never:\n" + line, "--allow-deletion");

    // then
    result.assertFailed(ExitCode.FAILED, "cluster.yaml:3: " + Objects.toString(reason, ""));
    assertThat(broker.done("export")).doesNotContain("never");
  }

  @Test
  void shouldShowEachValueAndDeleteRecordsOnlyWithTheFlag() throws IOException {
    try (CommandBroker own = new CommandBroker(folder.resolve("shorter"))) {
      // given
      apply(own, "topics: {other: {}, logs: {partitions: 1, settings: {retention.ms: -1}}}")
          .succeeded();
      String before = own.done("export");
      String shorter = "topics: {logs: {partitions: 2, settings: {retention.ms: 1000}}}";

      // when
      CommandResult plan = apply(own, shorter, "--dry-run", "--allow-deletion");
      List<CommandResult> refused =
          List.of(
              apply(own, shorter),
              apply(own, "topics: {logs: }", "--prune"),
              apply(own, "settings: {log.retention.ms: 1000}"));

      // then
      assertThat(plan.exitCode()).isEqualTo(ExitCode.DIFFERS);
      assertThat(plan.out())
          .contains(
              "partitions: 1 -> 2",
              "retention.ms: -1 -> 1000",
              "! topic logs deletes records older than 1000 ms");
      assertThat(refused)
          .allSatisfy(each -> assertThat(each.err()).contains("add --allow-deletion"));
      assertThat(own.done("export")).isEqualTo(before);
      apply(own, shorter, "--allow-deletion").succeeded();
      apply(own, shorter, "--dry-run").warned("note: only the cluster has these topics: other");
    }
  }

  @Test
  void shouldRefuseAChangedUnitUnlessTheVersionIsBreaking() throws IOException {
    // given
    String version =
        "{type: avro, schema: '{\"type\":\"long\",\"logicalType\":\"timestamp-%s\"}', breaking: %s}";
    String file = "schemas: {subjects: {times: {compatibility: full, versions: [%s, %s]}}}";
    String millis = version.formatted("millis", false);

    // then
    CommandResult refused =
        apply(broker, file.formatted(millis, version.formatted("micros", false)));
    assertThat(refused.exitCode()).isNotZero();
    assertThat(refused.err()).contains("the schema changes from", "'breaking: true'");
    CommandResult applied =
        apply(broker, file.formatted(millis, version.formatted("micros", true)));
    applied.succeeded();
    assertThat(applied.err()).doesNotContain("warning");
    assertThat(broker.talk("export").out()).containsPattern("timestamp-micros.*\\s+breaking: true");
  }

  @Test
  void shouldWarnOfADeletionThatCannotBeUndone() throws IOException {
    try (CommandBroker own = new CommandBroker(folder.resolve("final"), "log.trash.ms", "0")) {
      // given
      apply(own, "topics: {logs: }").succeeded();
      String warning =
          "warning: a deletion from logs cannot be undone from the trash: log.trash.ms is 0";

      // when // then
      apply(own, "settings: {log.retention.ms: 9000}", "--allow-deletion").warned(warning);
      apply(own, "topics: {logs: {settings: {retention.ms: 1000}}}", "--allow-deletion")
          .warned(warning);
      apply(own, "topics: {logs: {settings: {retention.ms: -1}}}").succeeded();
    }
  }

  @Test
  void shouldPruneOnlyTheKindsThatTheFileHasAndNoTopic() throws IOException {
    // given
    apply(
            broker,
            "acls: [{principal: 'User:cy', topic: x, operations: read}]\nquotas: [{user: cy, producer_byte_rate: 5}]")
        .succeeded();
    assertThat(apply(broker, "acls: []\nquotas: []").out()).contains("no changes");

    // when
    apply(broker, "acls: []\ntopics: {}", "--prune").succeeded();

    // then
    assertThat(broker.done("export"))
        .contains("acls: []", "producer_byte_rate: 5", "kept:", "deletion.protection: true");
  }

  @Test
  void shouldNotPruneWhatTheServerSetsForQueues() throws IOException {
    // given
    apply(
            broker,
            "settings: {queue.auto.retention.ms: 0}\ntopics: {jobs: {settings: {retention.ms: 7d}}}")
        .succeeded();
    broker.done(
        "topic",
        "alter",
        "jobs",
        "-c",
        "queue.retention.ms=45d",
        "-c",
        "automatic.settings=queue.retention.ms");

    // when
    CommandResult pruned = apply(broker, "settings: {}\ntopics: {jobs: }", "--prune", "--dry-run");

    // then
    assertThat(pruned.out()).doesNotContain("queue.");
    assertThat(apply(broker, "topics: {jobs: {settings: {queue.retention.ms: ''}}}").out())
        .contains(
            "queue.retention.ms: 3888000000 (automatic) -> (not set)", "! topic jobs deletes");
  }

  @Test
  void shouldStartAQueueOnItsTopics() throws IOException {
    // given
    String file = "topics: {letters: }\nqueues: {postmen: {topics: [letters]}, spare: }";

    // when
    CommandResult first = apply(broker, file);
    broker.talk(CommandBroker.utf8("job"), "produce", "letters").succeeded();

    // then
    assertThat(first.out()).contains("+ topic letters", "~ queue postmen", "+ queue spare");
    assertThat(broker.talk("queue", "peek", "postmen").out()).contains("letters");
    assertThat(apply(broker, file, "--prune").out()).contains("no changes");
    assertThat(apply(broker, "queues: {postmen: {topics: [leters]}}").err())
        .contains("topic leters was not found");
    assertFitsJsonSchema(file);
  }

  @Test
  void shouldKeepADeadLetterTopicUsableWhenPruning() throws IOException {
    // given
    apply(
            broker,
            """
        topics: {dead: {settings: {errors.deadletterqueue.group.enable: true}}}
        queues: {mail: {settings: {errors.deadletterqueue.topic.name: dead}}}
        """)
        .succeeded();

    // when
    CommandResult pruned = apply(broker, "topics: {dead: }", "--prune");

    // then
    assertThat(pruned.out()).isEqualToIgnoringNewLines("no changes");
  }

  @Test
  void shouldSayWhichChangesHaveNoEffectYet() throws IOException {
    // when
    CommandResult plan =
        apply(
            broker,
            """
        queues: {post: {settings: {errors.deadletterqueue.topic.name: absent}}}
        acls: [{principal: 'User:eve', topic: '.*', operations: read}]
        """,
            "--dry-run");

    // then
    assertThat(plan.out())
        .contains("topic absent was not found", "they stop nobody while security.mode is");
  }

  @Test
  void shouldWarnThatAnExportLacksTheLongerRetentionOfTheNodes() throws IOException {
    try (CommandBroker own =
        new CommandBroker(
            folder.resolve("forever"),
            "topic.defaults.retention.ms",
            "-1",
            "topic.defaults.retention.bytes",
            "999999")) {
      // when
      CommandResult exported = own.talk("export");

      // then
      assertThat(exported.exitCode()).isZero();
      assertThat(exported.err()).hasLineCount(1).contains("lacks topic.defaults.retention.ms=-1");
      apply(own, "settings: {log.retention.ms: -1}").succeeded();
      assertThat(own.done("export")).contains("retention.ms: -1");
    }
  }

  @Test
  @LongRun
  void shouldExportNothingInSilenceThatANewClusterRefuses() throws IOException {
    try (CommandBroker own =
            new CommandBroker(
                folder.resolve("odd"),
                TestAccess.reporting("allow.everyone.if.no.acl.found", "true"));
        CommandBroker empty = new CommandBroker(folder.resolve("empty"))) {
      // given
      own.done("acl", "add", "eve", "read", "*.pay");
      CommandResult first = own.talk("export");
      own.done("acl", "add", "eve", "read", "pay", "--host", "office");
      own.done("topic", "create", "closed");
      own.done("queue", "set", "stuck", "errors.deadletterqueue.topic.name=closed");
      own.done("queue", "set", "sound", "--dead-letter-topic", "open");

      // when
      CommandResult second = own.talk("export");

      // then
      apply(empty, first.out()).succeeded();
      assertThat(second.err())
          .hasLineCount(3)
          .contains(
              "the file lacks the ACL 'principal User:eve, topic *.pay: read'",
              "a new cluster refuses the ACL 'principal User:eve, topic pay, host office: read'",
              "a new cluster refuses queue stuck: topic closed takes no dead letters");
      assertThat(apply(own, second.out(), "--prune").succeeded())
          .asString()
          .contains("- acls", "*.pay")
          .doesNotContain("office");
    }
  }

  @Test
  void shouldStoreAPasswordOnlyIfItIsAnother() throws IOException {
    // given
    apply(broker, "users: {dee: {password-file: ann}}").succeeded();
    Files.writeString(folder.resolve("dee"), "änother");

    // when
    CommandResult changed = apply(broker, "users: {dee: }");

    // then
    assertThat(changed.out().lines())
        .containsExactly("~ user dee", "    password: changes", "made 1 change");
    assertThat(apply(broker, "users: {dee: }").out()).contains("no changes");
  }
}
