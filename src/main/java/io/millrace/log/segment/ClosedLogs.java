package io.millrace.log.segment;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.segment.BatchScanner.Step;
import io.millrace.record.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;

/** The scans of a closed log's batches, which change nothing. Blocking. */
public final class ClosedLogs {
  private ClosedLogs() {}

  /**
   * Checks that the recovery from a power loss truncates at most an incomplete last batch. Any
   * other bad batch above the recovery point may have been synced, and corrupted afterwards.
   */
  public static boolean isIntactFrom(Disk disk, Path directory, long recoveryPoint)
      throws IOException {
    List<Segment> segments = PartitionFiles.list(disk, directory).segments(disk, directory);
    Path epochFile = directory.resolve(StateFiles.EPOCHS);
    EpochCheck epochs =
        new EpochCheck(disk.exists(epochFile) ? StateFiles.epochs(disk, epochFile) : List.of());
    for (int i = 0; i < segments.size(); i++) {
      long nextBase = i + 1 < segments.size() ? segments.get(i + 1).baseOffset() : Long.MAX_VALUE;
      if (nextBase <= recoveryPoint) {
        continue;
      }
      Segment segment = segments.get(i);
      BatchPosition beginning = new BatchPosition(segment.baseOffset(), 0);
      BatchPosition indexed = BatchLookup.indexedBefore(segment, recoveryPoint).orElse(beginning);
      int size = segment.sizeBytes();
      try (DiskFile file = disk.open(segment.log().path(), false)) {
        // An index is only a hint.
        BatchPosition from =
            BatchScanner.checking(file, indexed.position(), size, indexed.offset()).next()
                    == Step.BATCH
                ? indexed
                : beginning;
        BatchScanner scanner = BatchScanner.checking(file, from.position(), size, from.offset());
        while (scanner.next() == Step.BATCH) {
          if (!epochs.accepts(scanner.header())) {
            return false;
          }
        }
        BatchPosition end = new BatchPosition(scanner.expectedOffset(), (int) scanner.position());
        boolean isWhole = end.position() == size;
        if (!isWhole || end.offset() != nextBase) {
          return nextBase == Long.MAX_VALUE
              && (isWhole
                  || (scanner.isIncomplete() && !DamageSearch.hasBatchAfter(file, end, size)));
        }
      }
    }
    return true;
  }

  /** The check of consecutive batches' leader epochs, which their CRC does not cover. */
  private static final class EpochCheck {
    private final ArrayDeque<StateFiles.EpochStart> ahead;
    private int current;

    EpochCheck(List<StateFiles.EpochStart> stored) {
      this.ahead = new ArrayDeque<>(stored);
    }

    boolean accepts(ByteBuffer header) {
      while (!ahead.isEmpty()
          && ahead.element().startOffset() <= BatchHeader.baseOffset(header, 0)) {
        current = ahead.remove().leaderEpoch();
      }
      int before = current;
      current = BatchHeader.leaderEpoch(header, 0);
      return current == before || (current > before && ahead.isEmpty());
    }
  }

  /**
   * The newest timestamp in a segment. The file's time stands in for those that are unknown.
   *
   * @param countsAppend whether the file's time counts in any case, if it is later
   */
  public static long newestTimestampMs(
      Disk disk, Path directory, long baseOffset, boolean countsAppend) throws IOException {
    Path path = SegmentFiles.log(directory, baseOffset);
    try (DiskFile file = disk.open(path, false)) {
      BatchScanner scanner = BatchScanner.headersOnly(file, 0, file.size(), baseOffset);
      long newestMs = Segment.NO_TIMESTAMP;
      while (scanner.next() == Step.BATCH) {
        newestMs = Math.max(newestMs, BatchHeader.maxTimestampMs(scanner.header(), 0));
      }
      return countsAppend || newestMs == Segment.NO_TIMESTAMP || !scanner.damage().isEmpty()
          ? Math.max(newestMs, disk.lastModifiedMs(path))
          : newestMs;
    }
  }
}
