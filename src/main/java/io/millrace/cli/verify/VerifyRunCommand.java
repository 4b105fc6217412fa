package io.millrace.cli.verify;

import io.millrace.checker.Checker;
import io.millrace.checker.HistoryReader;
import io.millrace.checker.HistoryWriter;
import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.CommandVertx;
import io.millrace.cli.common.OutputOption;
import io.millrace.cli.common.StopRequest;
import io.millrace.cli.common.Subcommand;
import io.millrace.model.TopicName;
import io.millrace.workload.Workload;
import io.millrace.workload.WorkloadPlan;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The {@code verify run} command: sends and reads for a while, then checks the history that it
 * recorded.
 */
@Command(
    name = "run",
    description =
        "Produce and consume unique values while you kill, disconnect or pause brokers. Then"
            + " check that no acknowledged record was lost, duplicated or moved. Uses several"
            + " producers, consumers and a group. Ctrl-C stops producing early and runs the"
            + " check. Exits with code 3 if a guarantee was violated.",
    sortOptions = false,
    footer = {
      "",
      "Example:  millrace verify run -b 127.0.0.1:7070,127.0.0.1:7071,127.0.0.1:7072 --seconds 60"
    })
final class VerifyRunCommand extends Subcommand implements Callable<Integer> {
  private static final long STATUS_MS = 5_000;

  @Mixin private ClientOptions client;
  @Mixin private OutputOption output;
  @Mixin private WorkloadOptions workload;

  @Option(
      names = "--history",
      paramLabel = "FILE",
      description = "The history file to write (default: verify-<topic>.jsonl).")
  private @Nullable Path history;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Map<String, String> settings = client.settings(Map.of());
    settings.remove("client.id");
    TopicName topic = workload.topic();
    Path file = history == null ? Path.of("verify-" + topic.value() + ".jsonl") : history;
    try (StopRequest end = new StopRequest()) {
      record(file, workload.plan(topic, settings), end);
      err().println("history: " + file);
      return check(file);
    }
  }

  private void record(Path file, WorkloadPlan plan, StopRequest end)
      throws IOException, InterruptedException {
    Vertx vertx = CommandVertx.open();
    try (HistoryWriter writer = new HistoryWriter(Files.newBufferedWriter(file))) {
      AdminSession.await(run(vertx, new Workload(vertx, plan, writer, System::nanoTime), end));
    } finally {
      vertx.close().toCompletionStage().toCompletableFuture().join();
    }
  }

  private Future<Void> run(Vertx vertx, Workload load, StopRequest end) {
    Promise<Void> done = Promise.promise();
    Context loop = vertx.getOrCreateContext();
    loop.runOnContext(
        nothing -> {
          vertx.setPeriodic(STATUS_MS, id -> err().println(load.progress()));
          load.run().onComplete(done);
        });
    end.wanted().thenRun(() -> loop.runOnContext(nothing -> load.sendNoMore()));
    return done.future();
  }

  private int check(Path file) throws IOException {
    Checker checker = new Checker();
    try (BufferedReader lines = Files.newBufferedReader(file)) {
      HistoryReader.read(lines, checker::accept);
    }
    return VerifyReport.print(checker.finish(), output.isJson(), out());
  }
}
