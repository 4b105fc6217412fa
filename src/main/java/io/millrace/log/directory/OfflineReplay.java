package io.millrace.log.directory;

import io.millrace.log.Disk;
import io.millrace.log.journal.JournalReplay;
import io.millrace.log.journal.WalThreads;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The replay of the journal for a command that reads a stopped node. After a power loss, segments
 * lack acknowledged records until then. Blocking.
 */
public final class OfflineReplay {
  private OfflineReplay() {}

  /**
   * Completes the segments of the data directory that a path is in, if they may need it.
   *
   * @param path a data directory, a partition's directory in it, or a file in that
   * @return the reasons why records below the path may still be missing
   */
  public static List<String> before(Disk disk, Path path, HostMachine machine) throws IOException {
    Path wanted = path.toAbsolutePath().normalize();
    Optional<Path> directory = withJournal(disk, wanted);
    if (directory.isEmpty() && Files.exists(path)) {
      wanted = path.toRealPath();
      directory = withJournal(disk, wanted);
    }
    return directory.isEmpty() ? List.of() : replay(disk, directory.get(), wanted, machine);
  }

  private static Optional<Path> withJournal(Disk disk, Path inside) throws IOException {
    Path directory = isFile(disk, inside) ? inside.getParent() : inside;
    for (int up = 0; up <= 1 && directory != null; up++, directory = directory.getParent()) {
      if (new JournalReplay(
              disk, directory, new VersionMark(disk, directory), WalThreads.CALLER.syncs())
          .isNeeded()) {
        return Optional.of(directory);
      }
    }
    return Optional.empty();
  }

  private static boolean isFile(Disk disk, Path path) throws IOException {
    try {
      disk.list(path);
      return false;
    } catch (NotDirectoryException e) {
      return true;
    }
  }

  private static List<String> replay(Disk disk, Path directory, Path wanted, HostMachine machine)
      throws IOException {
    try (DataDirectory data = DataDirectory.open(disk, directory, machine)) {
      return data.replay().gaps().entrySet().stream()
          .filter(
              gap ->
                  wanted.equals(directory)
                      || data.partition(gap.getKey())
                          .map(partition -> wanted.startsWith(partition.path()))
                          .orElse(true))
          .map(gap -> "the newest records may be missing: " + gap.getValue().what())
          .distinct()
          .toList();
    } catch (StreamException e) {
      // A node that runs has replayed its journal.
      return e.code() == ErrorCode.DATA_DIRECTORY_IN_USE
          ? List.of()
          : List.of(
              "the newest records may be missing, since the write-ahead log cannot be replayed: "
                  + e.getMessage());
    }
  }
}
