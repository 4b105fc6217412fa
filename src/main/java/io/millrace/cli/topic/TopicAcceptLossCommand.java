package io.millrace.cli.topic;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.Subcommand;
import io.millrace.model.ErrorCode;
import io.millrace.model.LossReport;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code topic accept-loss} command: lets partitions continue without lost records. */
@Command(
    name = "accept-loss",
    description = {
      "Accept data loss to bring offline partitions back online.",
      "The replica with the most records becomes the leader. This cannot be undone, so try"
          + " --dry-run first."
    },
    sortOptions = false)
public final class TopicAcceptLossCommand extends Subcommand implements Callable<Integer> {
  @Mixin private ClientOptions client;

  @Parameters(paramLabel = "TOPIC", description = "The topic's name.")
  private String topic;

  @Option(
      names = {"-p", "--partition"},
      paramLabel = "N",
      description =
          "Limit the command to this partition, even if it is waiting for a node that is down;"
              + " may be repeated.")
  private List<Integer> partitions = new ArrayList<>();

  @Option(names = "--dry-run", description = "Show what would be lost, without making changes.")
  private boolean dryRun;

  @Override
  public Integer call() throws InterruptedException {
    List<LossReport> reports =
        AdminSession.ask(
            client, admin -> admin.cluster().acceptLoss(new TopicName(topic), partitions, dryRun));
    if (reports.isEmpty()) {
      print("no partition of " + topic + " is known to have lost records");
    }
    reports.forEach(report -> print(describe(topic, report, dryRun)));
    long unserved = reports.stream().filter(report -> !report.served()).count();
    if (unserved > 0) {
      throw new StreamException(
          ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE,
          "partitions of %s that stay without a leader: %s".formatted(topic, unserved));
    }
    return ExitCode.OK;
  }

  public static String describe(String topic, LossReport report, boolean dryRun) {
    String outcome = dryRun ? "loss would be accepted" : "loss accepted";
    return "%s partition %s: %s. %s"
        .formatted(
            topic, report.partition(), report.accepted() ? outcome : "unchanged", report.text());
  }
}
