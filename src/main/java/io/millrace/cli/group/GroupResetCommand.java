package io.millrace.cli.group;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.OutputOption;
import io.millrace.cli.common.Subcommand;
import io.millrace.cli.common.TopicPartitionsOption;
import io.millrace.cli.common.YesOption;
import io.millrace.client.Admin;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code group reset} command: sets a group's committed offsets in a topic. */
@Command(
    name = "reset",
    description =
        "Reset a group's committed offsets for a topic that it is not consuming, within the log's offset range."
            + " Creates the group if it does not exist.",
    sortOptions = false,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace group reset delays --topic flights --to-earliest --dry-run",
      "  millrace group reset delays --topic flights --partitions 0,2 --shift-by -100"
    })
final class GroupResetCommand extends Subcommand implements Callable<Integer> {
  @Mixin private ClientOptions client;
  @Mixin private OutputOption output;

  @Parameters(index = "0", paramLabel = "GROUP", description = "The group id.")
  private String group;

  @Mixin private TopicPartitionsOption partitions;

  @ArgGroup(multiplicity = "1")
  private ResetTarget target;

  @Option(names = "--dry-run", description = "Show the new offsets without committing them.")
  private boolean dryRun;

  @Mixin private YesOption yes;

  @Override
  public Integer call() throws InterruptedException {
    try (AdminSession session = new AdminSession(client)) {
      Admin admin = session.admin();
      new GroupReset(group, target, dryRun, yes.questions(admin))
          .run(admin, partitions.chosen(admin), output, out());
    }
    return ExitCode.OK;
  }
}
