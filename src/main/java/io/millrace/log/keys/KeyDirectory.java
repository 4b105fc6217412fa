package io.millrace.log.keys;

import io.millrace.log.Disk;
import io.millrace.log.KeyIndexFolder;
import io.millrace.log.LogTask;
import io.millrace.log.PartitionLog;
import io.millrace.log.ReadOutcome;
import io.millrace.log.TransientDiskException;
import io.millrace.model.PartitionId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory of one partition's index. The log may have been truncated, compacted or replaced
 * since its files were written, even by a release that does not know them. So a file is used only
 * after it has been compared with the log.
 *
 * <p>Threading: {@link #comparison} on the log's owner thread; all else blocks.
 */
final class KeyDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(KeyDirectory.class);

  private final Disk disk;
  private final Path path;
  private final PartitionId id;

  KeyDirectory(KeyIndexFolder folder, PartitionId id) {
    this.disk = folder.disk();
    this.path = folder.directoryOf(id);
    this.id = id;
  }

  /** The files that have a valid footer, except those that are known to be corrupt. */
  List<KeyFile> list(Set<Path> corrupt) throws IOException {
    List<KeyFile> files = new ArrayList<>();
    for (String name : names()) {
      Path file = path.resolve(name);
      try {
        if (name.endsWith(".keys") && !corrupt.contains(file)) {
          files.add(KeyFile.read(disk, file, id));
        }
      } catch (TransientDiskException e) {
        throw e;
      } catch (IOException e) {
        LOG.warn("cannot read {}, building it again: cause={}", file, e.toString());
      }
    }
    return files;
  }

  private List<String> names() throws TransientDiskException {
    try {
      return disk.list(path);
    } catch (TransientDiskException e) {
      throw e;
    } catch (IOException e) {
      LOG.warn("cannot list {}, which can be deleted: cause={}", path, e.toString());
      return List.of();
    }
  }

  /**
   * The task that finds the files which cover the log from its start without a gap, the oldest
   * first. It has to be run. A batch that could not be read gets another try.
   */
  static LogTask<List<KeyFile>> comparison(List<KeyFile> files, PartitionLog log) {
    long startOffset = log.startOffset();
    long compactedEndOffset = log.compactedEndOffset();
    Map<KeyFile, ReadOutcome> witnesses = new LinkedHashMap<>();
    for (KeyFile file : files) {
      KeyCoverage coverage = file.coverage();
      if (coverage.endOffset() > startOffset
          && coverage.unreadEndOffset() <= startOffset
          && coverage.witness().isWithinEpochOf(log)) {
        witnesses.put(file, log.readForReplica(coverage.witness().endOffset() - 1, 1));
      }
    }
    return () -> {
      List<KeyFile> chain = chain(fitting(witnesses), startOffset);
      // Beyond their end, compaction may have removed the tombstone of a key that they have.
      boolean mayLackTombstones =
          chain.stream().allMatch(file -> file.coverage().endOffset() < compactedEndOffset);
      return mayLackTombstones ? List.of() : chain;
    };
  }

  /** Completes every read even after a failure, because that releases it. */
  private static List<KeyFile> fitting(Map<KeyFile, ReadOutcome> witnesses) throws IOException {
    List<KeyFile> fitting = new ArrayList<>();
    IOException failure = null;
    for (Map.Entry<KeyFile, ReadOutcome> read : witnesses.entrySet()) {
      try {
        if (read.getKey().coverage().witness().is(StoredBatches.load(read.getValue()).bytes())) {
          fitting.add(read.getKey());
        }
      } catch (IOException e) {
        failure = e;
      }
    }
    if (failure != null) {
      throw failure;
    }
    return fitting;
  }

  /** A crash can leave a merged file beside its sources; the merged one is preferred. */
  private static List<KeyFile> chain(List<KeyFile> files, long startOffset) {
    files.sort(
        Comparator.comparingLong(
                (KeyFile file) -> Math.max(startOffset, file.coverage().fromOffset()))
            .thenComparingLong(file -> -file.coverage().endOffset()));
    List<KeyFile> chain = new ArrayList<>();
    long endOffset = startOffset;
    for (KeyFile file : files) {
      if (Math.max(startOffset, file.coverage().fromOffset()) == endOffset) {
        chain.add(file);
        endOffset = file.coverage().endOffset();
      }
    }
    return chain;
  }

  void deleteAllBut(Set<Path> kept) throws IOException {
    List<Path> strays =
        disk.list(path).stream().map(path::resolve).filter(file -> !kept.contains(file)).toList();
    for (Path stray : strays) {
      disk.delete(stray);
    }
    if (!strays.isEmpty()) {
      // A file that did not fit the log might seem to, once its witness is compacted.
      disk.syncDirectory(path);
    }
  }
}
