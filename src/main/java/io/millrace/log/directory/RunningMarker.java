package io.millrace.log.directory;

import io.millrace.log.AtomicFile;
import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.DiskFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@code running} marker file: it exists while a process may have unsynced writes, and holds
 * the boot id of the machine, or {@value #UNKNOWN_BOOT}, which never counts as the same boot. An
 * empty line follows, which says that the process checkpoints a log start offset before it deletes
 * segments. Releases that do not do so ignore that line, and write none.
 */
final class RunningMarker {
  static final String FILE = "running";
  private static final Logger LOGGER = LoggerFactory.getLogger(RunningMarker.class);
  private static final String UNKNOWN_BOOT = "unknown";
  private static final int MAX_BYTES = 1024;

  private RunningMarker() {}

  /** How the process that left the marker stopped; empty if there is no marker. */
  static Optional<PreviousStop> read(Disk disk, Path directory, Optional<String> bootId)
      throws IOException {
    Path file = directory.resolve(FILE);
    if (!disk.exists(file)) {
      return Optional.empty();
    }
    String found =
        new String(AtomicFile.read(disk, file, MAX_BYTES), StandardCharsets.UTF_8).trim();
    boolean sameBoot = bootId.isPresent() && bootId.get().equals(found);
    return Optional.of(sameBoot ? PreviousStop.PROCESS_KILLED : PreviousStop.MACHINE_LOST);
  }

  /**
   * Whether the marker is a boot id without the empty line. Whatever else a power loss has left
   * counts as this release's: a false alarm is better than a missed loss.
   */
  static boolean isOfEarlierRelease(Disk disk, Path directory) throws IOException {
    byte[] bytes = AtomicFile.read(disk, directory.resolve(FILE), MAX_BYTES);
    return new String(bytes, StandardCharsets.UTF_8).matches("[\\w-]+\n");
  }

  /**
   * Only the file name has to be durable: the content can only be lost if the machine stopped, and
   * any other content than the present boot id means just that.
   */
  static void write(Disk disk, Path directory, Optional<String> bootId) throws IOException {
    String text = bootId.orElse(UNKNOWN_BOOT) + "\n\n";
    try (DiskFile file = disk.open(directory.resolve(FILE), true)) {
      file.truncate(0);
      try {
        file.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), 0);
      } catch (DiskFullException e) {
        LOGGER.warn("the disk is full: a crash of this process will count as a power loss");
      }
    }
    disk.syncDirectory(directory);
  }

  /**
   * Removes the boot id from the marker, if there is one. That needs no block, and no fsync: a
   * reboot says the same.
   */
  static void empty(Disk disk, Path directory) throws IOException {
    if (disk.exists(directory.resolve(FILE))) {
      try (DiskFile file = disk.open(directory.resolve(FILE), true)) {
        file.truncate(0);
      }
    }
  }

  /** Removes the marker durably, so that a clean stop stays one after a power loss. */
  static void remove(Disk disk, Path directory) throws IOException {
    disk.delete(directory.resolve(FILE));
    disk.syncDirectory(directory);
  }
}
