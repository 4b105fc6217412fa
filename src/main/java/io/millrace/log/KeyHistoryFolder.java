package io.millrace.log;

import io.millrace.model.PartitionId;
import io.millrace.model.system.SpareSpace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The folder of a node's key history indexes, with a directory for each partition. A write that
 * finds the disk full deletes all of it.
 *
 * <p>Threading: any thread; blocking, except for the accessors.
 */
public final class KeyHistoryFolder implements SpareSpace {
  public static final String NAME = "key-history";

  private static final Logger LOG = LoggerFactory.getLogger(KeyHistoryFolder.class);
  private static final long AMPLE_FREE_BYTES = 1L << 30;

  private final Disk disk;
  private final Path dataDirectory;
  private final Path path;
  private final List<PartitionId> foundAtStart = new ArrayList<>();
  private final AtomicInteger releases = new AtomicInteger();

  /**
   * @param disk one that frees no space for its writes
   * @param ids parses the name of a directory
   */
  public KeyHistoryFolder(
      Disk disk, Path dataDirectory, Function<String, Optional<PartitionId>> ids) {
    this.disk = disk;
    this.dataDirectory = dataDirectory;
    this.path = dataDirectory.resolve(NAME);
    try {
      disk.list(path).forEach(name -> ids.apply(name).ifPresent(foundAtStart::add));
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

  /** The partitions for which an earlier process has left files. */
  public List<PartitionId> foundAtStart() {
    return List.copyOf(foundAtStart);
  }

  /** The number of times that the folder has given up its space. */
  public int releases() {
    return releases.get();
  }

  /** Whether indexes may grow: a twentieth of the disk is free, or 1 GiB. */
  public boolean hasRoom() {
    Disk.Space space = disk.space(dataDirectory);
    return space.usableBytes() >= Math.min(AMPLE_FREE_BYTES, space.totalBytes() / 20);
  }

  public void delete(PartitionId id) throws IOException {
    disk.delete(directoryOf(id));
  }

  @Override
  public synchronized boolean release() {
    try {
      if (!disk.exists(path)) {
        return false;
      }
      LOG.warn("the disk is full: deleting the key history indexes, so reads by key will scan");
      releases.incrementAndGet();
      disk.delete(path);
      return true;
    } catch (IOException e) {
      LOG.warn("cannot delete {}: cause={}", path, e.toString());
      return false;
    }
  }
}
