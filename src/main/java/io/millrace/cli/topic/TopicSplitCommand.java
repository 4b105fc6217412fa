package io.millrace.cli.topic;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.Escapes;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.Subcommand;
import io.millrace.cli.common.Table;
import io.millrace.cli.common.TopicNames;
import io.millrace.client.Admin;
import io.millrace.model.ErrorCode;
import io.millrace.model.SplitReport;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code topic split} command. */
@Command(
    name = "split",
    description = {
      "Double a topic's partitions, and keep the order of each key.",
      "The topic stays in use. A split cannot be cancelled or undone."
    },
    sortOptions = false)
final class TopicSplitCommand extends Subcommand implements Callable<Integer> {
  private static final Duration TIMEOUT = Duration.ofSeconds(40);
  private static final Set<ErrorCode> IN_DOUBT =
      Set.of(ErrorCode.REQUEST_TIMED_OUT, ErrorCode.UNKNOWN_OUTCOME);

  @Mixin private ClientOptions client;

  @Parameters(paramLabel = "TOPIC", description = "The topic's name.")
  private String topic;

  @Option(names = "--dry-run", description = "Show what would happen, without making changes.")
  private boolean dryRun;

  @Option(
      names = "--force",
      description = "Split even if some clients cannot take part, such as Kafka's.")
  private boolean force;

  @Option(
      names = "--from",
      paramLabel = "N",
      description =
          "The partition count before the split. With it, a repeated command does not split again.")
  private @Nullable Integer from;

  @Override
  public Integer call() throws InterruptedException {
    try (AdminSession session = AdminSession.waitingUpTo(TIMEOUT, client)) {
      Admin admin = session.admin();
      int parents = from != null ? from : TopicNames.find(admin, topic).partitions().size();
      if (from == null && !dryRun) {
        announce(admin, parents);
      }
      show(split(admin, parents));
    }
    return ExitCode.OK;
  }

  /** Says how to repeat a split that is about to begin, since it continues after Ctrl-C. */
  private void announce(Admin admin, int parents) throws InterruptedException {
    SplitReport plan =
        AdminSession.await(admin.splitTopic(new TopicName(topic), parents, true, force));
    if (force || plan.unorderedClients().isEmpty()) {
      err()
          .println(
              "splitting %s from %s to %s partitions. If this command is interrupted, repeat it with --from %s, or it splits again."
                  .formatted(topic, parents, plan.partitions(), parents));
      err().flush();
    }
  }

  private SplitReport split(Admin admin, int parents) throws InterruptedException {
    try {
      return AdminSession.await(admin.splitTopic(new TopicName(topic), parents, dryRun, force));
    } catch (StreamException e) {
      if (dryRun || !IN_DOUBT.contains(e.code())) {
        throw e;
      }
      throw new StreamException(
          e.code(),
          "%s. To wait for this split without starting another, repeat the command with --from %s"
              .formatted(e.getMessage(), parents),
          e);
    }
  }

  private void show(SplitReport report) {
    print(
        "%s: %s from %s to %s partitions"
            .formatted(
                report.finished() ? "split" : "would split",
                topic,
                report.fromPartitions(),
                report.partitions()));
    Table table = new Table("PARTITION", "PARENT", "LEADER");
    for (int parent = 0; parent < report.fromPartitions(); parent++) {
      table.row(parent + report.fromPartitions(), parent, report.newLeaders().get(parent));
    }
    table.lines().forEach(this::print);
    if (report.unorderedClients().isEmpty()) {
      print("no client was seen that cannot keep the order of keys");
    } else {
      printList(
          report.finished() || force
              ? "these clients cannot take part:"
              : "needs --force, since these clients cannot take part:",
          report.unorderedClients());
    }
    if (!report.warnings().isEmpty()) {
      printList("warnings:", report.warnings());
    }
    printList("not checked:", report.unseen());
  }

  private void printList(String title, List<String> items) {
    print(title);
    items.forEach(item -> print("  " + Escapes.show(item)));
  }
}
