package io.millrace.cli;

import io.millrace.cli.common.Subcommand;
import java.util.function.Supplier;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The {@code completion} command: prints a script that completes commands and options. */
@Command(
    name = "completion",
    description = "Print a script that completes commands and options in bash and zsh.",
    footerHeading = "%nExample:%n",
    footer = "  source <(millrace completion)")
final class CompletionCommand extends Subcommand implements Runnable {
  private final Supplier<CommandLine> commands;

  CompletionCommand(Supplier<CommandLine> commands) {
    this.commands = commands;
  }

  @Override
  public void run() {
    print(AutoComplete.bash("millrace", commands.get()));
  }
}
