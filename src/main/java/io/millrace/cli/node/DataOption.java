package io.millrace.cli.node;

import io.millrace.log.directory.DirectoryIdentity;
import io.millrace.log.directory.LocalMachine;
import io.millrace.log.directory.NodeManifest;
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

  @Option(
      names = "--ignore-owner",
      description = "Run even if the directory belongs to another user.")
  private boolean ignoreOwner;

  /** The work on a locked directory. */
  @FunctionalInterface
  interface Repair {
    void run(StoppedNode node) throws IOException;
  }

  /** Locks the directory while the repair runs. */
  void repair(Repair repair) {
    try {
      if (!ignoreOwner) {
        requireOwner(path, user());
      }
      try (StoppedNode node = StoppedNode.open(NodeDisk.local(path), new LocalMachine())) {
        repair.run(node);
      }
    } catch (IOException e) {
      throw UnusableDirectory.because(path, e);
    }
  }

  /** In a container the user may have only a number, which the property does not give. */
  private static String user() throws IOException {
    String name = System.getProperty("user.name");
    Path process = Path.of("/proc/self");
    return name.equals("?") && Files.exists(process) ? Files.getOwner(process).getName() : name;
  }

  /** Files that another user writes here might not be usable by the node. */
  static void requireOwner(Path path, String user) throws IOException {
    for (String name : List.of(NodeManifest.FILE, DirectoryIdentity.FILE)) {
      Path file = path.resolve(name);
      boolean hasOwner =
          Files.exists(file)
              && file.getFileSystem().supportedFileAttributeViews().contains("posix");
      String owner = hasOwner ? Files.getOwner(file).getName() : user;
      if (!owner.equals(user)) {
        throw new StreamException(
            ErrorCode.DATA_DIRECTORY_INVALID,
            "%s belongs to the user %s; run this command as that user: sudo -u %s millrace ..., or add --ignore-owner"
                .formatted(file, owner, owner));
      }
    }
  }
}
