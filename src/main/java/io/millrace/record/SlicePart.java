package io.millrace.record;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Some consecutive batches of a slice, which are not copied. References are shared with that slice.
 *
 * @param position of the first batch in the whole slice
 */
public record SlicePart(
    RecordSlice whole, int position, int sizeBytes, long baseOffset, long nextOffset)
    implements RecordSlice {
  /**
   * The first batches of a slice that fit a size; empty if not even one does.
   *
   * @throws IOException if the slice cannot be read; it stays the caller's
   */
  public static Optional<RecordSlice> upTo(RecordSlice slice, long maxBytes) throws IOException {
    BatchHeaderIterator batches = new BatchHeaderIterator(slice);
    int sizeBytes = 0;
    long nextOffset = slice.baseOffset();
    while (batches.advance() && sizeBytes + batches.sizeBytes() <= maxBytes) {
      sizeBytes += batches.sizeBytes();
      nextOffset = batches.nextOffset();
    }
    return sizeBytes == 0
        ? Optional.empty()
        : Optional.of(new SlicePart(slice, 0, sizeBytes, slice.baseOffset(), nextOffset));
  }

  @Override
  public boolean mayHaveEmptyBatches() {
    return whole.mayHaveEmptyBatches();
  }

  @Override
  public long transferTo(WritableByteChannel target, long from, long maxBytes) throws IOException {
    return whole.transferTo(target, position + from, Math.min(maxBytes, sizeBytes - from));
  }

  @Override
  public int read(ByteBuffer target, long from) throws IOException {
    int limit = target.limit();
    target.limit((int) Math.min(limit, target.position() + sizeBytes - from));
    try {
      return whole.read(target, position + from);
    } finally {
      target.limit(limit);
    }
  }

  @Override
  public @Nullable FileChannel file() {
    return whole.file();
  }

  @Override
  public long filePosition() {
    return whole.filePosition() + position;
  }

  @Override
  public RecordSlice retain() {
    whole.retain();
    return this;
  }

  @Override
  public void release() {
    whole.release();
  }
}
