package io.millrace.share;

import io.millrace.record.AbortedBatchFilter;
import io.millrace.record.BatchHeaderIterator;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A batch in a slice of the log, as a queue sees it.
 *
 * @param lastOffset inclusive
 * @param position in the slice
 * @param isHidden whether it is a marker, or of a transaction that was aborted and that the queue
 *     skips
 * @param records null unless it was parsed
 */
record Batch(
    long firstOffset,
    long lastOffset,
    int recordCount,
    int position,
    int sizeBytes,
    boolean isHidden,
    @Nullable List<ScannedRecord> records) {
  /** Whether compaction has removed some of its records. */
  boolean isSparse() {
    return recordCount <= lastOffset - firstOffset;
  }

  Batch with(List<ScannedRecord> parsed) {
    return new Batch(firstOffset, lastOffset, recordCount, position, sizeBytes, isHidden, parsed);
  }

  /** Its bytes. May block to read from disk. */
  ByteBuffer bytes(RecordSlice slice) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(sizeBytes);
    slice.readFully(bytes, position);
    return bytes.flip();
  }

  /**
   * The batches of a result, up to the one that has this offset, and within this size unless the
   * first is larger.
   */
  static List<Batch> of(ReadResult result, RecordSlice slice, long untilOffset, long maxBytes)
      throws IOException {
    List<Batch> batches = new ArrayList<>();
    AbortedBatchFilter filter = new AbortedBatchFilter(result.aborted());
    BatchHeaderIterator header = new BatchHeaderIterator(slice);
    long next = 0;
    while (next <= untilOffset
        && header.advance()
        && (batches.isEmpty() || header.position() + header.sizeBytes() <= maxBytes)) {
      next = header.nextOffset();
      boolean isAborted =
          filter.isAborted(header.producerId(), next, header.isTransactional(), header.isControl());
      batches.add(
          new Batch(
              next - header.offsetCount(),
              next - 1,
              header.recordCount(),
              header.position(),
              header.sizeBytes(),
              isAborted
                  || header.isControl()
                  || header.isErasureMarker()
                  || header.recordCount() == 0,
              null));
    }
    return batches;
  }

  /** The index of the first of these batches that ends at or after the offset. */
  static int indexOf(List<Batch> batches, long offset) {
    int low = 0;
    int high = batches.size() - 1;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (batches.get(middle).lastOffset < offset) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
