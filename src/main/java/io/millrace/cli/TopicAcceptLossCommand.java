package io.millrace.cli;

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
      "Give up the records that partitions have lost, so that they are served again.",
      "The replica with the most records leads. This cannot be undone: try --dry-run first."
    },
    sortOptions = false)
final class TopicAcceptLossCommand extends Subcommand implements Callable<Integer> {
  @Mixin private ClientOptions client;

  @Parameters(paramLabel = "TOPIC", description = "Which.")
  private String topic;

  @Option(
      names = {"-p", "--partition"},
      paramLabel = "N",
      description =
          "Only this partition, even if it waits for a node that is away; may be repeated.")
  private List<Integer> partitions = new ArrayList<>();

  @Option(names = "--dry-run", description = "Say what would be lost, and change nothing.")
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

  static String describe(String topic, LossReport report, boolean dryRun) {
    String outcome = dryRun ? "loss would be accepted" : "loss accepted";
    return "%s partition %s: %s. %s"
        .formatted(
            topic, report.partition(), report.accepted() ? outcome : "unchanged", report.text());
  }
}
