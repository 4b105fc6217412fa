package io.millrace.metadata.file;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.system.PageCache;
import io.millrace.model.system.ResourceShortage;
import io.millrace.model.system.SpareSpace;
import io.millrace.model.system.Windows;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A {@link MetadataDirectory} on the local file system. */
public final class NioMetadataDirectory implements MetadataDirectory {
  private final Path directory;
  private final SpareSpace spare;

  private NioMetadataDirectory(Path directory, SpareSpace spare) {
    this.spare = spare;
    this.directory = directory;
  }

  /**
   * Opens a directory, creating it durably if it is missing. Only its owner may read it: the log
   * has the users' verifiers and the cluster's keys.
   */
  public static NioMetadataDirectory open(Path directory) throws IOException {
    return open(directory, SpareSpace.NONE);
  }

  /** Opens a directory whose writes take this space before they fail on a full disk. */
  public static NioMetadataDirectory open(Path directory, SpareSpace spare) throws IOException {
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(directory);
      Path parent = directory.toAbsolutePath().normalize().getParent();
      if (parent != null) {
        new NioMetadataDirectory(parent, spare).sync();
      }
    }
    PosixFileAttributeView permissions =
        Files.getFileAttributeView(directory, PosixFileAttributeView.class);
    if (permissions != null) {
      makePrivate(permissions);
    }
    return new NioMetadataDirectory(directory, spare);
  }

  /**
   * Only the owner may change permissions. A pod with a new user gets its volume through the group,
   * which is accepted if others are kept out.
   */
  private static void makePrivate(PosixFileAttributeView view) throws IOException {
    try {
      view.setPermissions(PosixFilePermissions.fromString("rwx------"));
    } catch (FileSystemException e) {
      if (!PosixFilePermissions.toString(view.readAttributes().permissions()).endsWith("rwx---")) {
        throw e;
      }
    }
  }

  /**
   * The error for a log whose files cannot be used.
   *
   * @param ifDamaged what to do if they are damaged
   */
  public static StreamException unusable(Path directory, IOException cause, String ifDamaged) {
    return new StreamException(
        ErrorCode.STORAGE_ERROR,
        "the metadata log in "
            + directory
            + " cannot be used: "
            + cause.getMessage()
            + (cause instanceof DamagedLogException
                ? "; it was not changed" + ifDamaged
                : "; check the disk and the permissions of the directory"),
        cause);
  }

  @Override
  public List<String> names() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> String.valueOf(file.getFileName())).toList();
    } catch (IOException e) {
      throw explained(e);
    }
  }

  @Override
  public byte[] read(String name) throws IOException {
    return Files.readAllBytes(directory.resolve(name));
  }

  /** A write-back can fail only for a frame that was never acknowledged, which is then torn. */
  @Override
  public void dropCache(String name) throws IOException {
    PageCache.drop(directory.resolve(name));
  }

  @Override
  public AppendFile append(String name) throws IOException {
    try {
      Path file = directory.resolve(name);
      write(
          () -> FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE).close(),
          () -> 0);
      return new NioAppendFile(FileChannel.open(file, StandardOpenOption.WRITE));
    } catch (IOException e) {
      throw explained(e);
    }
  }

  private void write(SpareSpace.Write write, LongSupplier missingBytes) throws IOException {
    Predicate<IOException> isFull =
        e -> ResourceShortage.isFull(e, directory, missingBytes.getAsLong());
    try {
      write.run();
    } catch (IOException e) {
      if (!isFull.test(e)) {
        throw e;
      }
      spare.retry(write, isFull);
    }
  }

  /** Converts temporary failures to {@link DiskFullException}. */
  private IOException explained(IOException e) {
    return ResourceShortage.behind(e, directory)
        .<IOException>map(
            scarcity ->
                switch (scarcity) {
                  case SPACE -> full(e);
                  case OPEN_FILES ->
                      new DiskFullException("too many open files; raise ulimit -n", e);
                })
        .orElseGet(() -> temporaryIfInUse(e));
  }

  private IOException temporaryIfInUse(IOException e) {
    return Windows.isInUse(e, directory)
        ? new DiskFullException(
            "a file is read-only, or open in another program: " + e.getMessage(), e)
        : e;
  }

  private static DiskFullException full(IOException e) {
    return new DiskFullException("disk is full", e);
  }

  @Override
  public void rename(String from, String to) throws IOException {
    try {
      write(
          () ->
              Files.move(
                  directory.resolve(from),
                  directory.resolve(to),
                  StandardCopyOption.ATOMIC_MOVE,
                  StandardCopyOption.REPLACE_EXISTING),
          () -> 0);
    } catch (IOException e) {
      throw temporaryIfInUse(e);
    }
  }

  @Override
  public void renameAndSync(String from, String to) throws IOException {
    try (FileChannel itself = open()) {
      rename(from, to);
      sync(itself);
    }
  }

  @Override
  public void delete(String name) throws IOException {
    Files.deleteIfExists(directory.resolve(name));
  }

  @Override
  public boolean tryDelete(String name) throws IOException {
    try {
      delete(name);
      return true;
    } catch (IOException e) {
      if (!Windows.isInUse(e, directory)) {
        throw e;
      }
      return false;
    }
  }

  @Override
  public void sync() throws IOException {
    try (FileChannel itself = open()) {
      sync(itself);
    }
  }

  /** Null on Windows, where Java cannot open a directory. */
  private @Nullable FileChannel open() throws IOException {
    if (Windows.governs(directory)) {
      return null;
    }
    try {
      return FileChannel.open(directory, StandardOpenOption.READ);
    } catch (IOException e) {
      throw explained(e);
    }
  }

  private static void sync(@Nullable FileChannel directory) throws IOException {
    if (directory != null) {
      directory.force(true);
    }
  }

  @Override
  public String toString() {
    return directory.toString();
  }

  private final class NioAppendFile implements AppendFile {
    private final FileChannel channel;

    NioAppendFile(FileChannel channel) throws IOException {
      this.channel = channel;
      channel.position(channel.size());
    }

    @Override
    public void append(ByteBuffer bytes) throws IOException {
      try {
        while (bytes.hasRemaining()) {
          write(() -> channel.write(bytes), bytes::remaining);
        }
      } catch (IOException e) {
        throw ResourceShortage.isFull(e, directory, bytes.remaining()) ? full(e) : e;
      }
    }

    @Override
    public void truncate(long sizeBytes) throws IOException {
      channel.truncate(sizeBytes);
      channel.position(sizeBytes);
    }

    @Override
    public void sync() throws IOException {
      channel.force(false);
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
