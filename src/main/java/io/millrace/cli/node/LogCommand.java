package io.millrace.cli.node;

import io.millrace.cli.common.CommandGroup;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.OutputOption;
import io.millrace.log.NioDisk;
import io.millrace.log.inspect.Entry;
import io.millrace.log.inspect.LogInspector;
import io.millrace.log.inspect.VerifyResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code log} command: inspects the files of a log, without a broker. */
@Command(
    name = "log",
    description = "Dump, verify and export log files.",
    subcommands = LogExportCommand.class,
    synopsisSubcommandLabel = "COMMAND")
public final class LogCommand extends CommandGroup {
  public LogCommand() {
    super("dump, verify or export");
  }

  @Command(
      name = "dump",
      description =
          "Print the contents of a segment, an index, a checkpoint file, a partition directory"
              + " or a data directory.",
      sortOptions = false)
  int dump(
      @Parameters(paramLabel = "PATH", description = "A file or a directory.") Path path,
      @Option(names = "--records", description = "Also print the records in each batch.")
          boolean withRecords)
      throws IOException {
    boolean[] damaged = {false};
    looking(
        path,
        () ->
            new LogInspector(new NioDisk(), withRecords)
                .inspect(
                    path,
                    entry -> {
                      damaged[0] |= entry instanceof Entry.Damage;
                      print(entry.toString());
                    }));
    return damaged[0] ? ExitCode.DAMAGED : ExitCode.OK;
  }

  @Command(
      name = "verify",
      description =
          "Verify every CRC, offset and index under a path. Exits with code 3 if anything is"
              + " corrupt.",
      sortOptions = false)
  int verify(
      @Parameters(paramLabel = "PATH", description = "A file or a directory.") Path path,
      @Mixin OutputOption output)
      throws IOException {
    VerifyResult[] found = new VerifyResult[1];
    looking(path, () -> found[0] = VerifyResult.of(new NioDisk(), path));
    VerifyResult verifyResult = found[0];
    PrintWriter out = out();
    if (output.isJson()) {
      out.println(json(verifyResult).encode());
    } else {
      verifyResult.outdated().forEach(out::println);
      verifyResult.damage().forEach(out::println);
      out.printf(
          "%,d files, %,d batches, %,d records, %,d bytes: %s%n",
          verifyResult.files(),
          verifyResult.batches(),
          verifyResult.records(),
          verifyResult.sizeBytes(),
          verifyResult.damage().isEmpty()
              ? "all good"
              : verifyResult.damage().size() + " damaged places");
    }
    return verifyResult.damage().isEmpty() ? ExitCode.OK : ExitCode.DAMAGED;
  }

  private static JsonObject json(VerifyResult verifyResult) {
    return new JsonObject()
        .put("files", verifyResult.files())
        .put("batches", verifyResult.batches())
        .put("records", verifyResult.records())
        .put("bytes", verifyResult.sizeBytes())
        .put(
            "outdated",
            new JsonArray(verifyResult.outdated().stream().map(Object::toString).toList()))
        .put(
            "damage", new JsonArray(verifyResult.damage().stream().map(Object::toString).toList()));
  }

  private interface Look {
    void look() throws IOException;
  }

  private static void looking(Path path, Look look) throws IOException {
    try {
      look.look();
    } catch (NoSuchFileException e) {
      throw new StreamException(ErrorCode.NOT_FOUND, "there is nothing at " + path, e);
    } catch (IOException e) {
      throw new StreamException(
          ErrorCode.STORAGE_ERROR, path + " cannot be read: " + e.getMessage(), e);
    }
  }
}
