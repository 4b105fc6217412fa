package io.millrace.cli;

import io.millrace.client.ClusterAdmin;
import io.millrace.model.RestoreReport;
import io.millrace.model.TopicName;
import io.vertx.core.Future;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The commands {@code cluster restore} and {@code topic restore}. */
abstract class RestoreCommand implements Callable<Integer> {
  private static final Duration TIMEOUT = Duration.ofHours(1);

  @Spec private CommandSpec spec;
  @Mixin private ClientOptions client;

  abstract Future<RestoreReport> ask(ClusterAdmin cluster);

  abstract String outcome(RestoreReport report);

  @Override
  public Integer call() throws InterruptedException {
    // The patient session would wait as long for a broker that accepts and does not answer.
    new AdminSession(client).close();
    RestoreReport report;
    try (AdminSession session = AdminSession.waitingUpTo(TIMEOUT, client)) {
      report = AdminSession.await(ask(session.admin().cluster()));
    }
    PrintWriter out = spec.commandLine().getOut();
    out.println(
        "restored from the backup of %s: %s"
            .formatted(
                Instant.ofEpochMilli(report.backupMs()).truncatedTo(ChronoUnit.SECONDS),
                outcome(report)));
    report.warnings().forEach(warning -> out.println("warning: " + Escapes.show(warning)));
    return ExitCode.OK;
  }

  @Command(
      name = "restore",
      description = {
        "Load the newest backup of the object store into an empty cluster.",
        "It takes the store from the old cluster. If it is interrupted, repeat it."
      },
      sortOptions = false)
  static final class OfCluster extends RestoreCommand {
    @Option(
        names = "--read-only",
        description = "Rehearse: change nothing in the store, and never upload to it.")
    private boolean readOnly;

    @Override
    Future<RestoreReport> ask(ClusterAdmin cluster) {
      return cluster.restore(readOnly);
    }

    @Override
    String outcome(RestoreReport report) {
      return "topics: %s, groups: %s, users: %s%s"
          .formatted(
              report.topics(),
              report.groups(),
              report.users(),
              readOnly ? "; read-only, so nothing will be uploaded" : "");
    }
  }

  @Command(
      name = "restore",
      description = {
        "Bring a deleted topic back from the object store.",
        "It returns as its last backup has it, with the offsets of its groups."
      },
      sortOptions = false)
  static final class OfTopic extends RestoreCommand {
    @Parameters(paramLabel = "TOPIC", description = "The name that it had.")
    private String topic;

    @Option(names = "--as", paramLabel = "NAME", description = "Give it another name.")
    private @Nullable String name;

    @Override
    Future<RestoreReport> ask(ClusterAdmin cluster) {
      return cluster.restoreTopic(new TopicName(topic), new TopicName(nameHere()));
    }

    private String nameHere() {
      return name == null ? topic : name;
    }

    @Override
    String outcome(RestoreReport report) {
      return "topic %s, groups: %s".formatted(nameHere(), report.groups());
    }
  }
}
