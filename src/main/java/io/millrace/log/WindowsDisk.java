package io.millrace.log;

import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A disk that keeps the promises of {@link Disk} on Windows.
 *
 * <ul>
 *   <li>Windows neither replaces an open file nor renames a directory that has one. So the files
 *       are closed for a rename and opened again, while their users wait.
 *   <li>Java reports success for the sync of a file that is open only for reading, which Windows
 *       has refused. So the file is opened for writing.
 *   <li>Java maps a file to send it, and a mapped file cannot be cut or deleted. So it is copied.
 *   <li>Another program's open file can be neither replaced nor deleted. A virus scanner soon
 *       closes it, so the call is repeated for a second.
 * </ul>
 *
 * <p>Assumes NTFS since Windows 10 1903, where a deleted file loses its name at once and stays
 * readable for those who have it open.
 *
 * <p>Threading: safe from any thread. Calls with a path are serialized, since even a listing holds
 * its directory open. The lock of a file is taken after that of the disk.
 */
final class WindowsDisk implements Disk {
  private static final Logger LOG = LoggerFactory.getLogger(WindowsDisk.class);
  private static final int TRANSFER_BYTES = 64 << 10;
  private static final int ATTEMPTS = 20;
  private static final int RETRY_MS = 50;

  /** The maker of hard links. */
  @FunctionalInterface
  interface Links {
    void create(Path link, Path existing) throws IOException;
  }

  private interface Change {
    void run() throws IOException;
  }

  private interface Use {
    long on(DiskFile file) throws IOException;
  }

  private final Disk disk;
  private final Links links;

  /** The open files that are not deleted, with their present paths. */
  private final Map<OpenFile, Path> paths = new HashMap<>();

  WindowsDisk(Disk disk, Links links) {
    this.disk = disk;
    this.links = links;
  }

  @Override
  public synchronized DiskFile open(Path file, boolean writable) throws IOException {
    OpenFile opened = new OpenFile(disk.open(file, writable), writable);
    paths.put(opened, absolute(file));
    return opened;
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    retrying(() -> renameOnce(from, to));
  }

  /** Runs a change under the disk's lock, which others may take between the attempts. */
  private synchronized void retrying(Change change) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        change.run();
        return;
      } catch (FileInUseException e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
      }
      try {
        wait(RETRY_MS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while another program had a file open");
      }
    }
  }

  /** The readers of a replaced file open it again by a second name, which is then deleted. */
  private void renameOnce(Path from, Path to) throws IOException {
    Path source = absolute(from);
    Path target = absolute(to);
    Path second =
        target.resolveSibling(target.getFileName() + ".replaced" + AtomicFile.TEMPORARY_SUFFIX);
    boolean isTargetOpen = paths.containsValue(target);
    if (isTargetOpen) {
      deleteOnce(second);
      links.create(second, target);
    }
    try {
      renameClosed(
          source,
          target,
          path -> path.equals(target) ? second : target.resolve(source.relativize(path)));
    } finally {
      if (isTargetOpen) {
        deleteSecondName(second);
      }
    }
  }

  /** A failure is not that of the rename, which must not be repeated once it has happened. */
  private void deleteSecondName(Path second) throws IOException {
    try {
      deleteOnce(second);
    } catch (FileInUseException e) {
      LOG.warn("cannot delete a temporary file: {}", e.getMessage());
    }
  }

  private void renameClosed(Path source, Path target, UnaryOperator<Path> afterwards)
      throws IOException {
    Map<OpenFile, Path> closed = new HashMap<>(paths);
    closed.values().removeIf(path -> !path.startsWith(source) && !path.equals(target));
    closed.keySet().forEach(file -> file.lock.writeLock().lock());
    try {
      for (OpenFile file : closed.keySet()) {
        file.handle.close();
      }
      disk.rename(source, target);
      closed.replaceAll((file, path) -> afterwards.apply(path));
      paths.putAll(closed);
    } finally {
      closed.forEach(OpenFile::resume);
    }
  }

  @Override
  public void delete(Path path) throws IOException {
    retrying(() -> deleteOnce(path));
  }

  private void deleteOnce(Path path) throws IOException {
    disk.delete(path);
    Path deleted = absolute(path);
    paths.values().removeIf(open -> open.startsWith(deleted));
  }

  @Override
  public synchronized List<String> list(Path directory) throws IOException {
    return disk.list(directory);
  }

  @Override
  public synchronized void createDirectories(Path directory) throws IOException {
    disk.createDirectories(directory);
  }

  @Override
  public synchronized void syncDirectory(Path directory) throws IOException {
    disk.syncDirectory(directory);
  }

  @Override
  public Optional<IOException> dropCache(Path file) throws IOException {
    return disk.dropCache(file);
  }

  @Override
  public synchronized boolean exists(Path path) throws IOException {
    return disk.exists(path);
  }

  @Override
  public synchronized long lastModifiedMs(Path file) throws IOException {
    return disk.lastModifiedMs(file);
  }

  @Override
  public synchronized void setLastModifiedMs(Path file, long timeMs) throws IOException {
    disk.setLastModifiedMs(file, timeMs);
  }

  @Override
  public synchronized boolean isLink(Path path) {
    return disk.isLink(path);
  }

  @Override
  public synchronized Space space(Path directory) {
    return disk.space(directory);
  }

  /** Null if the file is deleted. */
  private synchronized @Nullable DiskFile openForWriting(OpenFile file) throws IOException {
    Path path = paths.get(file);
    return path == null ? null : open(path, true);
  }

  private static Path absolute(Path path) {
    return path.toAbsolutePath().normalize();
  }

  /** A file whose handle is exchanged during a rename. */
  private final class OpenFile implements DiskFile {
    private final ReadWriteLock lock = new ReentrantReadWriteLock();
    private final boolean isWritable;
    private DiskFile handle;

    OpenFile(DiskFile handle, boolean isWritable) {
      this.handle = handle;
      this.isWritable = isWritable;
    }

    /** A failure is not that of the rename: the file stays closed, and its next use fails. */
    void resume(Path path) {
      try {
        handle = disk.open(path, isWritable);
      } catch (IOException e) {
        LOG.warn("cannot open {} again after a rename: {}", path, e.toString());
      } finally {
        lock.writeLock().unlock();
      }
    }

    private long use(Use use) throws IOException {
      lock.readLock().lock();
      try {
        return use.on(handle);
      } finally {
        lock.readLock().unlock();
      }
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      return (int) use(file -> file.read(target, position));
    }

    @Override
    public long size() throws IOException {
      return use(DiskFile::size);
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      lock.readLock().lock();
      try {
        handle.write(source, position);
      } finally {
        lock.readLock().unlock();
      }
    }

    @Override
    public void truncate(long sizeBytes) throws IOException {
      lock.readLock().lock();
      try {
        handle.truncate(sizeBytes);
      } finally {
        lock.readLock().unlock();
      }
    }

    @Override
    public void sync() throws IOException {
      if (!isWritable) {
        try (DiskFile writable = openForWriting(this)) {
          if (writable != null) {
            writable.sync();
          }
        }
        return;
      }
      lock.readLock().lock();
      try {
        handle.sync();
      } finally {
        lock.readLock().unlock();
      }
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target)
        throws IOException {
      ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(count, TRANSFER_BYTES));
      if (read(bytes, position) == 0 && count > 0) {
        // A sender takes 0 for a full socket, and would try without end.
        throw new EOFException("the file was truncated at or before byte " + position);
      }
      return target.write(bytes.flip());
    }

    @Override
    public void close() throws IOException {
      synchronized (WindowsDisk.this) {
        paths.remove(this);
        handle.close();
      }
    }
  }
}
