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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The local machine: Linux's boot id, and an advisory file lock of the operating system. The lock
 * file contains the process id of its owner, for operators.
 */
public final class LocalMachine implements HostMachine {
  public static final String LOCK_FILE = ".lock";
  private static final Logger LOG = LoggerFactory.getLogger(LocalMachine.class);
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
    Path file = directory.resolve(LOCK_FILE);
    if (Files.isReadable(file) && !Files.isWritable(file)) {
      // Another user can still learn that the node runs.
      try (FileChannel readable = FileChannel.open(file)) {
        if (tryLock(readable, true) == null) {
          throw inUse(directory, readable);
        }
      }
    }
    FileChannel channel =
        FileChannel.open(
            file, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE);
    try {
      if (tryLock(channel, false) == null) {
        throw inUse(directory, channel);
      }
      channel.truncate(0);
      byte[] owner = Long.toString(ProcessHandle.current().pid()).getBytes(StandardCharsets.UTF_8);
      try {
        channel.write(ByteBuffer.wrap(owner), 0);
      } catch (IOException e) {
        // The lock holds without it, and a start must succeed on a full disk.
        LOG.warn("cannot write the process id to {}: {}", LOCK_FILE, e.getMessage());
      }
      return channel;
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  private static @Nullable FileLock tryLock(FileChannel channel, boolean shared)
      throws IOException {
    try {
      return channel.tryLock(OWNER_BYTES, 1, shared);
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
