package io.millrace.cli.restore;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.Escapes;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.OutputOption;
import io.millrace.cli.common.Subcommand;
import io.millrace.client.ClusterAdmin;
import io.millrace.model.BackupProgress;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code cluster backup} command. */
@Command(
    name = "backup",
    description = {
      "Write a backup to the object store, and wait until it completes.",
      "The backup contains all acknowledged records of tiered topics, committed offsets and the"
          + " progress of queues. The command fails if a topic is not tiered."
    },
    sortOptions = false)
public final class ClusterBackupCommand extends Subcommand implements Callable<Integer> {
  private static final long POLL_MS = 500;

  @Mixin private ClientOptions client;
  @Mixin private OutputOption output;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      defaultValue = "600",
      description = "Fail after this time (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--partial",
      description = "Succeed although the backup lacks the topics that are not tiered.")
  private boolean isPartial;

  @Override
  public Integer call() throws InterruptedException {
    if (seconds < 1) {
      throw usageError("--timeout is " + seconds + ", expected 1 or more");
    }
    BackupProgress done;
    try (AdminSession session = new AdminSession(client)) {
      done = await(session.admin().cluster());
    }
    if (output.isJson()) {
      print(
          JsonObject.of(
                  "backupMs",
                  done.backupMs(),
                  "uncovered",
                  new JsonArray(done.uncovered()),
                  "uncoveredCount",
                  done.uncoveredCount())
              .encode());
    } else {
      print("backed up at " + time(done.backupMs()));
    }
    List<String> names = new ArrayList<>(done.uncovered());
    if (names.size() < done.uncoveredCount()) {
      names.add((done.uncoveredCount() - names.size()) + " that you may not describe");
    }
    String lacking =
        "the backup lacks the records of these topics, which are not tiered: "
            + String.join(", ", names);
    if (!names.isEmpty() && !isPartial) {
      throw new StreamException(
          ErrorCode.POLICY_VIOLATION,
          lacking + "; give them remote.storage.enable=true, or add --partial");
    } else if (!names.isEmpty() && !output.isJson()) {
      print("warning: " + lacking);
    }
    return ExitCode.OK;
  }

  private BackupProgress await(ClusterAdmin cluster) throws InterruptedException {
    String id = UUID.randomUUID().toString();
    long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    String shown = "";
    while (true) {
      String waitsFor;
      try {
        BackupProgress progress = AdminSession.await(cluster.backUp(id));
        if (progress.isDone()) {
          return progress;
        }
        waitsFor = progress.waitsFor();
      } catch (StreamException e) {
        if (!e.code().retriable()) {
          throw e;
        }
        waitsFor = "the cluster: " + e.getMessage();
      }
      if (System.nanoTime() - deadlineNanos >= 0) {
        throw new StreamException(
            ErrorCode.REQUEST_TIMED_OUT,
            "the backup is not complete after %s s, and waits for %s; 'millrace why' says more"
                .formatted(seconds, waitsFor));
      } else if (!waitsFor.equals(shown)) {
        shown = waitsFor;
        err().println("waiting for " + Escapes.show(waitsFor));
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MS);
    }
  }

  public static Instant time(long timeMs) {
    return Instant.ofEpochMilli(timeMs).truncatedTo(ChronoUnit.SECONDS);
  }
}
