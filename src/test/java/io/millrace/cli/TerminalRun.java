package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.common.CommandVariables;
import io.millrace.cli.node.LogExportCommand;
import io.millrace.cli.records.ConsumeCommand;
import io.millrace.cli.records.HistoryCommand;
import io.millrace.cli.records.LatestCommand;
import io.millrace.cli.records.OutputCommand;
import io.millrace.server.StartChecks;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import picocli.CommandLine;

/**
 * Commands as somebody types or pastes them, run in this process: they are over before a process of
 * their own would have started.
 */
public final class TerminalRun {
  private TerminalRun() {}

  /** The commands that these words need, none of which starts a broker. */
  public static CommandLine commandLine(String... words) {
    return MillraceCommand.commandLine(
        (file, flags) -> {
          throw new AssertionError("no broker is to start");
        },
        new StartChecks(),
        words);
  }

  /** Runs a command to its end. */
  public static CommandResult result(String... words) {
    // The profiles of whoever runs the tests may name real clusters.
    return result(Map.of("XDG_CONFIG_HOME", "target/no-configuration"), words);
  }

  /** Runs a command with these variables. */
  public static CommandResult result(Map<String, String> environment, String... words) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    StringWriter err = new StringWriter();
    PrintWriter text = new PrintWriter(new OutputStreamWriter(out, StandardCharsets.UTF_8));
    CommandLine line = commandLine(words).setOut(text).setErr(new PrintWriter(err));
    new CommandVariables(environment).applyTo(line.getCommandSpec());
    CommandLine consume = line.getSubcommands().get("consume");
    if (consume != null) {
      consume.<ConsumeCommand>getCommand().output = out;
    }
    CommandLine topic = line.getSubcommands().get("topic");
    if (topic != null) {
      topic.getSubcommands().get("consume").<ConsumeCommand>getCommand().output = out;
    }
    CommandLine history = line.getSubcommands().get("history");
    if (history != null) {
      history.<HistoryCommand>getCommand().output = out;
    }
    CommandLine latest = line.getSubcommands().get("latest");
    if (latest != null) {
      latest.<LatestCommand>getCommand().output = out;
    }
    CommandLine output = line.getSubcommands().get("output");
    if (output != null) {
      output.<OutputCommand>getCommand().output = out;
    }
    CommandLine log = line.getSubcommands().get("log");
    if (log != null) {
      log.getSubcommands().get("export").<LogExportCommand>getCommand().output = out;
    }
    int exitCode = line.execute(words);
    text.flush();
    return new CommandResult(exitCode, out.toByteArray(), err.toString());
  }

  /** Runs a command that reads this from standard input; one at a time. */
  public static CommandResult result(byte[] input, String... words) {
    InputStream before = System.in;
    System.setIn(new ByteArrayInputStream(input));
    try {
      return result(words);
    } finally {
      System.setIn(before);
    }
  }

  /** What a command prints; it must succeed. */
  public static String run(String... words) {
    CommandResult result = result(words);
    assertThat(result.exitCode()).as(String.join(" ", words) + ": " + result.err()).isZero();
    return result.out();
  }

  /** What a line prints that a shell has taken apart; it must succeed. */
  public static String paste(String line) throws Exception {
    Process shell =
        new ProcessBuilder("bash", "-c", "millrace() { printf '%s\\0' \"$@\"; }; " + line).start();
    String words = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(shell.waitFor()).as(line).isZero();
    return line.startsWith("millrace ") ? run(words.split("\0")) : words;
  }
}
