package io.millrace.cli.group;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.OutputOption;
import io.millrace.cli.common.Subcommand;
import io.millrace.cli.common.TopicPartitionsOption;
import io.millrace.cli.common.YesOption;
import io.millrace.client.Admin;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code group seek} command: {@code group reset} for whole topics, as rpk spells it. */
@Command(
    name = "seek",
    description =
        "Reset a group's offsets in topics that it is not consuming to the start, the end or a point in time.",
    sortOptions = false)
final class GroupSeekCommand extends Subcommand implements Callable<Integer> {
  @Mixin private ClientOptions client;
  @Mixin private OutputOption output;

  @Parameters(index = "0", paramLabel = "GROUP", description = "The group id.")
  private String group;

  @Option(
      names = "--to",
      paramLabel = "WHERE",
      required = true,
      converter = ResetTarget.Parser.class,
      description = ResetTarget.Parser.EXPECTED + ".")
  private ResetTarget target;

  @Option(
      names = {"--topics", "--topic"},
      paramLabel = "TOPIC",
      split = ",",
      description = "The topics to reset (default: all for which the group has committed offsets).")
  private List<String> topics = new ArrayList<>();

  @Option(names = "--dry-run", description = "Show the new offsets without committing them.")
  private boolean dryRun;

  @Mixin private YesOption yes;

  @Override
  public Integer call() throws InterruptedException {
    try (AdminSession session = new AdminSession(client)) {
      Admin admin = session.admin();
      List<TopicPartition> chosen = new ArrayList<>();
      for (TopicName topic : topics(admin)) {
        chosen.addAll(TopicPartitionsOption.chosen(admin, topic, List.of()));
      }
      if (chosen.isEmpty()) {
        throw new StreamException(
            ErrorCode.INVALID_REQUEST,
            "group '" + group + "' has no committed offset in any topic; name some with --topics");
      }
      new GroupReset(group, target, dryRun, yes.questions(admin)).run(admin, chosen, output, out());
    }
    return ExitCode.OK;
  }

  private List<TopicName> topics(Admin admin) throws InterruptedException {
    Stream<TopicName> names =
        topics.isEmpty()
            ? AdminSession.await(admin.groupOffsets(group, List.of())).stream()
                .map(offset -> offset.partition().topic())
            : topics.stream().map(TopicName::new);
    return names.distinct().toList();
  }
}
