package io.millrace.cli.node;

import io.millrace.cli.common.Escapes;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.Subcommand;
import io.millrace.log.NioDisk;
import io.millrace.log.inspect.VerifyResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.node.NodeBackup;
import io.millrace.node.StoppedNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The {@code node backup} command: copies the data directory of a stopped node, and verifies it.
 */
@Command(
    name = "backup",
    description = {
      "Copy the data directory of a stopped node, and verify the copy.",
      "Exits with code 3 if the copy was made, but the node's files are corrupt or incomplete."
    },
    sortOptions = false)
final class NodeBackupCommand extends Subcommand implements Callable<Integer> {
  @Mixin private DataOption data;

  @Option(
      names = "--to",
      paramLabel = "DIR",
      required = true,
      description = "The destination directory, which must not exist.")
  private Path target;

  @Override
  public Integer call() throws IOException {
    PrintWriter out = out();
    List<String> findings = copy();
    out.println(
        "Copied to "
            + Escapes.show(target.toString())
            + ". The node may start again while the copy is verified.");
    out.flush();
    VerifyResult logs = VerifyResult.of(new NioDisk(), target);
    logs.damage().forEach(damage -> findings.add(damage.toString()));
    findings.forEach(finding -> out.println(Escapes.show(finding)));
    if (!findings.isEmpty()) {
      out.println(
          "The node's own files are corrupt too. After a crash, start and stop it, and copy it"
              + " again.");
      return ExitCode.DAMAGED;
    }
    out.printf(
        "Read %,d records without damage; the logs and the metadata log reach their recorded ends.%n",
        logs.records());
    out.println("No object store was verified, also none in the folder remote/.");
    return ExitCode.OK;
  }

  private List<String> copy() {
    List<String> findings = new ArrayList<>();
    try {
      data.repair(node -> findings.addAll(copy(node)));
    } catch (StreamException e) {
      throw e.code() == ErrorCode.DATA_DIRECTORY_IN_USE
          ? new StreamException(
              e.code(),
              "the node is running, so a copy would mix files of different times; stop it first, or use an"
                  + " atomic snapshot of its file system, or an object store (remote.storage.url)",
              e)
          : e;
    }
    return findings;
  }

  private List<String> copy(StoppedNode node) {
    try {
      return NodeBackup.write(node, target);
    } catch (IOException e) {
      String cause = e instanceof FileSystemException ? e.toString() : e.getMessage();
      throw new StreamException(
          ErrorCode.STORAGE_ERROR, "no backup in " + target + ": " + cause, e);
    }
  }
}
