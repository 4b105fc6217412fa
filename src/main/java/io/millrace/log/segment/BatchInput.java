package io.millrace.log.segment;

import io.millrace.log.DiskFile;
import io.millrace.record.AbortedBatchFilter;
import io.millrace.record.BatchHeader;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A reader of the batches of a closed segment, one after the other, in steps of about 1 MiB; each
 * batch is in memory as a whole. Every batch is verified as by {@link BatchScanner}: contiguous
 * offset, known leader epoch, and CRC.
 *
 * <p>Threading: one thread at a time; blocking. Close it, since it keeps the segment's file open.
 */
public final class BatchInput implements Closeable {
  private static final int STEP_BYTES = 1 << 20;
  private static final int STEP_OFFSETS = 1 << 16;

  private final SegmentView view;
  private final DiskFile file;
  private ByteBuffer window;
  private long windowStart;
  private long position;
  private int sizeBytes;
  private long expectedOffset;
  private AbortedBatchFilter filter = new AbortedBatchFilter(List.of());
  private long filteredTo;
  private boolean isAborted;
  private boolean closed;

  BatchInput(SegmentView view) throws IOException {
    this.view = view;
    this.expectedOffset = view.baseOffset();
    this.window = ByteBuffer.allocate(Math.max(1, Math.min(STEP_BYTES, view.sizeBytes())));
    this.window.limit(0);
    this.file = view.log().acquire();
  }

  /** Thrown when a segment is damaged. */
  public static final class DamageException extends IOException {
    private static final long serialVersionUID = 1L;

    private final long baseOffset;

    DamageException(long baseOffset, String message) {
      super(message);
      this.baseOffset = baseOffset;
    }

    /** The base offset of the segment. */
    long baseOffset() {
      return baseOffset;
    }
  }

  /**
   * Moves to the next batch.
   *
   * @return false at the segment's end
   * @throws DamageException if the next batch is damaged or incomplete
   */
  public boolean next() throws IOException {
    position += sizeBytes;
    sizeBytes = 0;
    if (position >= view.sizeBytes()) {
      if (expectedOffset != view.nextOffset()) {
        throw damaged(
            "the segment ends here, but the next one begins at offset " + view.nextOffset());
      }
      return false;
    }
    if (view.sizeBytes() - position < BatchHeader.SIZE_BYTES) {
      throw damaged("only " + (view.sizeBytes() - position) + " bytes of a batch header are left");
    }
    fill(BatchHeader.SIZE_BYTES);
    int size = checkedSize();
    fill(size);
    if (!BatchHeader.crcMatches(window, at())) {
      throw damaged("CRC-32C mismatch");
    }
    sizeBytes = size;
    if (expectedOffset >= filteredTo) {
      filteredTo = expectedOffset + STEP_OFFSETS;
      filter = new AbortedBatchFilter(view.aborted().in(expectedOffset, filteredTo));
    }
    expectedOffset = BatchHeader.nextOffset(window, at());
    isAborted =
        filter.isAborted(
            BatchHeader.producerId(window, at()),
            expectedOffset,
            BatchHeader.isTransactional(window, at()),
            BatchHeader.isControl(window, at()));
    return true;
  }

  private int checkedSize() throws DamageException {
    int at = at();
    int size = BatchHeader.sizeBytes(window, at);
    long base = BatchHeader.baseOffset(window, at);
    int epoch = BatchHeader.leaderEpoch(window, at);
    if (BatchHeader.magic(window, at) != BatchHeader.MAGIC
        || size < BatchHeader.SIZE_BYTES
        || size > view.sizeBytes() - position) {
      throw damaged("invalid magic or size " + size);
    }
    if (base != expectedOffset || BatchHeader.lastOffsetDelta(window, at) < 0) {
      throw damaged("unexpected base offset " + base);
    }
    if (epoch != view.epochs().at(base)) {
      throw damaged(view.epochs().mismatch(epoch, base));
    }
    return size;
  }

  private DamageException damaged(String what) {
    return new DamageException(
        view.baseOffset(),
        "%s is corrupt: batch at position %s, offset %s: %s"
            .formatted(view.log().path().getFileName(), position, expectedOffset, what));
  }

  /** Fills the window with {@code count} bytes from the position on. */
  private void fill(int count) throws IOException {
    if (position >= windowStart && position + count <= windowStart + window.limit()) {
      return;
    }
    if (count > window.capacity()) {
      window = ByteBuffer.allocate(count);
    }
    window.clear().limit((int) Math.min(window.capacity(), view.sizeBytes() - position));
    int read = file.read(window, position);
    window.flip();
    windowStart = position;
    if (read < count) {
      throw damaged("the file ends after " + (position + read) + " bytes");
    }
  }

  /**
   * The buffer with the batch, which begins at {@link #at()}; valid until the next call of {@link
   * #next()}.
   */
  public ByteBuffer buffer() {
    return window;
  }

  public int at() {
    return (int) (position - windowStart);
  }

  public int sizeBytes() {
    return sizeBytes;
  }

  /**
   * Whether the batch belongs to an aborted transaction, or is the marker of one that the aborted
   * index still has.
   */
  public boolean isAborted() {
    return isAborted;
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      view.log().release();
    }
  }
}
