package io.millrace.cli.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.MillraceCommand;
import io.millrace.cli.TerminalRun;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

class EscapesTest {
  @Test
  void shouldReadWhatPeopleTypeForControlCharacters() {
    assertThat(Escapes.read("\\t")).isEqualTo("\t");
    assertThat(Escapes.read("a\\x1fb\\n\\\\")).isEqualTo("a\u001fb\n\\");
    assertThat(Escapes.read("::")).isEqualTo("::");
    assertThatThrownBy(() -> Escapes.read("\\q")).hasMessageContaining("\\q");
    assertThatThrownBy(() -> Escapes.read("\\x1")).hasMessageContaining("x1f");
  }

  @Test
  void shouldShowWhatATerminalWouldObey() {
    assertThat(Escapes.show("a\u001b[31mb\r\n\tü\u009b")).isEqualTo("a\\x1b[31mb\\r\\n\\tü\\x9b");
    assertThat(Escapes.show("plain")).isEqualTo("plain");
  }

  /** Both streams of a command whose output goes to a terminal. */
  private static String atTerminal(CommandLine line, String... words) {
    StringWriter shown = new StringWriter();
    line.setOut(new PrintWriter(shown)).setErr(new PrintWriter(shown));
    line.setExecutionStrategy(parsed -> MillraceCommand.execute(parsed, true, true));
    line.execute(words);
    return shown.toString();
  }

  /** A command that prints what some client has chosen. */
  @Command(name = "careless")
  static final class Careless implements Runnable {
    @Spec private CommandSpec spec;

    @Override
    public void run() {
      spec.commandLine().getOut().print("g\u001b[31m\r\u009b\tü\r\n");
      throw new StreamException(ErrorCode.NOT_FOUND, "no group \u001b]0;title\u0007");
    }
  }

  @Test
  void shouldEscapeWhatAnyCommandPrintsToATerminal() {
    // given
    CommandLine line = TerminalRun.commandLine("version").addSubcommand(new Careless());

    // when // then
    assertThat(atTerminal(line, "careless"))
        .startsWith("g\\x1b[31m\\r\\x9b\tü\r\nmillrace: no group \\x1b]0;title\\x07");
  }

  @Test
  void shouldKeepTheStylesOfTheHelp() {
    // given
    CommandLine line =
        TerminalRun.commandLine().setColorScheme(Help.defaultColorScheme(Help.Ansi.ON));

    // when // then
    assertThat(atTerminal(line, "topic", "--help")).contains("\u001b[1m");
    assertThat(atTerminal(line, "help", "topic")).contains("\u001b[1m");
  }
}
