package io.millrace.cli.verify;

import io.millrace.cli.common.CommandGroup;
import picocli.CommandLine.Command;

/** The {@code verify} command: checks whether brokers keep their promises. */
@Command(
    name = "verify",
    description = "Test a cluster's durability and ordering guarantees while you inject faults.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {VerifyRunCommand.class, VerifyCheckCommand.class})
public final class VerifyCommand extends CommandGroup {
  public VerifyCommand() {
    super("run or check");
  }
}
