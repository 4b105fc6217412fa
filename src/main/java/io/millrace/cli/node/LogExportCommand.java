package io.millrace.cli.node;

import io.millrace.cli.common.ExitCode;
import io.millrace.cli.records.RecordFormat;
import io.millrace.client.ConsumerRecord;
import io.millrace.log.NioDisk;
import io.millrace.log.directory.LocalMachine;
import io.millrace.log.directory.OfflineReplay;
import io.millrace.log.inspect.LogExport;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.record.RecordReader;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code log export} command: prints the committed records of a partition's folder. */
@Command(
    name = "export",
    description = {
      "Print the committed records of a partition directory, in the format of produce --input"
          + " records. Exits with code 3 if records are corrupt or missing.",
      "Aborted records and transaction markers are omitted. Records above the high watermark are"
          + " included. Corrupt offset ranges are reported on standard error and skipped."
    },
    sortOptions = false,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace log export data/orders-0 > orders-0.jsonl",
      "  millrace produce orders --partition 0 --input records orders-0.jsonl"
    })
public final class LogExportCommand implements Callable<Integer> {
  private static final Pattern FOLDER_NAME = Pattern.compile("(.+)-(\\d{1,9})");
  private static final RecordFormat.View VIEW = new RecordFormat.View(true, true, false);
  private static final int OUTPUT_BUFFER_BYTES = 64 * 1024;

  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "FOLDER",
      description = "A partition directory that no broker is writing to.")
  private Path folder;

  @Option(
      names = "--undecided",
      description =
          "Include transactions that are open, or whose marker may have been lost to corruption.")
  private boolean withUndecided;

  /** Standard output, but not as a PrintStream, which keeps errors to itself. */
  public OutputStream output = new FileOutputStream(FileDescriptor.out);

  @Override
  public Integer call() {
    Path directory = folder.toAbsolutePath().normalize();
    String name = String.valueOf(directory.getFileName());
    Matcher parts = FOLDER_NAME.matcher(name);
    OutputStream out = new BufferedOutputStream(output, OUTPUT_BUFFER_BYTES);
    Lines lines =
        parts.matches()
            ? new Lines(parts.group(1), Integer.parseInt(parts.group(2)), out)
            : new Lines(name, 0, out);
    try {
      List<String> gaps = OfflineReplay.before(new NioDisk(), directory, new LocalMachine());
      gaps.forEach(lines::note);
      LogExport.Result result =
          LogExport.run(new NioDisk(), directory, lines.partition, withUndecided, lines);
      out.flush();
      summarize(result, lines);
      return result.damagedRanges() == 0 && gaps.isEmpty() ? ExitCode.OK : ExitCode.DAMAGED;
    } catch (NoSuchFileException | NotDirectoryException e) {
      throw new StreamException(ErrorCode.NOT_FOUND, "there is no folder at " + folder, e);
    } catch (IOException e) {
      throw new StreamException(
          ErrorCode.STORAGE_ERROR, "the export of " + folder + " failed: " + e.getMessage(), e);
    }
  }

  private void summarize(LogExport.Result result, Lines lines) {
    if (result.undecided() > 0) {
      lines.note(
          "%,d records of transactions without a marker, the first at offset %d, are %s"
              .formatted(
                  result.undecided(),
                  result.firstUndecidedOffset(),
                  withUndecided ? "exported" : "left out; --undecided exports them"));
    }
    lines.note(
        "%,d records exported, %,d aborted ones left out, %,d damaged ranges"
            .formatted(result.exported(), result.aborted(), result.damagedRanges()));
  }

  /** Records to standard output, all else to standard error. */
  private final class Lines implements LogExport.Sink {
    private final String topic;
    private final int partition;
    private final OutputStream out;

    Lines(String topic, int partition, OutputStream out) {
      this.topic = topic;
      this.partition = partition;
      this.out = out;
    }

    @Override
    public void record(RecordReader at) throws IOException {
      ConsumerRecord record =
          new ConsumerRecord(
              topic, partition, at.offset(), at.timestampMs(), at.key(), at.value(), at.headers());
      RecordFormat.JSON.write(record, out, VIEW);
    }

    @Override
    public void damage(long fromOffset, long endOffset, String cause) {
      String range =
          endOffset == LogExport.UNKNOWN_END
              ? "from " + fromOffset + " on"
              : fromOffset + " to " + (endOffset - 1);
      note("offsets " + range + " cannot be read: " + cause);
    }

    @Override
    public void note(String text) {
      spec.commandLine().getErr().println("millrace: " + text);
    }
  }
}
