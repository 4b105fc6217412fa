package io.millrace.metadata.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The file system as the metadata log uses it: one flat directory. The interface is small enough
 * for a test to simulate a disk that loses whatever was not synced.
 *
 * <p>Assumes: a rename is atomic; a created, renamed or deleted name survives a power loss only
 * once the directory was synced, bytes only once their file was. Every call may throw; after a
 * failed sync the state of all bytes since the previous sync is unknown.
 *
 * <p>Threading: one thread at a time.
 */
public interface MetadataDirectory {
  /**
   * The file names in the directory, in no particular order.
   *
   * @throws DiskFullException if no file can be opened at the moment
   */
  List<String> names() throws IOException;

  /** All bytes of a file. */
  byte[] read(String name) throws IOException;

  /**
   * Drops the bytes of a file that a failed write-back has left only in the page cache, so that
   * reads show what the disk has. It promises no durability.
   */
  void dropCache(String name) throws IOException;

  /** The bytes of a log file that an earlier process wrote, and on which this one may build. */
  default byte[] readFromDisk(String name) throws IOException {
    dropCache(name);
    return read(name);
  }

  /**
   * Opens a file to append to, creating it if it is missing.
   *
   * @throws DiskFullException if there is no space, or no file can be opened at the moment
   */
  AppendFile append(String name) throws IOException;

  /** Renames a file, replacing an existing one. */
  void rename(String from, String to) throws IOException;

  /**
   * Renames a file like {@link #rename}, and makes the names durable.
   *
   * @throws DiskFullException if no file can be opened at the moment; then no name has changed
   */
  void renameAndSync(String from, String to) throws IOException;

  void delete(String name) throws IOException;

  /** Deletes a file that does no harm if it stays; false if another program has it open. */
  default boolean tryDelete(String name) throws IOException {
    delete(name);
    return true;
  }

  /** Makes all file names durable. */
  void sync() throws IOException;

  /** A file that grows at its end. */
  interface AppendFile extends Closeable {
    /**
     * Writes all that remains at the end of the file. If it throws, any part may have been written.
     *
     * @throws DiskFullException if there is no space
     */
    void append(ByteBuffer bytes) throws IOException;

    /** Cuts the file to this size; what is appended follows there. */
    void truncate(long sizeBytes) throws IOException;

    /** Makes the bytes durable. */
    void sync() throws IOException;
  }

  /**
   * Thrown when the file system has no space left, or the process has reached its limit of open
   * files. Both are temporary, and no data is lost.
   */
  final class DiskFullException extends IOException {
    private static final long serialVersionUID = 1L;

    public DiskFullException(String message, Throwable cause) {
      super(message, cause);
    }
  }
}
