package io.millrace.log.directory;

import io.millrace.log.AtomicFile;
import io.millrace.log.Disk;
import io.millrace.log.segment.LogSurvey;
import io.millrace.log.segment.SegmentCopy;
import io.millrace.log.segment.SegmentFiles;
import io.millrace.model.PartitionId;
import io.millrace.model.Removal;
import io.millrace.record.Erasure;
import io.millrace.record.ErasureFilter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The removal of erased records from a partition's entries in the {@link Trash}. All other records
 * stay there, so that an erasure does not make a deletion final.
 *
 * <p>Threading: one thread at a time for each partition; blocking.
 */
public final class TrashErasure {
  private final Disk disk;
  private final Trash trash;
  private final long decompressionBytes;

  public TrashErasure(DataDirectory directory, long decompressionBytes) {
    this.disk = directory.disk();
    this.trash = directory.trash();
    this.decompressionBytes = decompressionBytes;
  }

  /**
   * Durably removes the records of these erasures.
   *
   * @throws IOException also if an entry was evicted meanwhile; then it can be repeated
   */
  public void erase(PartitionId id, List<Erasure> erasures) throws IOException {
    for (TrashEntry entry : trash.settledEntries()) {
      if (entry.origin().id().equals(id)) {
        erase(entry, ErasureFilter.of(within(entry.origin().reason(), erasures)));
      }
    }
  }

  /** A truncated tail has offsets of its own, so a key's records may lie above the marker's. */
  private static List<Erasure> within(Removal reason, List<Erasure> erasures) {
    return reason instanceof Removal.Trim
        ? erasures
        : erasures.stream()
            .map(one -> new Erasure(Long.MAX_VALUE, one.key(), one.erasedOffset(), one.tag()))
            .toList();
  }

  private void erase(TrashEntry entry, ErasureFilter filter) throws IOException {
    NavigableSet<Long> bases = new TreeSet<>(LogSurvey.segmentSizes(disk, entry.path()).keySet());
    for (long base : bases) {
      Long next = bases.higher(base);
      SegmentCopy copy = new SegmentCopy(disk, entry.path(), base, filter, decompressionBytes);
      if (filter.nextCandidate(base) < (next == null ? Long.MAX_VALUE : next) && copy.differs()) {
        Path segment = SegmentFiles.log(entry.path(), base);
        Path beside = segment.resolveSibling(segment.getFileName() + AtomicFile.TEMPORARY_SUFFIX);
        try {
          trash.replaceSegment(entry.number(), base, beside, copy.writeTo(beside));
        } finally {
          disk.delete(beside);
        }
      }
    }
  }
}
