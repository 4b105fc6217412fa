package io.millrace.log.history;

import io.millrace.log.DiskFile;
import io.millrace.log.segment.SegmentSnapshot;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * One file of an index.
 *
 * @param version of the segment that it was compared with; null if it was not, or is remote
 * @param isRemote whether only the object store still has its records
 */
record IndexPart(
    Path path,
    Coverage coverage,
    int pages,
    SegmentSnapshot.@Nullable Version version,
    boolean isRemote) {
  long sizeBytes() {
    return (long) pages * TreeWriter.PAGE_BYTES + Coverage.FOOTER_BYTES;
  }

  TreeCursor cursor(DiskFile opened) {
    return new TreeCursor(opened, coverage, pages);
  }
}
