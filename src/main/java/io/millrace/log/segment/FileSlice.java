package io.millrace.log.segment;

import io.millrace.log.DiskFile;
import io.millrace.record.RecordSlice;
import io.millrace.record.ReferenceCount;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import org.jspecify.annotations.Nullable;

/**
 * A range of batches in a segment's file, served without copying. The file stays open until the
 * last release.
 *
 * <p>Threading: any thread.
 */
final class FileSlice implements RecordSlice {
  private final SegmentFile segment;
  private final DiskFile file;
  private final long start;
  private final int sizeBytes;
  private final long baseOffset;
  private final long nextOffset;
  private final boolean mayHaveEmptyBatches;
  private final LogTail.@Nullable Copies copies;
  private final ReferenceCount references = new ReferenceCount();

  /**
   * Takes over one acquired reference to the segment's file.
   *
   * @param copies where {@link #read} looks first; null if only the file has the bytes
   */
  FileSlice(
      SegmentFile segment,
      DiskFile file,
      BatchPosition first,
      int sizeBytes,
      long nextOffset,
      boolean mayHaveEmptyBatches,
      LogTail.@Nullable Copies copies) {
    this.baseOffset = first.offset();
    if (sizeBytes <= 0 || baseOffset >= nextOffset) {
      throw new IllegalArgumentException(
          "invalid slice of " + sizeBytes + " bytes, offsets " + baseOffset + " to " + nextOffset);
    }
    this.segment = segment;
    this.file = file;
    this.start = first.position();
    this.sizeBytes = sizeBytes;
    this.copies = copies;
    this.mayHaveEmptyBatches = mayHaveEmptyBatches;
    this.nextOffset = nextOffset;
  }

  @Override
  public int sizeBytes() {
    return sizeBytes;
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
  public boolean mayHaveEmptyBatches() {
    return mayHaveEmptyBatches;
  }

  @Override
  public long transferTo(WritableByteChannel target, long position, long maxBytes)
      throws IOException {
    references.requireHeld();
    return file.transferTo(start + position, Math.min(maxBytes, sizeBytes - position), target);
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    references.requireHeld();
    int count = (int) Math.min(target.remaining(), sizeBytes - position);
    int limit = target.limit();
    target.limit(target.position() + count);
    try {
      if (copies != null && copies.read((int) (start + position), target)) {
        target.position(target.limit());
        return count;
      }
      return file.read(target, start + position);
    } finally {
      target.limit(limit);
    }
  }

  @Override
  public @Nullable FileChannel file() {
    references.requireHeld();
    return file.channel();
  }

  @Override
  public long filePosition() {
    return start;
  }

  @Override
  public RecordSlice retain() {
    references.retain();
    return this;
  }

  @Override
  public void release() {
    if (references.release()) {
      segment.release();
    }
  }
}
