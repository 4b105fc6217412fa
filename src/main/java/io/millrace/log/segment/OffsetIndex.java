package io.millrace.log.segment;

import io.millrace.log.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The offset index {@code <base>.index}: the positions of some of a segment's batches, in Kafka's
 * layout. Each entry, big-endian:
 *
 * <pre>
 *  byte  size  field
 *     0     4  base offset of a batch, relative to the segment's
 *     4     4  its position in the .log file
 * </pre>
 *
 * <p>Both columns strictly increase. The segment's first batch has no entry. An entry is used only
 * if it matches the batch at its position.
 *
 * <p>Threading: as {@link IndexFile}.
 */
final class OffsetIndex {
  static final int ENTRY_BYTES = 8;

  private final IndexFile file;
  private final long baseOffset;

  OffsetIndex(Disk disk, Path path, long baseOffset) {
    this.file = new IndexFile(disk, path, ENTRY_BYTES);
    this.baseOffset = baseOffset;
  }

  IndexFile file() {
    return file;
  }

  void append(long offset, int position) throws IOException {
    file.append(offset - baseOffset, position);
  }

  /** The last entry whose offset is not above this one. */
  Optional<BatchPosition> floorOffset(long offset) throws IOException {
    try (IndexFile.Reader reader = file.read()) {
      int count = countUpTo(reader, 0, offset - baseOffset);
      return count == 0 ? Optional.empty() : Optional.of(entry(reader, count - 1));
    }
  }

  /** Removes the entries of batches that begin at or after this position. */
  void truncateToPosition(int position) throws IOException {
    if (position == 0) {
      file.truncateTo(0); // Drops all entries, which may be invalid.
      return;
    }
    file.writePending();
    int count;
    try (IndexFile.Reader reader = file.read()) {
      count = countUpTo(reader, Integer.BYTES, position - 1L);
    }
    file.truncateTo(count);
  }

  /** Whether the entries strictly increase and lie within the log file. */
  boolean isOrdered(int logSizeBytes) throws IOException {
    try (IndexFile.Reader reader = file.read()) {
      BatchPosition last = new BatchPosition(baseOffset, 0);
      for (int i = 0; i < reader.entries(); i++) {
        BatchPosition next = entry(reader, i);
        if (next.offset() <= last.offset()
            || next.position() <= last.position()
            || next.position() >= logSizeBytes) {
          return false;
        }
        last = next;
      }
      return true;
    }
  }

  private BatchPosition entry(IndexFile.Reader reader, int index) throws IOException {
    ByteBuffer page = reader.page(index);
    int at = reader.positionOf(index);
    return new BatchPosition(baseOffset + page.getInt(at), page.getInt(at + Integer.BYTES));
  }

  /** The number of entries with at most this value in a column. */
  private static int countUpTo(IndexFile.Reader reader, int column, long value) throws IOException {
    int low = 0;
    int high = reader.entries();
    while (low < high) {
      int middle = (low + high) >>> 1;
      ByteBuffer page = reader.page(middle);
      if (page.getInt(reader.positionOf(middle) + column) <= value) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
