package io.millrace.cli;

import static io.millrace.testing.GeneratedPage.escape;
import static java.util.stream.Collectors.joining;

import io.millrace.cli.common.ClientOptions;
import io.millrace.testing.GeneratedPage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
      tasks.

      Every command accepts `--help` and `--debug`. `[CONNECTION]` stands for the [connection \
      options](#connection-options). Where a command lists `--output` without describing it, its \
      values are `text`, the default, and `json`.
      """;
  private static final String OUTPUT_ROW =
      "| `--output=FORM` | The output format: text or json (default: text). |";
  private static final int SYNOPSIS_WIDTH = 80;
  private static final int UNWRAPPED_WIDTH = 2000;
  private static final int MAX_LISTED_ARGUMENTS = 4;
  private static final int MIN_SHARED_ROWS = 5;

  private final StringBuilder page = new StringBuilder(INTRODUCTION);
  private final CommandSpec connection = new CommandLine(new ClientOptions()).getCommandSpec();
  private final List<String> connectionOptions = argumentRows(connection);
  private final Map<CommandSpec, List<String>> printedRows = new LinkedHashMap<>();
  private final Map<CommandSpec, CommandSpec> similarCommands = new HashMap<>();

  @Test
  void shouldMatchTheHelpTexts() throws IOException {
    // when
    CommandSpec root = TerminalRun.commandLine().getCommandSpec();
    for (List<CommandSpec> level = List.of(root); !level.isEmpty(); ) {
      level.forEach(this::chooseRows);
      level = level.stream().flatMap(command -> subcommands(command).stream()).toList();
    }
    addCommand(root, 0);
    addParagraph("## Connection options");
    addTable("argument", connectionOptions);

    // then
    GeneratedPage.assertCurrent(PAGE, page.toString(), getClass());
  }

  private void addCommand(CommandSpec command, int depth) {
    Help help = help(command);
    addParagraph((depth < 2 ? "## " : "### ") + command.qualifiedName());
    addParagraph(text(description(command).toArray(String[]::new)));
    if (command.aliases().length > 0) {
      addParagraph("Aliases: `" + String.join("`, `", command.aliases()) + "`");
    }
    if (help.subcommands().isEmpty() || !argumentRows(command).isEmpty()) {
      addBlock(synopsis(command, help));
    }
    List<CommandSpec> subcommands = subcommands(command);
    if (depth == 0) {
      addTable("command", subcommands.stream().map(CommandsPageTest::commandRow).toList());
    } else if (!subcommands.isEmpty()) {
      addParagraph(
          subcommands.stream()
              .map(CommandsPageTest::link)
              .collect(joining(", ", "Commands: ", "")));
    }
    addArguments(command);
    addBlock(help.footerHeading() + help.footer());
    subcommands.forEach(subcommand -> addCommand(subcommand, depth + 1));
  }

  /** The synopsis of the help text, without the options that the introduction names. */
  private String synopsis(CommandSpec command, Help help) {
    String name = command.qualifiedName();
    int width = command.usageMessage().width();
    command.usageMessage().width(UNWRAPPED_WIDTH);
    String arguments = help.synopsis(0).strip().substring(name.length());
    command.usageMessage().width(width);
    arguments = arguments.replace(" [-h]", "").replace(" [--debug]", "");
    arguments = arguments.replaceFirst("( \\[-\\w*)h", "$1");
    if (connects(command)) {
      for (OptionSpec option : connection.options()) {
        arguments = arguments.replaceFirst(" \\[" + option.shortestName() + "=\\S+", "");
      }
      arguments = " [CONNECTION]" + arguments;
    }
    StringBuilder text = new StringBuilder(name);
    for (String word : arguments.split("(?= )")) {
      if (text.length() - text.lastIndexOf("\n") + word.length() > SYNOPSIS_WIDTH) {
        text.append('\n').append(" ".repeat(name.length()));
      }
      text.append(word);
    }
    return text.toString();
  }

  private boolean connects(CommandSpec command) {
    return argumentRows(command).containsAll(connectionOptions);
  }

  private static Help help(CommandSpec command) {
    return new Help(command, Help.defaultColorScheme(Help.Ansi.OFF));
  }

  private static List<CommandSpec> subcommands(CommandSpec command) {
    return help(command).subcommands().values().stream().map(Help::commandSpec).toList();
  }

  /** Chooses a command's rows. Many rows that another command has already become a link. */
  private void chooseRows(CommandSpec command) {
    List<String> rows = new ArrayList<>(argumentRows(command));
    rows.remove(OUTPUT_ROW);
    if (connects(command)) {
      rows.removeAll(connectionOptions);
    }
    printedRows.keySet().stream()
        .filter(other -> sharedRows(other, rows) >= MIN_SHARED_ROWS)
        .max(Comparator.comparingLong(other -> sharedRows(other, rows)))
        .ifPresent(
            other -> {
              rows.removeAll(printedRows(other));
              similarCommands.put(command, other);
            });
    printedRows.put(command, rows);
  }

  private void addArguments(CommandSpec command) {
    List<String> rows = printedRows(command);
    if (rows.isEmpty() || rows.size() > MAX_LISTED_ARGUMENTS) {
      addTable("argument", rows);
    } else {
      addParagraph(rows.stream().map(CommandsPageTest::listItem).collect(joining("\n")));
    }
    CommandSpec other = similarCommands.get(command);
    if (other != null) {
      String subject = rows.isEmpty() ? "The arguments" : "The other arguments";
      addParagraph(
          "%s are as in [%s](#%s)."
              .formatted(subject, other.qualifiedName(), other.qualifiedName("-")));
    }
  }

  private static String listItem(String row) {
    String[] cells = row.substring(2, row.length() - 2).split(" \\| ", 2);
    return "- " + cells[0].replace("\\|", "|") + ": " + cells[1];
  }

  private List<String> printedRows(CommandSpec command) {
    return printedRows.getOrDefault(command, List.of());
  }

  private long sharedRows(CommandSpec other, List<String> rows) {
    return printedRows(other).stream().filter(rows::contains).count();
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
    return "| %s | %s |".formatted(link(command), summary);
  }

  private static String link(CommandSpec command) {
    return "[%s](#%s)".formatted(command.name(), command.qualifiedName("-"));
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
