package io.millrace.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.TerminalRun;
import io.millrace.testing.Tools;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The {@code curl} lines and the JavaScript of docs/build/http-api.md and
 * docs/build/filters-and-tables.md, run as they stand against a broker.
 */
class ReadmeSnippetsIT {
  private static final String ADDRESS = "127.0.0.1:8080";
  private static final Path CLIENT =
      Path.of("src/main/resources/io/millrace/javascript/millrace.js");
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempDir private Path folder;
  private BrokerProcess broker;

  @BeforeEach
  void startBroker() throws Exception {
    broker = BrokerProcess.start(folder.resolve("data"));
    run("topic", "create", "flights", "--partitions", "1");
  }

  private String run(String... words) {
    Stream<String> address = Stream.of("-b", "127.0.0.1:" + broker.tcpPort());
    return TerminalRun.run(Stream.concat(Stream.of(words), address).toArray(String[]::new));
  }

  @AfterEach
  void stopBroker() {
    broker.close();
  }

  @Test
  void shouldAnswerTheCurlLines() throws Exception {
    Tools.require("curl");
    // given
    List<String> commands = curlLines();

    // when
    outputOf(commands.get(0));
    String topics = outputOf(commands.get(1));
    String written = outputOf(commands.get(2));
    String read = outputOf(commands.get(3));
    String event = firstLineWith("\"ATL\"", bash(commands.get(4)));
    String latest = outputOf(commands.get(5));
    String replaced = outputOf(commands.get(6));
    String conflict = outputOf(commands.get(6));
    String history = outputOf(commands.get(7));
    String metrics = outputOf(commands.get(8));

    // then
    assertThat(commands).hasSize(9);
    assertThat(topics).contains("\"delays\"");
    assertThat(written).contains("\"baseOffset\":\"0\"");
    assertThat(read).contains("ATL", "12.50");
    assertThat(event).contains("ATL", "12.50");
    assertThat(latest).contains("ATL", "12.50");
    assertThat(replaced).contains("\"baseOffset\":\"1\"");
    assertThat(conflict).contains("APPEND_CONDITION_FAILED");
    assertThat(history).containsSubsequence(":20}", ":12.50}");
    assertThat(metrics).contains("millrace_topic_messages_in_total{topic=\"delays\"} 2.0");
  }

  @Test
  void shouldShowTheRecordsInJavaScript() throws Exception {
    Tools.requireNode();
    // given
    List<List<String>> blocks = Readme.blocks(Readme.CLIENTS, "js");
    assertThat(blocks).hasSize(1);
    List<String> lines = new ArrayList<>(blocks.get(0));
    // The retry loop runs twice: for an absent key, and for a present one.
    for (List<String> block : Readme.blocks(Readme.APPLICATIONS, "js")) {
      String withoutImport = String.join("\n", block.subList(1, block.size()));
      if (withoutImport.contains("ifKeyOffset")) {
        lines.add(2, "for (const turn of [1, 2]) {\n" + withoutImport + "\n}");
      }
    }
    run("topic", "create", "prices", "--config", "key.index.enable=true");
    Path script = folder.resolve("readme.mjs");
    Files.writeString(
        script,
        atBroker(String.join("\n", lines))
            .replaceFirst("'http://\\S*/millrace.js'", "'" + CLIENT.toUri() + "'"));

    // when
    Process node = process("node", script.toString());
    String printed = firstLineWith("JFK", node);

    // then
    assertThat(printed).isEqualTo("JFK boarding");
    assertThat(run("latest", "prices", "ACME")).isEqualTo("0@1\tACME\t2\n");
  }

  /** The {@code curl} commands of the HTTP guide, in order. */
  private List<String> curlLines() throws IOException {
    List<String> commands = new ArrayList<>();
    for (List<String> block : Readme.blocks(Readme.CLIENTS, "sh")) {
      String text = String.join("\n", block).replace("\\\n", " ");
      text.lines()
          .filter(line -> line.startsWith("curl "))
          .map(this::atBroker)
          .forEach(commands::add);
    }
    return commands;
  }

  private String atBroker(String text) {
    assertThat(text).contains(ADDRESS);
    return text.replace(ADDRESS, "127.0.0.1:" + broker.httpPort());
  }

  private String outputOf(String command) throws Exception {
    Process process = bash(command);
    try {
      byte[] printed = process.getInputStream().readAllBytes();
      assertThat(process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).as(command).isTrue();
      assertThat(process.exitValue()).as(command).isZero();
      return new String(printed, StandardCharsets.UTF_8);
    } finally {
      process.destroyForcibly();
    }
  }

  /** Waits for a line and ends the process, which would go on. */
  private static String firstLineWith(String wanted, Process process) throws IOException {
    process
        .onExit()
        .orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS)
        .exceptionally(late -> kill(process));
    try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.contains(wanted)) {
          return line;
        }
      }
    } finally {
      process.destroyForcibly();
    }
    throw new AssertionError("no line with '" + wanted + "' came");
  }

  private static Process kill(Process process) {
    return process.destroyForcibly();
  }

  private Process bash(String command) throws IOException {
    return process("bash", "-c", "exec " + command);
  }

  private Process process(String... command) throws IOException {
    return new ProcessBuilder(command).redirectError(folder.resolve("errors").toFile()).start();
  }
}
