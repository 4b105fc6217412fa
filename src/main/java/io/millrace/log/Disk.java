package io.millrace.log;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The file system as the log uses it. The interface is small enough for tests to simulate a disk,
 * which loses or reorders whatever was not fsynced and may stop at any call.
 *
 * <p>Assumes: a rename within one directory is atomic; a created, renamed or deleted name survives
 * a power loss only once its directory was synced; file bytes only once the file was. Every call
 * may throw; after a failed sync the state of all bytes since the previous sync is unknown, so it
 * is never retried. A call throws a {@link TransientDiskException} if there is no space or the
 * limit of open files is reached; only such a call may be retried.
 *
 * <p>Threading: safe from any thread; one file is written by one thread at a time.
 */
public interface Disk {
  /**
   * Opens a file for reading and, if {@code writable}, for writing, creating it if it is missing.
   */
  DiskFile open(Path file, boolean writable) throws IOException;

  /** The names in a directory, in no particular order; empty if the directory is missing. */
  List<String> list(Path directory) throws IOException;

  void createDirectories(Path directory) throws IOException;

  /** Atomically renames a file or directory, replacing an existing file. */
  void rename(Path from, Path to) throws IOException;

  /** Deletes a file, or a directory with its content; does nothing if it is missing. */
  void delete(Path path) throws IOException;

  /** Makes the file names in this directory durable. */
  void syncDirectory(Path directory) throws IOException;

  /**
   * Drops the bytes of a file that a failed write-back has left only in the page cache, so that
   * reads show what the disk has. Later writes can then be synced. It promises no durability.
   *
   * @return the error of a write-back that it has found to have failed
   */
  Optional<IOException> dropCache(Path file) throws IOException;

  boolean exists(Path path) throws IOException;

  /** When a file was last written to, ms since 1970. */
  long lastModifiedMs(Path file) throws IOException;

  /** Sets {@link #lastModifiedMs} of a closed file; a crash may undo that. */
  void setLastModifiedMs(Path file, long timeMs) throws IOException;

  /** Whether this is a symbolic link. */
  default boolean isLink(Path path) {
    return false;
  }

  /** The space of the volume that has this directory; a quota may allow less. */
  default Space space(Path directory) {
    return Space.UNKNOWN;
  }

  /** The size of a volume and its free space, both without what is reserved for others. */
  record Space(long totalBytes, long usableBytes) {
    public static final Space UNKNOWN = new Space(Long.MAX_VALUE, Long.MAX_VALUE);
  }
}
