package io.millrace.model.system;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * The operating system's cache of files. Linux keeps the pages of a failed write-back there, and
 * marks them as clean. Reads then return bytes that the disk never got, and later fsyncs succeed
 * (Rebello et al., "Can Applications Recover from fsync Failures?", USENIX ATC 2020).
 *
 * <p>Threading: safe from any thread; blocks.
 */
public final class PageCache {
  private static final int PAGE_BYTES = 4096;

  private PageCache() {}

  /**
   * Writes a file's pages back and drops them, so that reads show what the disk has. It does
   * nothing on a system other than Linux. It ends this process's locks on the file.
   *
   * @return the error of a write-back that has failed, unless it is gone without a trace
   * @throws IOException if the file cannot be opened
   */
  public static Optional<IOException> drop(Path file) throws IOException {
    if (!"Linux".equals(System.getProperty("os.name"))
        || !file.getFileSystem().equals(FileSystems.getDefault())) {
      return Optional.empty();
    }
    Optional<IOException> failure = Optional.empty();
    try (FileChannel channel = FileChannel.open(file);
        NativeFile opened = new NativeFile(file)) {
      try {
        channel.force(false); // Dirty pages cannot be dropped.
      } catch (IOException e) {
        failure = Optional.of(e);
      }
      opened.dropPages();
      for (NativeFile.Extent extent : opened.delayedExtents()) {
        failure = zeroUnreadable(file, channel, extent).map(Optional::of).orElse(failure);
      }
    }
    return failure;
  }

  /**
   * On Linux 7.3, ext4 leaves a failed write-back as a range without blocks, whose reads fail until
   * it is written. After a reboot it would read as zeros. A page that has blocks is never changed.
   */
  private static Optional<IOException> zeroUnreadable(
      Path file, FileChannel channel, NativeFile.Extent extent) throws IOException {
    Optional<IOException> failure = Optional.empty();
    long end = Math.min(extent.endExclusive(), channel.size());
    for (long at = extent.position(); at < end; at += PAGE_BYTES) {
      try {
        channel.read(ByteBuffer.allocate(1), at);
      } catch (IOException e) {
        failure = Optional.of(e);
        try (FileChannel writable = FileChannel.open(file, StandardOpenOption.WRITE)) {
          writable.write(ByteBuffer.allocate((int) Math.min(PAGE_BYTES, end - at)), at);
        }
      }
    }
    return failure;
  }
}
