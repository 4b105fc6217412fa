package io.millrace.cli;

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
        "Set the positions of a group without members in a topic, within what its log has; a group"
            + " that does not exist is made.",
    sortOptions = false,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace group reset delays --topic flights --to-earliest --dry-run",
      "  millrace group reset delays --topic flights --partitions 0,2 --shift-by -100"
    })
final class GroupResetCommand extends Subcommand implements Callable<Integer> {
  @Mixin private ClientOptions client;
  @Mixin private OutputOption output;

  @Parameters(index = "0", paramLabel = "GROUP", description = "Which.")
  private String group;

  @Mixin private TopicPartitionsOption partitions;

  @ArgGroup(multiplicity = "1")
  private ResetTarget target;

  @Option(names = "--dry-run", description = "Show what would be set, and set nothing.")
  private boolean dryRun;

  @Override
  public Integer call() throws InterruptedException {
    try (AdminSession session = new AdminSession(client)) {
      Admin admin = session.admin();
      new GroupReset(group, target, dryRun).run(admin, partitions.chosen(admin), output, out());
    }
    return ExitCode.OK;
  }
}
