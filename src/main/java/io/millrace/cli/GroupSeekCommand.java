package io.millrace.cli;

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
    description = "Move a group without members to the start, the end or a time of its topics.",
    sortOptions = false)
final class GroupSeekCommand extends Subcommand implements Callable<Integer> {
  @Mixin private ClientOptions client;
  @Mixin private OutputOption output;

  @Parameters(index = "0", paramLabel = "GROUP", description = "Which.")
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
      description = "In these topics (default: all in which the group has a position).")
  private List<String> topics = new ArrayList<>();

  @Option(names = "--dry-run", description = "Show what would be set, and set nothing.")
  private boolean dryRun;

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
            "group '" + group + "' has no position in any topic; name some with --topics");
      }
      new GroupReset(group, target, dryRun).run(admin, chosen, output, out());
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
