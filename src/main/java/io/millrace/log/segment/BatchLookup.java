package io.millrace.log.segment;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.segment.BatchScanner.Step;
import io.millrace.record.BatchIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** The search for one batch in the files of a log, which changes nothing. Blocking. */
public final class BatchLookup {
  private BatchLookup() {}

  /** The batch that has this offset; empty if there is none, or damage hides it. */
  public static Optional<BatchIdentity> find(Disk disk, Path directory, long offset)
      throws IOException {
    Segment segment =
        PartitionFiles.list(disk, directory).segments(disk, directory).stream()
            .filter(each -> each.baseOffset() <= offset)
            .reduce((earlier, later) -> later)
            .orElse(null);
    if (segment == null) {
      return Optional.empty();
    }
    BatchPosition beginning = new BatchPosition(segment.baseOffset(), 0);
    BatchPosition indexed = indexedBefore(segment, offset).orElse(beginning);
    try (DiskFile file = disk.open(segment.log().path(), false)) {
      Optional<BatchIdentity> found = scan(file, indexed, segment.sizeBytes(), offset);
      // An index is only a hint.
      return found.isPresent() || indexed.equals(beginning)
          ? found
          : scan(file, beginning, segment.sizeBytes(), offset);
    }
  }

  /** Whether two logs are known to have different records at this offset. */
  public static boolean differ(Disk disk, Path one, Path other, long offset) throws IOException {
    Optional<BatchIdentity> batch = find(disk, one, offset);
    return batch.isPresent()
        && find(disk, other, offset).filter(batch.get()::contradicts).isPresent();
  }

  /** Whether two logs both have an intact batch at this offset, and those do not differ. */
  public static boolean agree(Disk disk, Path one, Path other, long offset) throws IOException {
    Optional<BatchIdentity> batch = find(disk, one, offset);
    return batch.isPresent()
        && find(disk, other, offset).filter(found -> !batch.get().contradicts(found)).isPresent();
  }

  /** The index's last entry up to this offset, if it points into the segment. */
  static Optional<BatchPosition> indexedBefore(Segment segment, long offset) throws IOException {
    return segment
        .offsets()
        .floorOffset(offset)
        .filter(entry -> entry.position() > 0 && entry.position() < segment.sizeBytes());
  }

  private static Optional<BatchIdentity> scan(
      DiskFile file, BatchPosition from, int sizeBytes, long offset) throws IOException {
    BatchScanner headers =
        BatchScanner.headersOnly(file, from.position(), sizeBytes, from.offset());
    while (headers.next() == Step.BATCH) {
      BatchIdentity batch = BatchIdentity.of(headers.header(), 0);
      if (batch.nextOffset() > offset) {
        Step checked =
            BatchScanner.checking(
                    file, headers.position(), headers.endPosition(), batch.baseOffset())
                .next();
        return checked == Step.BATCH ? Optional.of(batch) : Optional.empty();
      }
    }
    return Optional.empty();
  }
}
