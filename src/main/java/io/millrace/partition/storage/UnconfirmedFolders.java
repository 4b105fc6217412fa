package io.millrace.partition.storage;

import io.millrace.log.Disk;
import io.millrace.log.LogTask;
import io.millrace.log.directory.DataDirectory;
import io.millrace.log.directory.KeptDirectories;
import io.millrace.log.directory.KeptDirectories.Kept;
import io.millrace.log.segment.ClosedLogs;
import io.millrace.log.segment.LogSurvey;
import io.millrace.model.PartitionId;
import io.millrace.partition.RetainedRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The expiry of unconfirmed records in {@code stray/}. Once the topic's retention would have
 * deleted them from the log, it no longer matters whether they were acknowledged. The leader's log
 * start alone is no proof: it may have deleted other records at those offsets.
 *
 * <p>Threading: safe from any thread, with one task at a time for each partition.
 */
final class UnconfirmedFolders {
  /**
   * The part of a folder that was read so far.
   *
   * @param unread the base offsets of the segments that {@code newestMs} leaves out, newest first
   */
  private record Survey(long endOffset, long newestMs, List<Long> unread) {}

  private final Disk disk;
  private final KeptDirectories kept;
  private final Disposal disposal;
  private final Map<Kept, Survey> surveys = new ConcurrentHashMap<>();

  UnconfirmedFolders(DataDirectory directory, Disposal disposal) {
    this.disk = directory.disk();
    this.kept = directory.kept();
    this.disposal = disposal;
  }

  /** The next task, which reads the batch headers of at most one segment. Does not block. */
  Optional<LogTask<?>> next(PartitionId id, RetainedRange retained) {
    for (Kept folder : kept.knownUnconfirmed(id)) {
      Survey known = surveys.get(folder);
      if (known == null
          || known.endOffset() <= retained.fromOffset()
          || known.newestMs() < retained.fromTimeMs()) {
        return Optional.of(
            () -> {
              step(folder, retained);
              return id;
            });
      }
    }
    return Optional.empty();
  }

  /** Called when a folder has left {@code stray/}, so that its name may be used again. */
  void forget(Kept folder) {
    surveys.remove(folder);
  }

  private void step(Kept folder, RetainedRange retained) throws IOException {
    Path path = folder.path().orElse(null);
    Survey known = surveys.get(folder);
    if (path == null || !disk.exists(path)) {
      // An operator has deleted or renamed it.
      surveys.put(folder, new Survey(Long.MAX_VALUE, Long.MAX_VALUE, List.of()));
    } else if (known == null) {
      List<Long> segments =
          LogSurvey.segmentSizes(disk, path).keySet().stream()
              .sorted(Comparator.reverseOrder())
              .toList();
      long end =
          segments.isEmpty()
              ? 0
              : Math.max(segments.get(0) + 1, LogSurvey.of(disk, path).endOffset());
      surveys.put(folder, new Survey(end, Long.MIN_VALUE, segments));
    } else if (known.endOffset() <= retained.fromOffset() || known.unread().isEmpty()) {
      disposal.removeUnconfirmed(folder);
    } else {
      List<Long> unread = known.unread();
      long newestMs =
          Math.max(
              known.newestMs(),
              ClosedLogs.newestTimestampMs(disk, path, unread.get(0), retained.agesFromAppend()));
      surveys.put(
          folder, new Survey(known.endOffset(), newestMs, unread.subList(1, unread.size())));
    }
  }
}
