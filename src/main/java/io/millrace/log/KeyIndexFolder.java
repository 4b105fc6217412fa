package io.millrace.log;

import io.millrace.model.PartitionId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The folder of a node's key indexes, with a directory for each partition that has files. Lookups
 * need them, so a full disk does not delete them.
 *
 * <p>Threading: any thread. Its tasks must run in the order in which they were created.
 */
public final class KeyIndexFolder {
  public static final String NAME = "key-index";

  private static final Logger LOG = LoggerFactory.getLogger(KeyIndexFolder.class);

  private final Disk disk;
  private final Path dataDirectory;
  private final Path path;
  private final Set<PartitionId> used = ConcurrentHashMap.newKeySet();

  /**
   * Lists the folder; blocks.
   *
   * @param disk one that frees no space for its writes
   * @param ids parses the name of a directory
   */
  public KeyIndexFolder(
      Disk disk, Path dataDirectory, Function<String, Optional<PartitionId>> ids) {
    this.disk = disk;
    this.dataDirectory = dataDirectory;
    this.path = dataDirectory.resolve(NAME);
    try {
      disk.list(path).forEach(name -> ids.apply(name).ifPresent(used::add));
    } catch (IOException e) {
      LOG.warn("cannot list {}, which can be deleted: cause={}", path, e.toString());
    }
  }

  public Disk disk() {
    return disk;
  }

  public Path directoryOf(PartitionId id) {
    return path.resolve(id.toString());
  }

  /** The partitions that may have files. */
  public List<PartitionId> used() {
    return List.copyOf(used);
  }

  public boolean isUsedBy(PartitionId id) {
    return used.contains(id);
  }

  /** The task that durably creates a partition's directory, unless it exists. */
  public LogTask<Path> creation(PartitionId id) {
    used.add(id);
    Path directory = directoryOf(id);
    return () -> {
      if (!disk.exists(directory)) {
        disk.createDirectories(directory);
        disk.syncDirectory(path);
        disk.syncDirectory(dataDirectory);
      }
      return directory;
    };
  }

  /** The task that deletes a partition's files. */
  public LogTask<Path> deletion(PartitionId id) {
    used.remove(id);
    Path directory = directoryOf(id);
    return () -> {
      disk.delete(directory);
      return directory;
    };
  }

  /**
   * Durably deletes the files of a closed index, whose log is about to get other records; blocks.
   */
  public void discard(PartitionId id) throws IOException {
    if (disk.exists(directoryOf(id))) {
      disk.delete(directoryOf(id));
      disk.syncDirectory(path);
    }
  }

  /** The free space of the disk; blocks. */
  public long usableBytes() {
    return disk.space(dataDirectory).usableBytes();
  }
}
