package io.millrace.cli.restore;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.Escapes;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.Subcommand;
import io.millrace.client.ClusterAdmin;
import io.millrace.model.RestoreReport;
import io.vertx.core.Future;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code cluster restore}, and the parts that {@code topic restore} shares with it. */
public final class RestoreCommand {
  private static final Duration TIMEOUT = Duration.ofHours(1);

  private RestoreCommand() {}

  /** Sends a request whose answer may take long. */
  static <T> T await(ClientOptions client, Function<ClusterAdmin, Future<T>> request)
      throws InterruptedException {
    // The patient session would wait as long for a broker that accepts and does not answer.
    new AdminSession(client).close();
    try (AdminSession session = AdminSession.waitingUpTo(TIMEOUT, client)) {
      return AdminSession.await(request.apply(session.admin().cluster()));
    }
  }

  /** The beginning of the line that reports a restore from the object store. */
  static String fromBackup(long backupMs) {
    return "restored from the backup of %s: "
        .formatted(Instant.ofEpochMilli(backupMs).truncatedTo(ChronoUnit.SECONDS));
  }

  @Command(
      name = "restore",
      description = {
        "Restore the latest backup from the object store into an empty cluster.",
        "This cluster takes over the store, unless the old cluster is still running.",
        "If the command is interrupted, run it again."
      },
      sortOptions = false)
  public static final class OfCluster extends Subcommand implements Callable<Integer> {
    @Mixin private ClientOptions client;

    @Option(
        names = "--read-only",
        description = "Never write to the object store, as in a disaster recovery drill.")
    private boolean readOnly;

    @Option(
        names = "--force",
        description = "Take over the store even if the old cluster is still running.")
    private boolean force;

    @Override
    public Integer call() throws InterruptedException {
      RestoreReport report =
          await(
              client,
              cluster -> force && !readOnly ? cluster.forceRestore() : cluster.restore(readOnly));
      PrintWriter out = out();
      out.println(fromBackup(report.backupMs()) + outcome(report));
      report.warnings().forEach(warning -> out.println("warning: " + Escapes.show(warning)));
      return ExitCode.OK;
    }

    private String outcome(RestoreReport report) {
      return "topics: %s, groups: %s, users: %s%s"
          .formatted(
              report.topics(),
              report.groups(),
              report.users(),
              readOnly ? "; read-only, so nothing will be uploaded" : "");
    }
  }
}
