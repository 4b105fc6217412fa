package io.millrace.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.cli.CommandResult;
import io.millrace.cli.TerminalRun;
import io.millrace.testing.LongRun;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Commands of the jar as processes, against a broker that is one too: what depends on standard
 * streams, pipes and exit codes. Most of the time a command starts, so some tests run beside each
 * other; each has a topic of its own.
 */
@Execution(ExecutionMode.CONCURRENT)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
final class CommandLineIT {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String NOBODY = "127.0.0.1:1";

  @TempDir private static Path data;
  private static BrokerProcess broker;

  @TempDir private Path temp;

  @BeforeAll
  static void startBroker() throws Exception {
    broker = BrokerProcess.start(data.resolve("data"));
  }

  @AfterAll
  static void stopBroker() {
    broker.close();
  }

  @Test
  void shouldPassEveryByteThroughTheStandardStreams() throws Exception {
    // given
    done("topic", "create", "bytes", "--partitions", "1");
    ByteArrayOutputStream lines = new ByteArrayOutputStream();
    lines.writeBytes(new byte[] {(byte) 0xff, (byte) 0xfe, 0, 1, (byte) 0xc3, '\n', '\n', '\n'});
    lines.writeBytes(utf8("with a carriage return\r\n\r\nünïcödé\n" + "x".repeat(100_000) + "\n"));

    // when
    pass(lines.toByteArray(), "produce", "bytes", "--raw-lines");

    // then
    assertThat(talk("consume", "bytes", "--format", "raw").succeeded())
        .isEqualTo(lines.toByteArray());
  }

  @Test
  @LongRun
  void shouldFollowUpToTheMaximum() throws Exception {
    // given
    done("topic", "create", "followed", "--partitions", "1");
    pass(utf8(numbers(0, 2)), "produce", "followed");

    // when
    try (CommandRun reader =
        CommandRun.start(
            new byte[0],
            withBroker("consume", "followed", "--format", "raw", "--follow", "--max", "5"))) {
      pass(utf8(numbers(2, 5)), "produce", "followed");
      CommandResult result = reader.result();

      // then
      assertThat(result.err()).isEmpty();
      assertThat(result.exitCode()).isZero();
      assertThat(result.out()).isEqualTo(numbers(0, 5));
    }
  }

  @Test
  void shouldEndQuietlyWhenNobodyReadsItsOutputAnyMore() throws Exception {
    // given
    done("topic", "create", "piped", "--partitions", "1");
    String lines =
        IntStream.range(0, 20_000)
            .mapToObj(i -> i + "x".repeat(100))
            .collect(Collectors.joining("\n"));
    pass(utf8(lines), "produce", "piped");

    // when
    CommandResult result =
        CommandRun.pipe("head -n 1", withBroker("consume", "piped", "--format", "raw"));

    // then
    assertThat(result.err()).isEmpty();
    assertThat(result.exitCode()).isZero();
    assertThat(result.out()).isEqualTo("0" + "x".repeat(100) + "\n");
  }

  @Test
  void shouldSayThatTheCommandLineIsWrong() throws Exception {
    // then
    assertThat(CommandRun.run("version").out())
        .matches("millrace .*\\Rcommit ([0-9a-f]{40}(-dirty)?|unknown)\\s*");
    assertThat(CommandRun.run("topic").exitCode()).isEqualTo(2);
    CommandResult unknown = CommandRun.run("consume", "places", "--form", "raw");
    assertThat(unknown.exitCode()).isEqualTo(2);
    assertThat(unknown.err()).startsWith("millrace: ").contains("--form");
    assertThat(CommandRun.run("produce").exitCode()).isEqualTo(2);
  }

  @Test
  @LongRun
  void shouldEndAReadWhoseBrokerDiesInTheMiddle() throws Exception {
    // given
    done("topic", "create", "cut", "--partitions", "1");
    String line = "x".repeat(1_000) + "\n";
    pass(
        line.repeat(5_000).getBytes(StandardCharsets.UTF_8),
        "produce",
        "cut",
        "--compression",
        "none");
    try (CutProxy proxy = new CutProxy(broker.tcpPort(), 1_000_000)) {
      // when
      CommandResult result =
          CommandRun.run(
              "consume",
              "cut",
              "--format",
              "raw",
              "-b",
              "127.0.0.1:" + proxy.port(),
              "--property",
              "reconnect.timeout.ms=1000");

      // then
      assertThat(proxy.isCut()).isTrue();
      assertThat(result.err()).contains("no broker was reached for 1000 ms", "[CONNECTION_LOST]");
      assertThat(result.err().lines()).hasSize(1);
      assertThat(result.exitCode()).isEqualTo(4);
      assertThat(result.bytes().length).isPositive().isLessThan(1_000_000);
    }
  }

  @Test
  void shouldSayThatNoBrokerAnswers() throws Exception {
    // given
    try (CommandRun list = CommandRun.start(new byte[0], "topic", "list", "-b", NOBODY);
        CommandRun consume = CommandRun.start(new byte[0], "consume", "x", "-b", NOBODY);
        CommandRun produce = CommandRun.start(utf8("x\n"), "produce", "x", "-b", NOBODY)) {
      // then
      for (CommandRun run : List.of(list, consume, produce)) {
        run.result().assertFailed(4, "no broker answered (" + NOBODY);
      }
    }
  }

  private static String[] withBroker(String... arguments) {
    return Stream.concat(Stream.of(arguments), Stream.of("-b", "127.0.0.1:" + broker.tcpPort()))
        .toArray(String[]::new);
  }

  private static CommandResult talk(String... arguments) throws Exception {
    return CommandRun.run(withBroker(arguments));
  }

  private static CommandResult talk(byte[] input, String... arguments) throws Exception {
    return CommandRun.run(input, withBroker(arguments));
  }

  private static void pass(byte[] input, String... arguments) throws Exception {
    talk(input, arguments).succeeded();
  }

  private static void done(String... arguments) {
    TerminalRun.run(withBroker(arguments));
  }

  private static String numbers(int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> "n" + i + "\n").collect(Collectors.joining());
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
