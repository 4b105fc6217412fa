package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.common.ExitCode;
import io.millrace.model.system.UserText;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class MillraceCommandTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int run(String... arguments) {
    CommandLine line = TerminalRun.commandLine(arguments);
    return line.setOut(new PrintWriter(out)).setErr(new PrintWriter(err)).execute(arguments);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--help", "-h", "help"})
  void shouldListAllCommands(String argument) {
    // when
    int exitCode = run(argument);

    // then
    assertThat(exitCode).isZero();
    assertThat(out.toString()).contains("serve ", "topic ", "version ", "help ");
  }

  @Test
  void shouldShowTheHelpOfANestedCommand() {
    // when
    int exitCode = run("help", "topic", "create");

    // then
    assertThat(exitCode).isZero();
    assertThat(out.toString()).startsWith("Usage: millrace topic create ");
  }

  @Test
  void shouldSayThatThereIsNoHelpForAnUnknownCommand() {
    // when
    int exitCode = run("help", "topic", "make");

    // then
    assertThat(exitCode).isEqualTo(ExitCode.USAGE);
    assertThat(err.toString()).contains("'millrace topic' has no command 'make'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "tpoic", "--nothing"})
  void shouldSayHowToGoOnAfterAWrongFirstWord(String argument) {
    // when
    int exitCode = argument.isEmpty() ? run() : run(argument);

    // then
    assertThat(exitCode).isEqualTo(ExitCode.USAGE);
    assertThat(err.toString()).contains("Try 'millrace --help'.");
  }

  @Test
  void shouldPrintAManualPageWithEveryCommand() {
    // when
    int exitCode = run("help", "--man");

    // then
    assertThat(exitCode).isZero();
    assertThat(out.toString())
        .startsWith(".TH MILLRACE 1\n")
        .contains(".SH \"millrace topic create\"\n.nf\nUsage: millrace topic create ");
  }

  @Test
  void shouldPrintAScriptThatCompletesEveryCommand() {
    // when
    int exitCode = run("completion");

    // then
    assertThat(exitCode).isZero();
    assertThat(out.toString())
        .startsWith("#!/usr/bin/env bash")
        .contains("_picocli_millrace_topic_create()");
  }

  @ParameterizedTest
  @ValueSource(strings = {"topic records", "topic access", "cluster domain", "group select"})
  void shouldSuggestNoCommandThatDestroys(String words) {
    assertThat(run(words.split(" "))).isEqualTo(ExitCode.USAGE);
    assertThat(err.toString()).doesNotContain("delete", "accept-loss", "drain", "reset", "seek");
  }

  @Test
  void shouldSuggestAHarmlessCommand() {
    assertThat(run("topic", "descibe")).isEqualTo(ExitCode.USAGE);
    assertThat(err.toString()).contains("Did you mean: topic describe?");
  }

  @Test
  void shouldRefuseAnArgumentThatTheLocaleHasDamaged() {
    // given
    String[] words = {"produce", "t", "--key", "K\uFFFD\uFFFDln"};
    CommandLine.ParseResult parsed = TerminalRun.commandLine(words).parseArgs(words);

    // when // then
    MillraceCommand.requireDecoded(parsed, "UTF-8");
    assertThatThrownBy(() -> MillraceCommand.requireDecoded(parsed, "US-ASCII"))
        .hasMessageContainingAll("US-ASCII", "LC_ALL=C.UTF-8");
  }

  @Test
  void shouldRefuseAPasswordThatTheLocaleHasDamaged() {
    assertThat(UserText.decoded("Grüße", "PW")).isEqualTo("Grüße");
    assertThatThrownBy(() -> UserText.decoded("Gr\uFFFD\uFFFDe", "PW"))
        .hasMessageContainingAll("PW", "LC_ALL=C.UTF-8")
        .hasMessageNotContaining("Gr");
  }

  @Test
  void shouldDeleteByNoBareAge() {
    assertThatThrownBy(
            () ->
                TerminalRun.commandLine("topic")
                    .parseArgs("topic", "delete-records", "t", "--before", "5m"))
        .hasMessageContaining("not '5m'");
  }
}
