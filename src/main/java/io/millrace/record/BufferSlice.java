package io.millrace.record;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;

/**
 * A slice of record batches in memory. Its bytes never change after its creation; the garbage
 * collector frees them.
 *
 * <p>Threading: any thread.
 */
public final class BufferSlice implements RecordSlice {
  private final ByteBuffer bytes;
  private final long baseOffset;
  private final long nextOffset;
  private final long offsetCount;
  private final ReferenceCount references = new ReferenceCount();

  private BufferSlice(ByteBuffer bytes, long baseOffset, long nextOffset, long offsetCount) {
    this.offsetCount = offsetCount;
    this.bytes = bytes;
    this.baseOffset = baseOffset;
    this.nextOffset = nextOffset;
  }

  /**
   * Creates a slice from the remaining bytes of the buffer: one or more whole, verified batches,
   * back to back.
   *
   * @throws io.millrace.model.StreamException CORRUPT_MESSAGE if a batch is incomplete
   */
  public static BufferSlice of(ByteBuffer batches) {
    int at = batches.position();
    int last = at;
    do {
      BatchHeader.requireWhole(batches, at);
      last = at;
      at += BatchHeader.sizeBytes(batches, at);
    } while (at < batches.limit());
    long baseOffset = BatchHeader.baseOffset(batches, batches.position());
    long nextOffset = BatchHeader.nextOffset(batches, last);
    return covering(batches, baseOffset, nextOffset, nextOffset - baseOffset);
  }

  /**
   * Creates a slice for a range of offsets, of whose records the batches have only some, or none.
   *
   * @param offsetCount see {@link #offsetCount}
   */
  public static BufferSlice covering(
      ByteBuffer batches, long baseOffset, long nextOffset, long offsetCount) {
    return new BufferSlice(batches.slice().asReadOnlyBuffer(), baseOffset, nextOffset, offsetCount);
  }

  @Override
  public long offsetCount() {
    return offsetCount;
  }

  @Override
  public int sizeBytes() {
    return bytes.limit();
  }

  @Override
  public long baseOffset() {
    return baseOffset;
  }

  @Override
  public long nextOffset() {
    return nextOffset;
  }

  @Override
  public long transferTo(WritableByteChannel target, long position, long maxBytes)
      throws IOException {
    references.requireHeld();
    int count = (int) Math.min(maxBytes, bytes.limit() - position);
    return target.write(bytes.slice(Math.toIntExact(position), count));
  }

  @Override
  public int read(ByteBuffer target, long position) {
    references.requireHeld();
    int from = Math.toIntExact(position);
    int count = Math.min(target.remaining(), bytes.limit() - from);
    target.put(target.position(), bytes, from, count);
    target.position(target.position() + count);
    return count;
  }

  @Override
  public RecordSlice retain() {
    references.retain();
    return this;
  }

  @Override
  public void release() {
    references.release();
  }

  /** The number of references; 0 once all are released. */
  public int references() {
    return references.get();
  }
}
