package io.millrace.log.segment;

import io.millrace.log.AtomicFile;
import io.millrace.log.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The segments behind a gap above the recovery point after a power loss. The log ends at the gap,
 * but they are kept: a file that was lost there looks like a write that never reached the disk.
 */
public final class TornSegments {
  private TornSegments() {}

  /** Moves them out of a closed log. An interrupted run can be repeated. Blocking. */
  public static void keep(Disk disk, Path directory, long gapOffset, CutRecords cut)
      throws IOException {
    List<Segment> behind =
        PartitionFiles.list(disk, directory).segments(disk, directory).stream()
            .filter(segment -> segment.baseOffset() > gapOffset && segment.sizeBytes() > 0)
            .toList();
    if (behind.isEmpty()) {
      return;
    }
    Path kept =
        cut.createDirectory(
            behind.get(0).baseOffset(),
            LogSurvey.of(disk, directory).endOffset(),
            behind.stream().mapToLong(Segment::sizeBytes).sum());
    for (Segment segment : behind) {
      AtomicFile.moveOrCopy(
          disk, segment.log().path(), SegmentFiles.log(kept, segment.baseOffset()));
      SegmentDeletion.delete(disk, directory, segment);
    }
  }
}
