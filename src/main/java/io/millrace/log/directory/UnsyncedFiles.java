package io.millrace.log.directory;

import io.millrace.log.AtomicFile;
import io.millrace.log.Disk;
import io.millrace.log.TransientDiskException;
import io.millrace.log.journal.ParallelSyncs;
import io.millrace.log.segment.SegmentFiles;
import io.millrace.model.PartitionId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files that a crashed process may have left with unsynced bytes. Recovery trusts no byte that
 * it has seen only in the page cache, so they are {@link Disk#dropCache dropped} from it first. The
 * write-ahead log and the metadata log do that for their own files. A file that is replaced as a
 * whole gets its name only after its fsync, so only that name may be unsynced.
 *
 * <p>Threading: stateless; blocks.
 */
final class UnsyncedFiles {
  private static final Logger LOG = LoggerFactory.getLogger(UnsyncedFiles.class);

  private UnsyncedFiles() {}

  /**
   * Drops the data directory's own files that are changed in place. A temporary file is among them,
   * since its next fsync would report the old error.
   */
  static void dropOwn(Disk disk, Path directory) throws IOException {
    Set<String> inPlace = Set.of(DirectoryIdentity.FILE, NodeManifest.FILE, ReserveFile.NAME);
    for (String name : disk.list(directory)) {
      if (inPlace.contains(name) || name.endsWith(AtomicFile.TEMPORARY_SUFFIX)) {
        disk.dropCache(directory.resolve(name));
      }
    }
  }

  /** Drops each log's segments and indexes from its recovery point on, and returns those files. */
  static Set<Path> dropLogEnds(
      Disk disk, Map<PartitionId, Path> folders, Checkpoints checkpoints, ParallelSyncs syncs)
      throws IOException {
    Set<Path> dropped = ConcurrentHashMap.newKeySet();
    Map<Map.Entry<PartitionId, Path>, IOException> failures =
        syncs.run(
            folders.entrySet(),
            log -> {
              Path folder = log.getValue();
              long point =
                  checkpoints.of(log.getKey()).map(PartitionCheckpoint::recoveryPoint).orElse(0L);
              for (String name : SegmentFiles.growingFrom(disk.list(folder), point)) {
                disk.dropCache(folder.resolve(name));
                dropped.add(folder.resolve(name));
              }
            });
    for (IOException failure : failures.values()) {
      if (failure instanceof TransientDiskException) {
        throw failure;
      }
      // Its log cannot be opened either, which must not stop the others.
      LOG.warn("cannot open a file of a partition: {}", failure.toString());
    }
    return dropped;
  }
}
