package io.millrace.log.directory;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The local machine: Linux's boot id, and an advisory file lock of the operating system. The lock
 * file contains the process id of its owner, for operators.
 */
public final class LocalMachine implements HostMachine {
  public static final String LOCK_FILE = ".lock";
  private static final Path LINUX_BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

  /** The lock lies behind the process id, because Windows lets nobody else read locked bytes. */
  private static final int OWNER_BYTES = 20;

  private final Path bootIdFile;

  public LocalMachine() {
    this(LINUX_BOOT_ID);
  }

  LocalMachine(Path bootIdFile) {
    this.bootIdFile = bootIdFile;
  }

  @Override
  public Optional<String> bootId() {
    try {
      String id = Files.readString(bootIdFile).trim();
      return id.isEmpty() ? Optional.empty() : Optional.of(id);
    } catch (IOException notLinux) {
      return Optional.empty();
    }
  }

  @Override
  public Closeable lock(Path directory) throws IOException {
    FileChannel channel =
        FileChannel.open(
            directory.resolve(LOCK_FILE),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.CREATE);
    try {
      if (tryLock(channel) == null) {
        throw inUse(directory, channel);
      }
      channel.truncate(0);
      byte[] owner = Long.toString(ProcessHandle.current().pid()).getBytes(StandardCharsets.UTF_8);
      channel.write(ByteBuffer.wrap(owner), 0);
      return channel;
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock(OWNER_BYTES, 1, false);
    } catch (OverlappingFileLockException heldByThisProcess) {
      return null;
    }
  }

  private static StreamException inUse(Path directory, FileChannel channel) throws IOException {
    ByteBuffer owner = ByteBuffer.allocate(OWNER_BYTES);
    channel.read(owner, 0);
    String pid = new String(owner.array(), 0, owner.position(), StandardCharsets.UTF_8).trim();
    return new StreamException(
        ErrorCode.DATA_DIRECTORY_IN_USE,
        String.format(
            "data directory %s is in use by another process%s; stop that process, or configure"
                + " another data.dir",
            directory, pid.isEmpty() ? "" : " (pid " + pid + ")"));
  }
}
