package io.millrace.log.segment;

import io.millrace.log.AtomicFile;
import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.segment.BatchScanner.Step;
import io.millrace.record.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * A segment as compaction has left it. Compaction keeps a segment's name and offsets, so an older
 * copy shows only by having more records. Fewer are in order: a later compaction may have ended
 * before it saved its progress.
 *
 * @param records without markers
 */
public record CompactedSegment(long baseOffset, long nextOffset, int sizeBytes, long records) {
  /**
   * Finds the offsets of a log that have records again which compaction had removed. Blocking.
   *
   * @param trustsSizes whether to leave segments of the expected size unread
   */
  public static List<LogSurvey.Gap> findOlderCopies(Disk disk, Path directory, boolean trustsSizes)
      throws IOException {
    return findOlderCopies(disk, directory, PartitionFiles.list(disk, directory), trustsSizes);
  }

  static List<LogSurvey.Gap> findOlderCopies(
      Disk disk, Path directory, PartitionFiles files, boolean trustsSizes) throws IOException {
    if (!files.names().contains(CompactionCheckpoint.FILE_NAME)) {
      return new ArrayList<>();
    }
    NavigableSet<Long> logs = new TreeSet<>(files.logs());
    files.swapRanges().forEach(range -> logs.removeIf(base -> base >= range[0] && base < range[1]));
    List<LogSurvey.Gap> older = new ArrayList<>();
    for (CompactedSegment left : CompactionCheckpoint.read(disk, directory).segments()) {
      Path path = SegmentFiles.log(directory, left.baseOffset);
      if (!logs.contains(left.baseOffset)
          || (trustsSizes && AtomicFile.sizeBytes(disk, path) == left.sizeBytes)) {
        continue;
      }
      long found = left.countRecords(disk, directory, logs);
      if (found > left.records) {
        older.add(
            new LogSurvey.Gap(
                left.baseOffset,
                left.nextOffset,
                "%s is stale, and may contain deleted keys (%s records where compaction left %s)"
                    .formatted(path, found, left.records)));
      }
    }
    return older;
  }

  /** Counts across files, since the older copy of a merged segment is several. */
  private long countRecords(Disk disk, Path directory, Set<Long> logs) throws IOException {
    long found = 0;
    long base = baseOffset;
    while (base < nextOffset && logs.contains(base)) {
      try (DiskFile file = disk.open(SegmentFiles.log(directory, base), false)) {
        BatchScanner scanner = BatchScanner.checking(file, 0, file.size(), base);
        while (scanner.expectedOffset() < nextOffset && scanner.next() == Step.BATCH) {
          found += recordsIn(scanner.header(), 0);
        }
        base = scanner.expectedOffset() > base ? scanner.expectedOffset() : nextOffset;
      }
    }
    return found;
  }

  /** The number of records in a batch, without markers. */
  public static int recordsIn(ByteBuffer batch, int at) {
    return BatchHeader.isControl(batch, at) ? 0 : BatchHeader.recordCount(batch, at);
  }
}
