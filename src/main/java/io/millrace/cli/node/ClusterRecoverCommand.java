package io.millrace.cli.node;

import io.millrace.cli.common.Escapes;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.Subcommand;
import io.millrace.model.InternalTopics;
import io.millrace.model.TopicName;
import io.millrace.node.ForcedRecovery;
import io.millrace.node.RepairGuard;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code cluster recover} command. */
@Command(
    name = "recover",
    description = {
      "Recover from the disk of one stopped node, after a majority of the voters is permanently"
          + " lost or a single node's metadata is corrupt.",
      "Without --force, it only reports the possible data loss."
    },
    sortOptions = false)
public final class ClusterRecoverCommand extends Subcommand implements Callable<Integer> {
  private static final int MAX_NAMES = 20;

  @Mixin private DataOption data;

  @Option(
      names = "--force",
      description = "Accept the data loss, and form a new cluster with only this node.")
  private boolean force;

  @Option(
      names = "--ignore-running",
      description = "With --force: do not check that the other nodes are stopped.")
  private boolean ignoreRunning;

  @Override
  public Integer call() {
    data.repair(
        node -> {
          ForcedRecovery recovery = ForcedRecovery.examine(node);
          ForcedRecovery.Report report = recovery.report();
          show(
              "Node %s has the metadata up to entry %s, in %s."
                  .formatted(node.identity().nodeId(), report.lastEntry(), report.source()));
          printLosses(report);
          if (force && !ignoreRunning) {
            new RepairGuard(node, new PeerProbe()).requireOthersStopped();
          }
          if (force) {
            printNextSteps(report, recovery.force(new SecureRandom()));
          } else {
            show(
                "Nothing was changed. To continue with this node alone, stop any others and add"
                    + " --force.");
          }
        });
    return ExitCode.OK;
  }

  private void printLosses(ForcedRecovery.Report report) {
    show(
        "Topics: %s. Partitions that were in sync here: %s. What may be lost:"
            .formatted(report.topics(), report.inSync()));
    show(
        "- Later changes of topics, settings, users and ACLs"
            + report.damage().map(sign -> "; " + sign).orElse(", if there were any"));
    if (!report.otherNodes().isEmpty()) {
      show("- Records that the other nodes acknowledged without this one after that entry");
    }
    printSome("- The last records of partitions that were out of sync here", report.outOfSync());
    printSome(
        "- Partitions without a copy here, offline until one of their nodes rejoins or 'topic accept-loss' is run",
        report.absent());
    printSome(
        "- Folders that the metadata does not give to this node; 'log export' reads them",
        report.unknownFolders());
    if (mayLack(report, InternalTopics.OFFSETS)) {
      show("- Committed offsets of groups, which then reprocess records or start over");
    }
    if (mayLack(report, InternalTopics.SHARE_STATE)) {
      show("- The state of queues, which then deliver records again or start over");
    }
    if (mayLack(report, InternalTopics.SCHEMAS)) {
      show("- Schemas: their ids may be given again, so restart the clients, which remember them");
    }
    show(
        mayLack(report, InternalTopics.TRANSACTIONS)
            ? "- The state of transactions: some may stay open, which 'millrace why' shows"
            : "- Open transactions, which are aborted when they time out");
  }

  /** Whether records of a topic may be missing; other nodes may have written to any. */
  private static boolean mayLack(ForcedRecovery.Report report, TopicName topic) {
    return !report.otherNodes().isEmpty()
        || Stream.concat(report.outOfSync().stream(), report.absent().stream())
            .anyMatch(partition -> partition.topic().equals(topic))
        || report.unknownFolders().stream().anyMatch(name -> name.startsWith(topic.value() + "-"));
  }

  private void printNextSteps(ForcedRecovery.Report report, Path old) {
    show(
        "Recovered under a new cluster id; the former metadata is in " + old + ". Start the node.");
    printSome(
        "Then replace the other nodes by empty ones, run 'node rejoin' on their disks, or 'cluster forget' them",
        report.otherNodes());
  }

  private void printSome(String what, List<?> items) {
    if (!items.isEmpty()) {
      String first =
          items.stream().limit(MAX_NAMES).map(Object::toString).collect(Collectors.joining(", "));
      show(
          what
              + ": "
              + first
              + (items.size() > MAX_NAMES ? " and " + (items.size() - MAX_NAMES) + " more" : ""));
    }
  }

  private void show(String line) {
    print(Escapes.show(line));
  }
}
