package io.millrace.log;

import io.millrace.model.system.Windows;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A disk that refuses what Java cannot do on NTFS. It throws errors, because storage code takes
 * some exceptions for a reason to go another way. An open file can be renamed and deleted, since
 * Java opens it with FILE_SHARE_DELETE.
 */
final class WindowsRules implements Disk {
  private final Disk disk;
  private final Map<DiskFile, Path> open = new IdentityHashMap<>();

  WindowsRules(Disk disk) {
    this.disk = disk;
  }

  private static void refuseIf(boolean isRefused, String what, Path path) {
    if (isRefused) {
      throw new AssertionError("Windows does not " + what + ": " + path);
    }
  }

  private static Path named(Path path) {
    String name = path.getFileName().toString();
    refuseIf(
        Windows.isDeviceName(name) || name.matches(".*[<>:\"|?*\\\\].*|.*[. ]"),
        "allow the name",
        path);
    return path;
  }

  @Override
  public synchronized DiskFile open(Path file, boolean writable) throws IOException {
    DiskFile opened = disk.open(named(file), writable);
    open.put(opened, file);
    return new RuledFile(this, opened, file, writable);
  }

  @Override
  public synchronized void rename(Path from, Path to) throws IOException {
    refuseIf(open.containsValue(to), "replace an open file", to);
    refuseIf(isDirectory(to), "replace a directory", to);
    for (Path file : open.values()) {
      refuseIf(file.getParent().startsWith(from), "rename the directory of an open file", file);
    }
    disk.rename(from, named(to));
    open.replaceAll((file, path) -> path.equals(from) ? to : path);
  }

  private boolean isDirectory(Path path) throws IOException {
    try {
      return !disk.list(path).isEmpty() || disk.exists(path);
    } catch (NotDirectoryException e) {
      return false;
    }
  }

  @Override
  public synchronized void delete(Path path) throws IOException {
    disk.delete(path);
    open.values().removeIf(file -> file.startsWith(path));
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    return disk.list(directory);
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    disk.createDirectories(named(directory));
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    disk.syncDirectory(directory);
  }

  @Override
  public Optional<IOException> dropCache(Path file) throws IOException {
    return disk.dropCache(file);
  }

  @Override
  public boolean exists(Path path) throws IOException {
    return disk.exists(path);
  }

  @Override
  public long lastModifiedMs(Path file) throws IOException {
    return disk.lastModifiedMs(file);
  }

  @Override
  public void setLastModifiedMs(Path file, long timeMs) throws IOException {
    disk.setLastModifiedMs(file, timeMs);
  }

  @Override
  public boolean isLink(Path path) {
    return disk.isLink(path);
  }

  @Override
  public Space space(Path directory) {
    return disk.space(directory);
  }

  private synchronized void close(DiskFile file) throws IOException {
    open.remove(file);
    file.close();
  }

  private record RuledFile(WindowsRules rules, DiskFile file, Path path, boolean isWritable)
      implements DiskFile {
    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      return file.read(target, position);
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      file.write(source, position);
    }

    @Override
    public long size() throws IOException {
      return file.size();
    }

    @Override
    public void truncate(long sizeBytes) throws IOException {
      file.truncate(sizeBytes);
    }

    @Override
    public void sync() throws IOException {
      refuseIf(!isWritable, "sync a file that is open only for reading", path);
      file.sync();
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target) {
      throw new AssertionError("Windows does not send a file without mapping it: " + path);
    }

    @Override
    public void close() throws IOException {
      rules.close(file);
    }
  }
}
