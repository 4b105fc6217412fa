package io.millrace.cli;

import static io.millrace.testing.GeneratedPage.escape;

import io.millrace.testing.GeneratedPage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The generator of the command reference, whose source is the help texts. */
final class CommandsPageTest {
  private static final Path PAGE = Path.of("docs/reference/commands.md");
  private static final String INTRODUCTION =
      """
      # Command-line reference

      This page lists every command and option of the `millrace` CLI. It is generated from the \
      texts that `--help` prints. The [command-line guide](../start/command-line.md) covers common \
      tasks. Every command accepts `--help` and `--debug`. Where a command lists `--output` \
      without describing it, its values are `text`, the default, and `json`.
      """;
  private static final String OUTPUT_ROW =
      "| `--output=FORM` | The output format: text or json (default: text). |";

  private final StringBuilder page = new StringBuilder(INTRODUCTION);
  private final List<String> connectionOptions =
      argumentRows(new CommandLine(new ClientOptions()).getCommandSpec());

  @Test
  void shouldMatchTheHelpTexts() throws IOException {
    // when
    addCommand(TerminalRun.commandLine().getCommandSpec(), 0);
    addParagraph("## Connection options");
    addTable("argument", connectionOptions);

    // then
    GeneratedPage.assertCurrent(PAGE, page.toString(), getClass());
  }

  private void addCommand(CommandSpec command, int depth) {
    Help help = new Help(command, Help.defaultColorScheme(Help.Ansi.OFF));
    addParagraph((depth < 2 ? "## " : "### ") + command.qualifiedName());
    addParagraph(text(description(command).toArray(String[]::new)));
    if (command.aliases().length > 0) {
      addParagraph("Aliases: `" + String.join("`, `", command.aliases()) + "`");
    }
    addBlock(help.synopsis(0));
    List<CommandSpec> subcommands =
        help.subcommands().values().stream().map(Help::commandSpec).toList();
    addTable("command", subcommands.stream().map(CommandsPageTest::commandRow).toList());
    addArguments(command);
    addBlock(help.footerHeading() + help.footer());
    subcommands.forEach(subcommand -> addCommand(subcommand, depth + 1));
  }

  private void addArguments(CommandSpec command) {
    List<String> rows = new ArrayList<>(argumentRows(command));
    rows.remove(OUTPUT_ROW);
    if (rows.containsAll(connectionOptions)) {
      rows.removeAll(connectionOptions);
      addParagraph("Accepts the [connection options](#connection-options).");
    }
    addTable("argument", rows);
  }

  private static List<String> argumentRows(CommandSpec command) {
    return Stream.<ArgSpec>concat(
            command.positionalParameters().stream(), command.options().stream())
        .filter(argument -> !argument.hidden() && !argument.inherited())
        .map(argument -> "| `%s` | %s |".formatted(label(argument), text(argument.description())))
        .toList();
  }

  private static String label(ArgSpec argument) {
    String value = argument.paramLabel().replace("|", "\\|");
    return argument instanceof OptionSpec option
        ? String.join("`, `", option.names()) + (option.arity().max() > 0 ? "=" + value : "")
        : value;
  }

  private static String commandRow(CommandSpec command) {
    String summary = text(description(command).findFirst().orElseThrow());
    return "| [%s](#%s) | %s |".formatted(command.name(), command.qualifiedName("-"), summary);
  }

  private static Stream<String> description(CommandSpec command) {
    return Stream.of(command.usageMessage().header(), command.usageMessage().description())
        .flatMap(Stream::of)
        .map(String::formatted);
  }

  private static String text(String... lines) {
    return escape(String.join(" ", lines));
  }

  private void addTable(String title, List<String> rows) {
    if (!rows.isEmpty()) {
      addParagraph("| " + title + " | description |\n|---|---|\n" + String.join("\n", rows));
    }
  }

  private void addBlock(String text) {
    if (!text.isBlank()) {
      addParagraph("```text\n" + text.stripTrailing().replaceFirst("^\\R+", "") + "\n```");
    }
  }

  private void addParagraph(String markdown) {
    page.append('\n').append(markdown).append('\n');
  }
}
