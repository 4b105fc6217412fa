package io.millrace.cli.records;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.Subcommand;
import io.millrace.client.BlockingOutputs;
import io.millrace.client.OutputEnd;
import io.millrace.client.OutputListener;
import io.millrace.model.ErrorCode;
import io.millrace.model.OutputState;
import io.millrace.model.StreamException;
import io.millrace.model.collection.Buffers;
import io.millrace.model.system.UserText;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code output} command: follows an output to its end, or cancels it. */
@Command(
    name = "output",
    description = "Print a job's output until it ends, or cancel it.",
    sortOptions = false,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace output answers ann/17",
      "  millrace output answers ann/17 --cancel",
      "",
      "Pieces go to standard output, and restarts and the end to standard error. The exit code is"
          + " 1 if the output has failed, was cancelled or has expired."
    })
public final class OutputCommand extends Subcommand implements Callable<Integer> {
  private static final int MAX_WAIT_SECONDS = 86_400;

  @Mixin private ClientOptions client;

  @Parameters(index = "0", paramLabel = "TOPIC", description = "A topic with output.enable=true.")
  private String topic;

  @Parameters(index = "1", paramLabel = "KEY", description = "The output's key.")
  private String key;

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description = "Wait this long for the output to be opened (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(names = "--result", description = "Print only the result, on standard output.")
  private boolean isResultOnly;

  @Option(names = "--cancel", description = "Cancel the output, unless it has ended.")
  private boolean cancels;

  /** Where the pieces go, as in {@link ConsumeCommand}. */
  public OutputStream output = new FileOutputStream(FileDescriptor.out);

  private boolean isInLine;

  @Override
  public Integer call() throws InterruptedException {
    if (seconds < 0 || seconds > MAX_WAIT_SECONDS) {
      throw usageError("--wait is %s, expected 0 to %s".formatted(seconds, MAX_WAIT_SECONDS));
    } else if (cancels && isResultOnly) {
      throw usageError("give either --cancel or --result");
    }
    String name = UserText.decoded(key, "KEY");
    Map<String, String> settings = client.settings(Map.of());
    // It reports a missing broker or a wrong password as other commands do.
    AdminSession.of(settings).close();
    try (BlockingOutputs outputs = BlockingOutputs.open(AdminSession.common(settings))) {
      if (cancels) {
        return report(outputs.cancel(topic, name));
      }
      Duration wait = Duration.ofSeconds(seconds);
      return report(
          isResultOnly
              ? outputs.awaitEnd(topic, name, wait)
              : outputs.read(topic, name, wait, new Printer()));
    }
  }

  private int report(OutputState state) {
    if (state != OutputState.CANCELLED) {
      throw new StreamException(
          ErrorCode.OUTPUT_ENDED, "not cancelled: the output had " + state.text() + " before");
    }
    print("cancelled: " + key);
    return ExitCode.OK;
  }

  private int report(OutputEnd end) {
    boolean isFinished = end.state() == OutputState.FINISHED;
    if (isFinished && isResultOnly) {
      write(Buffers.toArray(end.value()));
    } else if (end.state() == OutputState.EXPIRED) {
      note("expired: the output was deleted, or not opened within --wait");
    } else {
      String value = end.valueText().replaceAll("\\p{Cc}", " ");
      note(end.state().text() + (value.isEmpty() ? "" : ": " + value));
    }
    return isFinished ? ExitCode.OK : ExitCode.FAILED;
  }

  private void note(String line) {
    if (isInLine) {
      err().println();
      isInLine = false;
    }
    err().println(line);
    err().flush();
  }

  private void write(byte[] bytes) {
    try {
      output.write(bytes);
      output.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private final class Printer implements OutputListener {
    @Override
    public void onPiece(byte[] piece) {
      write(piece);
      isInLine = piece.length == 0 ? isInLine : piece[piece.length - 1] != '\n';
    }

    @Override
    public void onRestart() {
      note("restarted: a new attempt replaces the pieces above");
    }
  }
}
