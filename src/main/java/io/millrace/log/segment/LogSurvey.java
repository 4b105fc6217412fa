package io.millrace.log.segment;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.TransientDiskException;
import io.millrace.log.segment.BatchScanner.Step;
import io.millrace.record.BatchHeader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * The offsets that the files of a closed log cover, and the gaps among them. A survey changes
 * nothing. It reads only the last batch headers of each segment, so it finds segments that are
 * missing, cut or older, but not every flipped bit.
 *
 * @param firstOffset the base offset of the first segment; -1 if there is none
 * @param endOffset the offset after the last whole batch; -1 without a segment
 * @param lastEpoch the leader epoch of the last whole batch; -1 if there is none
 * @param gaps in the order of their offsets
 */
public record LogSurvey(long firstOffset, long endOffset, int lastEpoch, List<Gap> gaps) {
  /**
   * A range of offsets that the log had and no longer has.
   *
   * @param what the finding, with the names of the files
   */
  public record Gap(long fromOffset, long toOffsetExclusive, String what) {}

  /** Surveys a log of which no checkpoint is known. Blocking. */
  public static LogSurvey of(Disk disk, Path directory) throws IOException {
    return of(
        disk,
        directory,
        LastStop.PROCESS_DIED,
        OpenRequest.UNKNOWN_OFFSET,
        OpenRequest.UNKNOWN_OFFSET,
        false);
  }

  /**
   * Surveys a log against its checkpoint; the offsets are as in {@link OpenRequest}. Blocking.
   *
   * @param isStartExact whether no segment was deleted before its log start offset was checkpointed
   */
  public static LogSurvey of(
      Disk disk,
      Path directory,
      LastStop lastStop,
      long recoveryPoint,
      long logStartOffset,
      boolean isStartExact)
      throws IOException {
    return new Walk(disk, directory, lastStop, recoveryPoint, Math.max(0, logStartOffset))
        .run(isStartExact);
  }

  /** The sizes of the segments that are not empty, by their base offsets. Blocking. */
  public static Map<Long, Long> segmentSizes(Disk disk, Path directory) throws IOException {
    return PartitionFiles.list(disk, directory).segments(disk, directory).stream()
        .filter(segment -> segment.sizeBytes() > 0)
        .collect(Collectors.toMap(Segment::baseOffset, segment -> (long) segment.sizeBytes()));
  }

  /** The log's first offset as its leader epochs have it, if they can be read. Blocking. */
  public static OptionalLong firstInEpochs(Disk disk, Path directory)
      throws TransientDiskException {
    try {
      return StateFiles.epochs(disk, directory.resolve(StateFiles.EPOCHS)).stream()
          .mapToLong(StateFiles.EpochStart::startOffset)
          .findFirst();
    } catch (TransientDiskException e) {
      throw e;
    } catch (IOException e) {
      return OptionalLong.empty(); // Opening the log reports that, and rebuilds them.
    }
  }

  /** One pass over the segments, oldest first. */
  private static final class Walk {
    private final Disk disk;
    private final Path directory;
    private final LastStop lastStop;
    private final long recoveryPoint;
    private final long startOffset;
    private final List<Gap> gaps = new ArrayList<>();
    private long end = -1;
    private int lastEpoch = EpochTable.NO_EPOCH;
    private String cause = "";

    Walk(Disk disk, Path directory, LastStop lastStop, long recoveryPoint, long startOffset) {
      this.disk = disk;
      this.directory = directory;
      this.lastStop = lastStop;
      this.recoveryPoint = recoveryPoint;
      this.startOffset = startOffset;
    }

    LogSurvey run(boolean isStartExact) throws IOException {
      PartitionFiles files = PartitionFiles.list(disk, directory);
      List<Segment> segments = files.segments(disk, directory);
      long first = segments.isEmpty() ? -1 : segments.get(0).baseOffset();
      if (segments.isEmpty()) {
        cause =
            log(firstInEpochs(disk, directory).orElse(startOffset))
                + " is missing, like all segments";
      } else if (isStartExact && first > startOffset) {
        checkStart(first);
      }
      List<long[]> swaps = files.swapRanges();
      for (int i = 0; i < segments.size(); i++) {
        Segment segment = segments.get(i);
        if (isBeingReplaced(swaps, segment.baseOffset())) {
          end = -1;
        } else if (end < 0 || isJoined(segments.get(i - 1), segment)) {
          readEnd(segment);
        } else {
          break;
        }
      }
      addGap(end, Math.max(recoveryPoint, endBySnapshots(files)), cause);
      CompactedSegment.findOlderCopies(disk, directory, files, true).forEach(this::addOlderCopy);
      return new LogSurvey(first, end, lastEpoch, List.copyOf(gaps));
    }

    /** The epochs follow retention, so they excuse a checkpoint that is an older copy. */
    private void checkStart(long first) throws IOException {
      long former = firstInEpochs(disk, directory).orElse(startOffset);
      if (former < first) {
        addGap(startOffset, first, log(former) + " is missing, or the file checkpoints is stale");
      }
    }

    /** Whether an interrupted compaction has committed the replacement of this segment. */
    private static boolean isBeingReplaced(List<long[]> swaps, long base) {
      return swaps.stream().anyMatch(range -> base >= range[0] && base < range[1]);
    }

    /** Notes a gap before this segment; false if a power loss has torn the log there instead. */
    private boolean isJoined(Segment before, Segment next) throws IOException {
      long base = next.baseOffset();
      if (end > base) {
        checkEnd(before);
      }
      if (end != base && lastStop == LastStop.MACHINE_DIED && end >= recoveryPoint) {
        return false;
      }
      if (end > base) {
        addGap(base, end, log(base) + " overlaps " + before.log().path());
      } else {
        addGap(end, base, cause);
      }
      return true;
    }

    /** An older copy is lost as a whole, so it replaces the gaps within it. */
    private void addOlderCopy(Gap older) {
      gaps.removeIf(
          gap ->
              gap.fromOffset() >= older.fromOffset()
                  && gap.toOffsetExclusive() <= older.toOffsetExclusive());
      addGap(older.fromOffset(), older.toOffsetExclusive(), older.what());
      gaps.sort(Comparator.comparingLong(Gap::fromOffset));
    }

    private void addGap(long from, long to, String what) {
      long visibleFrom = Math.max(from, startOffset);
      if (visibleFrom < to) {
        gaps.add(new Gap(visibleFrom, to, what));
      }
    }

    /** Without a checkpoint, the newest producer snapshot tells how far the log had come. */
    private long endBySnapshots(PartitionFiles files) {
      return recoveryPoint == OpenRequest.UNKNOWN_OFFSET
              && lastStop != LastStop.MACHINE_DIED
              && !files.snapshots().isEmpty()
          ? files.snapshots().last()
          : -1;
    }

    private void readEnd(Segment segment) throws IOException {
      Path path = segment.log().path();
      BatchPosition beginning = new BatchPosition(segment.baseOffset(), 0);
      BatchPosition indexed = BatchLookup.indexedBefore(segment, Long.MAX_VALUE).orElse(beginning);
      try (DiskFile file = disk.open(path, false)) {
        String damage = readHeaders(file, indexed, segment.sizeBytes());
        if (!damage.isEmpty() && !indexed.equals(beginning)) {
          damage = readHeaders(file, beginning, segment.sizeBytes()); // An index is only a hint.
        }
        if (!damage.isEmpty()) {
          cause = path + " is corrupt (" + damage + ")";
        } else if (segment.sizeBytes() == 0) {
          cause = path + " is empty";
        } else {
          cause = log(end) + " is missing, or " + path + " is truncated or stale";
        }
      }
    }

    /** Reads the end again with CRCs, since a damaged header may claim too many offsets. */
    private void checkEnd(Segment segment) throws IOException {
      Path path = segment.log().path();
      try (DiskFile file = disk.open(path, false)) {
        String damage =
            readAll(BatchScanner.checking(file, 0, segment.sizeBytes(), segment.baseOffset()));
        cause = damage.isEmpty() ? cause : path + " is corrupt (" + damage + ")";
      }
    }

    /** Reads up to the end of the file; returns what is wrong, or an empty text. */
    private String readHeaders(DiskFile file, BatchPosition from, int size) throws IOException {
      return readAll(BatchScanner.headersOnly(file, from.position(), size, from.offset()));
    }

    private String readAll(BatchScanner scanner) throws IOException {
      while (scanner.next() == Step.BATCH) {
        lastEpoch = BatchHeader.leaderEpoch(scanner.header(), 0);
      }
      end = scanner.expectedOffset();
      return scanner.damage();
    }

    private Path log(long baseOffset) {
      return SegmentFiles.log(directory, baseOffset);
    }
  }
}
