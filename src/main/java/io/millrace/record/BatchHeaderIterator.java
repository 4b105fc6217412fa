package io.millrace.record;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * An iterator over the batches of a slice that reads only their headers; one read covers several
 * small batches.
 *
 * <p>Threading: one thread.
 */
public final class BatchHeaderIterator {
  private static final int WINDOW_BYTES = 1_024;

  private final RecordSlice slice;
  private final ByteBuffer window = ByteBuffer.allocate(WINDOW_BYTES);
  private long windowStart;
  private int position;
  private int headerAt;
  private int sizeBytes;
  private long nextOffset;

  public BatchHeaderIterator(RecordSlice slice) {
    this.slice = slice;
    this.window.limit(0);
  }

  /** Moves to the next batch; false after the last one. */
  public boolean advance() throws IOException {
    int readBytes = sizeBytes > WINDOW_BYTES ? BatchHeader.SIZE_BYTES : WINDOW_BYTES;
    position += sizeBytes;
    sizeBytes = 0;
    if (position >= slice.sizeBytes()) {
      return false;
    }
    int at = (int) (position - windowStart);
    if (at + BatchHeader.SIZE_BYTES > window.limit()) {
      window.clear().limit(readBytes);
      slice.read(window, position);
      window.flip();
      windowStart = position;
      at = 0;
    }
    sizeBytes = window.limit() < BatchHeader.SIZE_BYTES ? 0 : BatchHeader.sizeBytes(window, at);
    if (sizeBytes < BatchHeader.SIZE_BYTES || sizeBytes > slice.sizeBytes() - position) {
      throw new IOException("a batch at " + position + " of a slice has " + sizeBytes + " bytes");
    }
    headerAt = at;
    nextOffset = BatchHeader.nextOffset(window, at);
    return true;
  }

  /** A copy of the whole batch. */
  ByteBuffer read() throws IOException {
    ByteBuffer batch = ByteBuffer.allocate(sizeBytes);
    slice.readFully(batch, position);
    return batch.flip();
  }

  /** Where the batch begins in the slice. */
  public int position() {
    return position;
  }

  public int sizeBytes() {
    return sizeBytes;
  }

  /** One more than the batch's last offset. */
  public long nextOffset() {
    return nextOffset;
  }

  /** How many offsets the batch covers. */
  public long offsetCount() {
    return nextOffset - BatchHeader.baseOffset(window, headerAt);
  }

  /** The number of records, which is below {@link #offsetCount} after compaction. */
  public int recordCount() {
    return BatchHeader.recordCount(window, headerAt);
  }

  public boolean isControl() {
    return BatchHeader.isControl(window, headerAt);
  }

  public boolean isErasureMarker() {
    return ErasureMarker.isAt(window, headerAt);
  }

  public boolean isTransactional() {
    return BatchHeader.isTransactional(window, headerAt);
  }

  public long producerId() {
    return BatchHeader.producerId(window, headerAt);
  }
}
