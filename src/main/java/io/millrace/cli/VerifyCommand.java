package io.millrace.cli;

import picocli.CommandLine.Command;

/** The {@code verify} command: checks whether brokers keep their promises. */
@Command(
    name = "verify",
    description =
        "Hold brokers to their promises: verify run sends and reads while you break things, verify check looks at a history again.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {VerifyRunCommand.class, VerifyCheckCommand.class})
final class VerifyCommand extends CommandGroup {
  VerifyCommand() {
    super("run or check");
  }
}
