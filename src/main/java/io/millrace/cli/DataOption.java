package io.millrace.cli;

import io.millrace.log.directory.DirectoryIdentity;
import io.millrace.log.directory.LocalMachine;
import io.millrace.log.directory.Manifest;
import io.millrace.log.directory.UnusableDirectory;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.node.NodeDisk;
import io.millrace.node.StoppedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Option;

/** The option of commands that work on the data directory of a stopped node. */
final class DataOption {

  @Option(
      names = "--data",
      paramLabel = "DIR",
      required = true,
      description = "The data directory of the stopped node.")
  private Path path;

  /** The work on a locked directory. */
  @FunctionalInterface
  interface Repair {
    void run(StoppedNode node) throws IOException;
  }

  /** Locks the directory while the repair runs. */
  void repair(Repair repair) {
    try {
      requireOwner();
      try (StoppedNode node = StoppedNode.open(NodeDisk.local(path), new LocalMachine())) {
        repair.run(node);
      }
    } catch (IOException e) {
      throw UnusableDirectory.because(path, e);
    }
  }

  /** Files that root writes here could not be used by the node. */
  private void requireOwner() throws IOException {
    for (String name : List.of(Manifest.FILE, DirectoryIdentity.FILE)) {
      Path file = path.resolve(name);
      String owner = Files.exists(file) ? Files.getOwner(file).getName() : "root";
      if ("root".equals(System.getProperty("user.name")) && !owner.equals("root")) {
        throw new StreamException(
            ErrorCode.DATA_DIRECTORY_INVALID,
            "%s belongs to the user %s; run this command as that user: sudo -u %s millrace ..."
                .formatted(file, owner, owner));
      }
    }
  }
}
