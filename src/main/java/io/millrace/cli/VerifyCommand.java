package io.millrace.cli;

import picocli.CommandLine.Command;

/** The {@code verify} command: checks whether brokers keep their promises. */
@Command(
    name = "verify",
    description = "Test a cluster's durability and ordering guarantees while you inject faults.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {VerifyRunCommand.class, VerifyCheckCommand.class})
final class VerifyCommand extends CommandGroup {
  VerifyCommand() {
    super("run or check");
  }
}
