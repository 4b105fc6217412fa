package io.millrace.tier;

import io.millrace.log.DiskFile;
import io.millrace.record.RecordSlice;
import io.millrace.record.ReferenceCount;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A range of batches in a file of the cache, served without copying. It closes the file at its last
 * release, so it outlasts the file's eviction.
 *
 * <p>Threading: any thread.
 */
record CacheSlice(
    DiskFile open,
    long filePosition,
    int sizeBytes,
    long baseOffset,
    long nextOffset,
    boolean mayHaveEmptyBatches,
    ReferenceCount references)
    implements RecordSlice {
  private static final Logger LOG = LoggerFactory.getLogger(CacheSlice.class);

  CacheSlice(
      DiskFile open,
      long filePosition,
      int sizeBytes,
      long baseOffset,
      long nextOffset,
      boolean mayHaveEmptyBatches) {
    this(
        open,
        filePosition,
        sizeBytes,
        baseOffset,
        nextOffset,
        mayHaveEmptyBatches,
        new ReferenceCount());
  }

  @Override
  public long transferTo(WritableByteChannel target, long position, long maxBytes)
      throws IOException {
    references.requireHeld();
    return open.transferTo(
        filePosition + position, Math.min(maxBytes, sizeBytes - position), target);
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    references.requireHeld();
    int most = (int) Math.min(target.remaining(), sizeBytes - position);
    int count = open.read(target.slice(target.position(), most), filePosition + position);
    target.position(target.position() + count);
    return count;
  }

  @Override
  public @Nullable FileChannel file() {
    references.requireHeld();
    return open.channel();
  }

  @Override
  public RecordSlice retain() {
    references.retain();
    return this;
  }

  @Override
  public void release() {
    if (references.release()) {
      try {
        open.close();
      } catch (IOException e) {
        LOG.warn("cannot close a file of the cache: cause={}", e.getMessage());
      }
    }
  }
}
