package io.millrace.cli;

import static io.millrace.cli.CommandBroker.numbers;
import static io.millrace.cli.CommandBroker.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.cli.records.ConsumeCommand;
import io.millrace.client.BlockingConsumer;
import io.millrace.client.Subscription;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** The commands for groups, with a broker. */
@Timeout(180)
class GroupCommandsIT {
  private static final ObjectMapper JSON = new ObjectMapper();

  @TempDir private static Path data;
  private static CommandBroker broker;

  @BeforeAll
  static void startBroker() {
    broker = new CommandBroker(data.resolve("data"));
  }

  @AfterAll
  static void stopBroker() {
    broker.close();
  }

  @Test
  void shouldListDescribeResetAndDeleteGroups() throws Exception {
    // given
    broker.done("topic", "create", "grouped", "--partitions", "1");
    broker.pass(utf8(numbers(0, 10)), "produce", "grouped");
    String first = broker.values("grouped", "--group", "readers", "--max", "4");

    // when
    String list = broker.done("group", "list");
    JsonNode described =
        JSON.readTree(broker.done("group", "describe", "readers", "--output", "json"));
    String tried =
        broker.done(
            "group", "reset", "readers", "--topic", "grouped", "--shift-by", "-3", "--dry-run");
    String rest = broker.values("grouped", "--group", "readers");
    String reset =
        broker.done("group", "reset", "readers", "--topic", "grouped", "--to-offset", "8");
    String again = broker.values("grouped", "--group", "readers");
    String table = broker.done("group", "describe", "readers");
    String forgotten = broker.done("group", "delete-offsets", "readers", "--topic", "grouped");
    String nothing = broker.done("group", "delete-offsets", "readers", "--topic", "grouped");
    String fromStart = broker.values("grouped", "--group", "readers");
    String dryRun = broker.done("group", "delete", "readers", "--dry-run");
    String deleted = broker.done("group", "delete", "readers");

    // then
    assertThat(dryRun).contains("deletes 1 committed offset", "readers was not deleted");
    assertThat(first).isEqualTo(numbers(0, 4));
    assertThat(list).startsWith("GROUP").containsPattern("readers +consumer +Empty +0");
    assertThat(described.get("partitions").get(0).get("committed").asLong()).isEqualTo(4);
    assertThat(described.get("partitions").get(0).get("lag").asLong()).isEqualTo(6);
    assertThat(tried).startsWith("would be reset: readers").containsPattern("0 +4 +1 +10 +9");
    assertThat(rest).isEqualTo(numbers(4, 10));
    assertThat(reset).startsWith("reset: readers").containsPattern("0 +10 +8 +10 +2");
    assertThat(again).isEqualTo(numbers(8, 10));
    assertThat(table).contains("no members").containsPattern("grouped +0 +10 +10 +0 +-");
    assertThat(forgotten)
        .startsWith("positions deleted: readers")
        .containsPattern("grouped +0 +10");
    assertThat(nothing).isEqualTo("no positions: readers has none in grouped\n");
    assertThat(fromStart).isEqualTo(numbers(0, 10));
    assertThat(deleted).isEqualTo("deleted: readers\n");
    broker.talk("group", "describe", "readers").assertFailed(1, "GROUP_ID_NOT_FOUND");
    broker.talk("group", "delete", "readers").assertFailed(1, "GROUP_ID_NOT_FOUND");
  }

  @Test
  void shouldSayWhenNoMemberUsesASetting() throws Exception {
    // given
    String timeout = "consumer.session.timeout.ms=10000";
    broker.done("topic", "create", "tuned");
    broker.pass(utf8(numbers(0, 1)), "produce", "tuned");
    broker.values("tuned", "--group", "tuners", "--max", "1");

    // when // then
    assertThat(broker.done("group", "set", "tuners", timeout))
        .isEqualTo("settings of tuners: {" + timeout + "}\n");
    assertThat(broker.done("group", "set", "tunres", timeout))
        .endsWith("note: this group does not exist yet\n");
    assertThat(broker.done("group", "set", "tuners", "share.auto.offset.reset=earliest"))
        .endsWith("note: share.auto.offset.reset has no effect while this is a consumer group\n");
  }

  @Test
  void shouldRefuseToResetOrDeleteAGroupThatHasMembers() throws Exception {
    // given
    broker.done("topic", "create", "busy", "--partitions", "2");
    broker.pass(utf8(numbers(0, 1)), "produce", "busy");
    try (BlockingConsumer member =
        BlockingConsumer.open(
            Map.of(
                "bootstrap.servers",
                broker.address(),
                "group.id",
                "workers",
                "client.id",
                "worker",
                "auto.offset.reset",
                "earliest"))) {
      member.subscribe(Subscription.topics("busy"));
      assertThat(member.poll(Duration.ofSeconds(30))).hasSize(1);

      // when
      JsonNode described =
          JSON.readTree(broker.done("group", "describe", "workers", "--output", "json"));
      String table = broker.done("group", "describe", "workers");
      CommandResult reset =
          broker.talk("group", "reset", "workers", "--topic", "busy", "--to-latest");
      CommandResult forgotten =
          broker.talk("group", "delete-offsets", "workers", "--topic", "busy");
      CommandResult deleted = broker.talk("group", "delete", "workers");

      // then
      JsonNode found = described.get("members").get(0);
      assertThat(found.get("clientId").asText()).isEqualTo("worker");
      assertThat(found.get("clientHost").asText()).contains("127.0.0.1");
      assertThat(found.get("assignment")).hasSize(2);
      assertThat(described.get("partitions").findValuesAsText("memberId"))
          .containsOnly(found.get("memberId").asText());
      assertThat(table).contains("busy 0,1").contains("last rebalance: ");
      reset.assertFailed(1, "group 'workers' has 1 member");
      assertThat(reset.err()).contains("[NON_EMPTY_GROUP]");
      forgotten.assertFailed(1, "GROUP_SUBSCRIBED_TO_TOPIC");
      deleted.assertFailed(1, "NON_EMPTY_GROUP");
    }
  }

  @Test
  void shouldSayWhatIsWrongWithAGroupCommand() throws Exception {
    // given
    broker.done("topic", "create", "plain", "--partitions", "1");

    // then
    assertThat(TerminalRun.result("group").exitCode()).isEqualTo(2);
    CommandResult nowhere = TerminalRun.result("group", "reset", "g", "--topic", "plain");
    assertThat(nowhere.exitCode()).isEqualTo(2);
    assertThat(nowhere.err()).contains("--to-earliest");
    CommandResult time =
        TerminalRun.result("group", "reset", "g", "--topic", "plain", "--to-datetime", "yesterday");
    assertThat(time.exitCode()).isEqualTo(2);
    assertThat(time.err()).contains("expected a time such as");
    assertThat(
            TerminalRun.result("consume", "plain", "--group", "g", "--partition", "0").exitCode())
        .isEqualTo(2);
    broker
        .talk("group", "reset", "g", "--topic", "plain", "--partitions", "0,3", "--to-latest")
        .assertFailed(1, "has no partition 3");
    broker
        .talk("group", "reset", "g", "--topic", "plain", "--shift-by", "1")
        .assertFailed(1, "no committed offset in");
    assertThat(TerminalRun.result("group", "delete-offsets", "g").exitCode()).isEqualTo(2);
    broker
        .talk("group", "delete-offsets", "g", "--topic", "plain", "--partitions", "7")
        .assertFailed(1, "has no partition 7");
    broker
        .talk("group", "delete-offsets", "g", "--topic", "plain")
        .assertFailed(1, "GROUP_ID_NOT_FOUND");
  }

  @Test
  void shouldGoOnWithTheFirstRecordThatIsLeftAndReportWhatWasMissed() {
    // given
    broker.done("topic", "create", "cut", "--partitions", "1");
    broker.pass(utf8(numbers(0, 10)), "produce", "cut");
    broker.values("cut", "--group", "late", "--max", "2");
    broker.done("topic", "delete-records", "cut", "--before", "6");

    // when
    CommandResult member = broker.talk("consume", "cut", "--format=raw", "--group=late");
    CommandResult alone =
        broker.talk("consume", "cut", "--format=raw", "--partition=0", "--from=3");
    CommandResult beyond = broker.talk("consume", "cut", "--partition=0", "--from=99");

    // then
    assertThat(member.out()).isEqualTo(numbers(6, 10));
    assertThat(member.err()).contains("no records from offset 2 to 6");
    assertThat(alone.out()).isEqualTo(numbers(6, 10));
    assertThat(beyond.out()).isEmpty();
    assertThat(broker.done("why", "topic", "cut"))
        .startsWith("Client millrace-cli missed records of topic cut.");
  }

  @ParameterizedTest
  @CsvSource({"full, No space left on device, 1", "piped, Broken pipe, 0"})
  void shouldCommitOnlyWhatWasWritten(String name, String failure, int exitCode) {
    // given
    broker.done("topic", "create", name, "--partitions", "1");
    broker.pass(utf8(numbers(0, 10)), "produce", name);
    CommandLine line =
        TerminalRun.commandLine("consume").setErr(new PrintWriter(new StringWriter()));
    line.getSubcommands().get("consume").<ConsumeCommand>getCommand().output =
        new OutputStream() {
          @Override
          public void write(int next) throws IOException {
            if (next == '4') {
              throw new IOException(failure);
            }
          }
        };

    // when
    int ended =
        line.execute(
            "consume",
            name,
            "--group",
            name,
            "--format=raw",
            "--property=max.poll.records=1",
            "-b",
            broker.address());

    // then
    String rest = broker.values(name, "--group", name);
    broker.done("group", "delete", name);
    assertThat(ended).isEqualTo(exitCode);
    assertThat(rest).isEqualTo(numbers(4, 10));
  }
}
