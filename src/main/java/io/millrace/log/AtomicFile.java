package io.millrace.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Atomic reads and replacements of small files. A replacement is atomic and durable: the new
 * content goes to {@code <name>.tmp}, which is fsynced and renamed, then the directory is synced.
 * After a power loss the file has the old content or the new one, and the {@code .tmp} file may
 * remain.
 *
 * <p>Threading: stateless; two threads must not replace the same file at once.
 */
public final class AtomicFile {
  /** The suffix of the new file before it is renamed. */
  public static final String TEMPORARY_SUFFIX = ".tmp";

  private static final int COPY_STEP_BYTES = 1 << 20;

  private AtomicFile() {}

  /**
   * All bytes of a file.
   *
   * @throws java.nio.file.NoSuchFileException if it is missing
   * @throws IOException if it is larger than {@code maxBytes}
   */
  public static byte[] read(Disk disk, Path path, int maxBytes) throws IOException {
    try (DiskFile file = disk.open(path, false)) {
      long size = file.size();
      if (size > maxBytes) {
        throw new IOException(
            "%s has %s bytes, expected at most %s; the file is corrupt"
                .formatted(path, size, maxBytes));
      }
      ByteBuffer bytes = ByteBuffer.allocate((int) size);
      int count = file.read(bytes, 0);
      if (count != size) {
        throw new IOException(path + " ended after " + count + " of " + size + " bytes");
      }
      return bytes.array();
    }
  }

  /** The size of a file. */
  public static long sizeBytes(Disk disk, Path path) throws IOException {
    try (DiskFile file = disk.open(path, false)) {
      return file.size();
    }
  }

  /** Replaces or creates a file; when it returns, the new bytes survive a power loss. */
  public static void replace(Disk disk, Path path, byte[] bytes) throws IOException {
    replace(disk, path, file -> file.write(ByteBuffer.wrap(bytes), 0));
  }

  /** Replaces or creates a file with a range of bytes of another, or of itself. */
  public static void copy(Disk disk, Path source, long from, long toExclusive, Path path)
      throws IOException {
    ByteBuffer step = ByteBuffer.allocate((int) Math.min(COPY_STEP_BYTES, toExclusive - from));
    try (DiskFile input = disk.open(source, false)) {
      replace(
          disk,
          path,
          file -> {
            for (long at = from; at < toExclusive; at += step.limit()) {
              step.clear().limit((int) Math.min(step.capacity(), toExclusive - at));
              if (input.read(step, at) != step.limit()) {
                throw new IOException(source + " ends before byte " + toExclusive);
              }
              file.write(step.flip(), at - from);
            }
          });
    }
  }

  private interface Content {
    void writeTo(DiskFile file) throws IOException;
  }

  private static void replace(Disk disk, Path path, Content content) throws IOException {
    Path temporary = path.resolveSibling(path.getFileName() + TEMPORARY_SUFFIX);
    try (DiskFile file = disk.open(temporary, true)) {
      file.truncate(0);
      content.writeTo(file);
      file.sync();
    }
    move(disk, temporary, path);
  }

  /** Creates a directory durably, in one that exists. */
  public static void createDirectory(Disk disk, Path directory) throws IOException {
    disk.createDirectories(directory);
    disk.syncDirectory(parentOf(directory));
  }

  /** Renames a file or a directory durably, within one file system. */
  public static void move(Disk disk, Path from, Path to) throws IOException {
    disk.rename(from, to);
    for (Path parent : Stream.of(to, from).map(AtomicFile::parentOf).distinct().toList()) {
      disk.syncDirectory(parent);
    }
  }

  /** Moves a file durably, also to another file system. */
  public static void moveOrCopy(Disk disk, Path from, Path to) throws IOException {
    try {
      move(disk, from, to);
    } catch (AtomicMoveNotSupportedException e) {
      copy(disk, from, 0, sizeBytes(disk, from), to);
      disk.delete(from);
    }
  }

  private static Path parentOf(Path path) {
    Path parent = path.getParent();
    if (parent == null) {
      throw new IllegalArgumentException("path has no parent directory: " + path);
    }
    return parent;
  }
}
