package io.millrace.partition.storage;

import io.millrace.log.Disk;
import io.millrace.log.directory.KeptDirectories.Kept;
import io.millrace.log.directory.PartitionCheckpoint;
import io.millrace.log.segment.BatchLookup;
import io.millrace.log.segment.LogSurvey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A folder in {@code repair/}, with the offsets that its files cover. Blocking. */
record FormerCopy(Kept kept, LogSurvey survey) {
  private static final LogSurvey NO_FILES = new LogSurvey(-1, -1, -1, List.of());

  static FormerCopy of(Disk disk, Kept kept) throws IOException {
    Path path = kept.path().orElse(null);
    return new FormerCopy(
        kept, path != null && disk.exists(path) ? LogSurvey.of(disk, path) : NO_FILES);
  }

  /**
   * Whether the log that took this one's place has all its records that are still needed.
   *
   * @param later a log without lost files, which therefore begins after a committed deletion
   * @param mayBeForgotten whether that deletion may have been of other records at these offsets
   */
  boolean isReplacedBy(Disk disk, FormerCopy later, boolean mayBeForgotten) throws IOException {
    return (!mayBeForgotten && endOffset() <= later.survey.firstOffset())
        || endsWithin(disk, later);
  }

  /** Whether another copy reaches from this one's start to its last batch. */
  boolean isWithin(Disk disk, FormerCopy other) throws IOException {
    return other.survey.firstOffset() <= survey.firstOffset() && endsWithin(disk, other);
  }

  /** The end of the records, also of those that damage hides. */
  private long endOffset() {
    long synced = kept.checkpoint().map(PartitionCheckpoint::recoveryPoint).orElse(-1L);
    return survey.firstOffset() < 0 ? -1 : Math.max(survey.endOffset(), synced);
  }

  private boolean endsWithin(Disk disk, FormerCopy other) throws IOException {
    return survey.lastEpoch() >= 0
        && other.survey.gaps().isEmpty()
        && other.survey.endOffset() >= endOffset()
        && BatchLookup.agree(
            disk, kept.path().orElseThrow(), other.kept.path().orElseThrow(), endOffset() - 1);
  }
}
