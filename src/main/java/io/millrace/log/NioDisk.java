package io.millrace.log;

import io.millrace.model.system.PageCache;
import io.millrace.model.system.Windows;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Disk} on the local file system. A directory is synced through a read channel on it,
 * which Linux and macOS allow. On Windows, the durability of names is left to the file system.
 *
 * <p>Threading: safe from any thread. Interrupting a thread inside a call closes the file for all
 * users (a rule of java.nio), so the pools that use this class never interrupt running tasks.
 */
public final class NioDisk implements Disk {
  private static final Set<StandardOpenOption> READING = Set.of(StandardOpenOption.READ);
  private static final Set<StandardOpenOption> WRITING =
      Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE);

  /** The disk for changing files below this path; all their users must share it. */
  public static Disk at(Path path) {
    return Windows.governs(path) ? new WindowsDisk(new NioDisk(), NioDisk::link) : new NioDisk();
  }

  private static void link(Path link, Path existing) throws IOException {
    named(link, () -> Files.createLink(link, existing));
  }

  /** A call that opens a file or changes a name. */
  @FunctionalInterface
  private interface Call<T> {
    T run() throws IOException;
  }

  private static <T> T named(Path path, Call<T> call) throws IOException {
    try {
      return call.run();
    } catch (FileSystemException e) {
      throw DiskFailure.named(e, path);
    }
  }

  @Override
  public DiskFile open(Path file, boolean writable) throws IOException {
    return new NioDiskFile(
        file, named(file, () -> FileChannel.open(file, writable ? WRITING : READING)));
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    try {
      return named(directory, () -> namesIn(directory));
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (java.io.UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private static List<String> namesIn(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.map(entry -> entry.getFileName().toString()).toList();
    }
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    named(directory, () -> Files.createDirectories(directory));
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    named(to, () -> Files.move(from, to, StandardCopyOption.ATOMIC_MOVE));
  }

  @Override
  public void delete(Path path) throws IOException {
    if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      named(path, () -> Files.walkFileTree(path, new DeletingVisitor()));
    } else if (Windows.governs(path)) {
      named(path, () -> Files.deleteIfExists(path));
    } else {
      Files.deleteIfExists(path);
    }
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    if (Windows.governs(directory)) {
      return;
    }
    // Opening the directory may be retried, syncing it may not.
    try (FileChannel channel = named(directory, () -> FileChannel.open(directory, READING))) {
      channel.force(true);
    }
  }

  @Override
  public Optional<IOException> dropCache(Path file) throws IOException {
    return named(file, () -> PageCache.drop(file));
  }

  @Override
  public boolean exists(Path path) throws IOException {
    try {
      Files.readAttributes(path, BasicFileAttributes.class);
      return true;
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  @Override
  public long lastModifiedMs(Path file) throws IOException {
    return Files.getLastModifiedTime(file).toMillis();
  }

  @Override
  public void setLastModifiedMs(Path file, long timeMs) throws IOException {
    Files.setLastModifiedTime(file, FileTime.fromMillis(timeMs));
  }

  @Override
  public boolean isLink(Path path) {
    return Files.isSymbolicLink(path);
  }

  @Override
  public Space space(Path directory) {
    File volume = directory.toFile(); // Unlike a FileStore, it needs no table of mounts.
    long total = volume.getTotalSpace();
    long usable = volume.getUsableSpace();
    return total == 0 ? Space.UNKNOWN : new Space(total - volume.getFreeSpace() + usable, usable);
  }

  /** Deletes a directory tree; files that disappear in the meantime are ignored. */
  private static final class DeletingVisitor extends SimpleFileVisitor<Path> {
    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
      Files.deleteIfExists(file);
      return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
      if (failure instanceof NoSuchFileException) {
        return FileVisitResult.CONTINUE;
      }
      throw failure;
    }

    @Override
    public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException failure)
        throws IOException {
      if (failure != null) {
        throw failure;
      }
      Files.deleteIfExists(directory);
      return FileVisitResult.CONTINUE;
    }
  }
}
