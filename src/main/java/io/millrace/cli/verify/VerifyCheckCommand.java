package io.millrace.cli.verify;

import io.millrace.checker.Checker;
import io.millrace.checker.HistoryReader;
import io.millrace.cli.common.OutputOption;
import io.millrace.cli.common.Subcommand;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code verify check} command: checks a recorded history against the rules. */
@Command(
    name = "check",
    description =
        "Check a history file from 'verify run'. Exits with code 3 if a guarantee was violated.",
    sortOptions = false)
final class VerifyCheckCommand extends Subcommand implements Callable<Integer> {
  @Mixin private OutputOption output;

  @Parameters(
      paramLabel = "HISTORY",
      description = "The history file, with one JSON event per line.")
  private Path history;

  @Option(
      names = "--replica",
      paramLabel = "DIR",
      description =
          "The data directory of an in-sync node; may be repeated. The replicas must be"
              + " identical up to the end of the history.")
  private List<Path> replicas = List.of();

  @Override
  public Integer call() throws IOException {
    Checker checker = new Checker();
    ReplicaFiles files = new ReplicaFiles();
    try (BufferedReader lines = Files.newBufferedReader(history)) {
      HistoryReader.read(
          lines,
          event -> {
            files.onEvent(event);
            checker.accept(event);
          });
    } catch (NoSuchFileException e) {
      throw new StreamException(ErrorCode.NOT_FOUND, "there is no history at " + history, e);
    }
    for (Path replica : replicas) {
      files.read(replica, checker::accept);
    }
    return VerifyReport.print(checker.finish(), output.isJson(), out());
  }
}
