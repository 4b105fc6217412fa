package io.millrace.cli;

import io.millrace.cli.common.Subcommand;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/**
 * The {@code help} command: shows the help of the command that its arguments name. It replaces the
 * library's own, whose {@code -h} conflicts with the options that every command inherits.
 */
@Command(name = "help", helpCommand = true, description = "Show help for a command.")
final class HelpCommand extends Subcommand implements Runnable {
  @Parameters(
      paramLabel = "COMMAND",
      arity = "0..*",
      description = "The command, such as 'topic create'. Omit it to list all commands.")
  private List<String> words = List.of();

  @Option(names = "--man", description = "Print a man page for all commands.")
  private boolean asManualPage;

  @Override
  public void run() {
    CommandLine shown = spec.commandLine().getParent();
    if (asManualPage) {
      shown.getOut().print(ManualPage.of(shown));
      return;
    }
    for (String word : words) {
      CommandLine next = shown.getSubcommands().get(word);
      if (next == null) {
        throw new ParameterException(
            shown, "'%s' has no command '%s'".formatted(qualifiedName(shown), word));
      }
      shown = next;
    }
    shown.usage(shown.getOut());
  }

  private static String qualifiedName(CommandLine line) {
    return line.getCommandSpec().qualifiedName();
  }
}
