package io.millrace.model.system;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.Optional;

/**
 * A temporary shortage of a resource, disk space or file descriptors, that made a file operation
 * fail. Such an operation is worth retrying; all other failures are permanent.
 *
 * <p>The JDK reports an errno only as the system's message, which may be translated. If the message
 * is not recognised, the free space or a test open decides.
 */
public enum ResourceShortage {
  /** No space is left, or a quota is reached. */
  SPACE,

  /** The process, or the machine, has as many files open as it may. */
  OPEN_FILES;

  /** The space that the smallest write needs on a file system that is nearly full: one block. */
  private static final int BLOCK_BYTES = 4096;

  /** A file that needs nothing but a free descriptor to open. */
  private static final Path NULL_DEVICE = Path.of("/dev/null");

  /** The shortage that made opening or renaming a file fail; empty if the failure is permanent. */
  public static Optional<ResourceShortage> behind(IOException failure, Path path) {
    if (saysFull(failure)) {
      return Optional.of(SPACE);
    } else if (text(failure).contains("too many open files")) {
      return Optional.of(OPEN_FILES);
    } else if (failure.getClass() != FileSystemException.class) {
      // A subclass stands for another cause, such as a missing file or denied access.
      return Optional.empty();
    } else if (!canOpenAnything()) {
      return Optional.of(OPEN_FILES);
    }
    return hasSpace(path, BLOCK_BYTES) ? Optional.empty() : Optional.of(SPACE);
  }

  /** Whether a write failed because the disk is full; {@code missingBytes} were left to write. */
  public static boolean isFull(IOException failure, Path file, long missingBytes) {
    return saysFull(failure) || !hasSpace(file, Math.max(missingBytes, BLOCK_BYTES));
  }

  private static boolean saysFull(IOException failure) {
    String text = text(failure);
    return text.contains("no space left")
        || text.contains("not enough space")
        || text.contains("quota exceeded");
  }

  private static String text(IOException failure) {
    return String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT);
  }

  private static boolean canOpenAnything() {
    if (!Files.exists(NULL_DEVICE)) {
      return true; // The system has no null device.
    }
    try {
      FileChannel.open(NULL_DEVICE, StandardOpenOption.READ).close();
      return true;
    } catch (IOException none) {
      return false;
    }
  }

  private static boolean hasSpace(Path path, long bytes) {
    Path there = path.toAbsolutePath();
    while (there != null && !Files.exists(there)) {
      there = there.getParent();
    }
    try {
      return there == null || Files.getFileStore(there).getUsableSpace() >= bytes;
    } catch (IOException unknown) {
      return true;
    }
  }
}
