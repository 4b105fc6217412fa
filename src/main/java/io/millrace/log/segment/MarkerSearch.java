package io.millrace.log.segment;

import io.millrace.log.DiskFile;
import io.millrace.log.segment.BatchScanner.Step;
import io.millrace.record.BatchHeader;
import io.millrace.record.Erasure;
import io.millrace.record.ErasureMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A search of a log's batch headers for erasure markers. It skips the rest of a corrupt segment,
 * whose repair appends those batches again.
 *
 * <p>Threading: one thread; blocking.
 */
final class MarkerSearch {
  private final List<Erasure> found = new ArrayList<>();
  private long roomBytes;
  private long endOffset;
  private long searchedBytes;

  private MarkerSearch(long fromOffset, long roomBytes) {
    this.endOffset = fromOffset;
    this.roomBytes = roomBytes;
  }

  /** Searches from an offset to the end of the segments, or until the markers fill this memory. */
  static MarkerSearch run(List<SegmentView> segments, long fromOffset, long roomBytes)
      throws IOException {
    MarkerSearch search = new MarkerSearch(fromOffset, roomBytes);
    for (SegmentView segment : segments) {
      if (search.roomBytes > 0 && segment.nextOffset() > search.endOffset) {
        DiskFile file = segment.log().acquire();
        try {
          search.search(segment, file);
        } finally {
          segment.log().release();
        }
      }
    }
    return search;
  }

  private void search(SegmentView segment, DiskFile file) throws IOException {
    BatchPosition first = new BatchPosition(segment.baseOffset(), 0);
    BatchPosition start =
        endOffset <= first.offset()
            ? first
            : BatchFinder.find(segment, file, endOffset).place().orElse(first);
    BatchScanner scanner =
        BatchScanner.headersOnly(file, start.position(), segment.sizeBytes(), start.offset());
    while (roomBytes > 0 && scanner.next() == Step.BATCH) {
      if (scanner.expectedOffset() > endOffset && ErasureMarker.isAt(scanner.header(), 0)) {
        ByteBuffer batch = ByteBuffer.allocate(scanner.sizeBytes());
        file.read(batch, scanner.position());
        Erasure erasure =
            BatchHeader.crcMatches(batch.flip(), 0) ? ErasureMarker.read(batch, 0) : null;
        if (erasure != null) {
          found.add(erasure);
          roomBytes -= ErasureState.sizeOf(erasure);
        }
      }
      searchedBytes += scanner.sizeBytes();
    }
    endOffset = roomBytes > 0 ? segment.nextOffset() : scanner.expectedOffset();
  }

  List<Erasure> found() {
    return found;
  }

  /** The offset below which it has found all markers. */
  long endOffset() {
    return endOffset;
  }

  long searchedBytes() {
    return searchedBytes;
  }
}
