package io.millrace.partition.storage;

import io.millrace.log.Disk;
import io.millrace.log.directory.KeptDirectories.Kept;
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
   * Whether another copy has all these records that the partition still needs. A newer copy begins
   * where the leader's log did.
   *
   * @param mayBeForgotten whether the leader may have deleted other records at the same offsets
   */
  boolean isRedundant(Disk disk, List<FormerCopy> all, boolean mayBeForgotten) throws IOException {
    for (FormerCopy other : all) {
      boolean isNewer = other.kept.number() > kept.number();
      boolean isDeleted =
          isNewer && !mayBeForgotten && survey.endOffset() <= other.survey.firstOffset();
      boolean hasStart = isNewer || other.survey.firstOffset() <= survey.firstOffset();
      if (isDeleted || (!other.equals(this) && hasStart && endsWithin(disk, other))) {
        return true;
      }
    }
    return false;
  }

  private boolean endsWithin(Disk disk, FormerCopy other) throws IOException {
    long last = survey.endOffset() - 1;
    return survey.lastEpoch() >= 0
        && other.survey.gaps().isEmpty()
        && other.survey.firstOffset() <= last
        && other.survey.endOffset() > last
        && !BatchLookup.differ(
            disk, kept.path().orElseThrow(), other.kept.path().orElseThrow(), last);
  }
}
