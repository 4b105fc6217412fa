package io.millrace.tier.directory;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.PrivateDirectory;
import io.millrace.tier.ExactInput;
import io.millrace.tier.MissingObjectException;
import io.millrace.tier.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * An object store whose objects are the files below a directory, which several nodes may share. A
 * put writes and syncs a file in {@code .unfinished}, gives it its name by a rename or, if the name
 * must be new, by a hard link, and syncs the directories above it.
 *
 * <p>{@code .unfinished} also shows that the store is there: the empty mount point of a file system
 * that has gone away is not taken for an empty store.
 */
public final class DirectoryStore implements ObjectStore {
  private static final String UNFINISHED = ".unfinished";
  private static final long UNFINISHED_KEPT_MS = TimeUnit.DAYS.toMillis(1);
  private static final Pattern SEGMENT = Pattern.compile("[\\w-][\\w.-]*");
  private static final int BUFFER_BYTES = 256 << 10;

  private final Disk disk;
  private final Path root;
  private final int pageSize;

  private interface Call<T> {
    T run() throws IOException;
  }

  private DirectoryStore(Disk disk, Path root, int pageSize) {
    this.disk = disk;
    this.root = root;
    this.pageSize = pageSize;
  }

  /**
   * Opens a directory, and creates it if its parent exists. Deletes what puts left a day ago.
   *
   * @param disk of the local file system
   * @param pageSize the most names of a {@link Page}
   */
  public static DirectoryStore open(Disk disk, Path directory, int pageSize, long nowMs)
      throws IOException {
    DirectoryStore store =
        new DirectoryStore(disk, directory.toAbsolutePath().normalize(), pageSize);
    try {
      store.prepare(nowMs);
    } catch (IOException e) {
      throw store.failure("use the store", e);
    }
    return store;
  }

  private void prepare(long nowMs) throws IOException {
    Path parent = Objects.requireNonNullElse(root.getParent(), root);
    if (!disk.exists(parent)) {
      throw new IOException("neither it nor its parent exists; create it or mount its disk");
    }
    Path unfinished = root.resolve(UNFINISHED);
    if (!disk.exists(unfinished)) {
      disk.createDirectories(unfinished);
      PrivateDirectory.closeToOthers(root);
      disk.syncDirectory(root);
      disk.syncDirectory(parent);
    }
    for (String name : disk.list(unfinished)) {
      // 0 if another node has just finished it, and then there is nothing to delete.
      if (nowMs - unfinished.resolve(name).toFile().lastModified() > UNFINISHED_KEPT_MS) {
        disk.delete(unfinished.resolve(name));
      }
    }
  }

  @Override
  public void put(String name, Content content) throws IOException {
    call("write " + name, () -> write(pathOf(name), content, true));
  }

  @Override
  public boolean putIfAbsent(String name, Content content) throws IOException {
    return call("write " + name, () -> write(pathOf(name), content, false));
  }

  private boolean write(Path target, Content content, boolean mayReplace) throws IOException {
    Path unfinished = root.resolve(UNFINISHED).resolve(UUID.randomUUID().toString());
    try {
      fill(unfinished, content);
      disk.createDirectories(parentOf(target));
      boolean isNamed = true;
      if (mayReplace) {
        disk.rename(unfinished, target);
      } else {
        isNamed = link(unfinished, target);
      }
      for (Path named = target; !named.equals(root); named = parentOf(named)) {
        disk.syncDirectory(parentOf(named));
      }
      return isNamed;
    } finally {
      disk.delete(unfinished);
    }
  }

  private void fill(Path path, Content content) throws IOException {
    byte[] buffer = new byte[(int) Math.min(BUFFER_BYTES, content.sizeBytes())];
    try (DiskFile file = disk.open(path, true);
        InputStream in = new ExactInput(content.open(), content.sizeBytes(), "its content")) {
      for (long at = 0; at < content.sizeBytes(); ) {
        int count = in.readNBytes(buffer, 0, buffer.length);
        file.write(ByteBuffer.wrap(buffer, 0, count), at);
        at += count;
      }
      file.sync();
    }
  }

  private static boolean link(Path existing, Path name) throws IOException {
    try {
      Files.createLink(name, existing);
      return true;
    } catch (FileAlreadyExistsException e) {
      return false;
    }
  }

  @Override
  public InputStream range(String name, long position, long length) throws IOException {
    return call("read " + name, () -> read(name, position, length));
  }

  @Override
  public InputStream get(String name) throws IOException {
    return range(name, 0, Long.MAX_VALUE);
  }

  private InputStream read(String name, long position, long length) throws IOException {
    FileChannel file;
    try {
      file = FileChannel.open(pathOf(name));
    } catch (NoSuchFileException e) {
      throw new MissingObjectException(name);
    }
    try {
      return new ExactInput(
          Channels.newInputStream(file.position(position)),
          Math.max(0, Math.min(length, file.size() - position)),
          "the file " + pathOf(name));
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  @Override
  public Page list(String prefix, String after) throws IOException {
    List<Entry> names = new ArrayList<>();
    call("list " + prefix + "*", () -> collect("", prefix, after, names));
    return new Page(
        List.copyOf(names.subList(0, Math.min(pageSize, names.size()))), names.size() > pageSize);
  }

  /** Adds the names below a folder in order; true once there is one more than a page. */
  private boolean collect(String folder, String prefix, String after, List<Entry> names)
      throws IOException {
    Set<String> entries = new TreeSet<>();
    for (String entry : disk.list(root.resolve(folder))) {
      String name = folder + entry;
      boolean mayMatch = name.startsWith(prefix) || prefix.startsWith(name + "/");
      // All names below a folder sort before this one, since '0' follows '/'.
      if (mayMatch && (name + "0").compareTo(after) > 0 && SEGMENT.matcher(entry).matches()) {
        entries.add(Files.isDirectory(root.resolve(name)) ? name + "/" : name);
      }
    }
    for (String name : entries) {
      if (name.endsWith("/")) {
        collect(name, prefix, after, names);
      } else if (name.startsWith(prefix) && name.compareTo(after) > 0) {
        entryOf(name).ifPresent(names::add);
      }
      if (names.size() > pageSize) {
        return true;
      }
    }
    return false;
  }

  /** Empty if the file was deleted since its folder was read. */
  private Optional<Entry> entryOf(String name) throws IOException {
    try {
      return Optional.of(new Entry(name, Files.size(root.resolve(name)), false));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  /** Not synced: an object that returns after a power loss is swept again. */
  @Override
  public void delete(List<String> names) throws IOException {
    for (String name : names) {
      call("delete " + name, () -> deleteWithFolder(pathOf(name)));
    }
  }

  private boolean deleteWithFolder(Path file) throws IOException {
    Files.deleteIfExists(file);
    Path folder = parentOf(file);
    try {
      // Folders at the top stay, since puts into them may be under way.
      return root.relativize(file).getNameCount() > 2 && Files.deleteIfExists(folder);
    } catch (DirectoryNotEmptyException e) {
      return false;
    }
  }

  private Path pathOf(String name) throws IOException {
    for (String segment : name.split("/", -1)) {
      if (!SEGMENT.matcher(segment).matches()) {
        throw new IOException("that is no name of an object");
      }
    }
    return root.resolve(name);
  }

  private static Path parentOf(Path path) {
    return Objects.requireNonNull(path.getParent());
  }

  private <T> T call(String action, Call<T> call) throws IOException {
    try {
      if (!disk.exists(root.resolve(UNFINISHED))) {
        throw new IOException(UNFINISHED + " has disappeared from it; is its disk mounted?");
      }
      return call.run();
    } catch (MissingObjectException e) {
      throw e;
    } catch (IOException e) {
      throw failure(action, e);
    }
  }

  /** The messages of these exceptions are only a path. */
  private IOException failure(String action, IOException cause) {
    String why = cause.getMessage();
    if (cause instanceof AccessDeniedException) {
      why = "no permission for " + why;
    } else if (cause instanceof NoSuchFileException) {
      why += " is missing";
    } else if (cause instanceof FileAlreadyExistsException
        || cause instanceof NotDirectoryException) {
      why += " is not a directory";
    }
    return new IOException("cannot %s in %s: %s".formatted(action, root, why), cause);
  }
}
