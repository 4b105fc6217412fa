package io.millrace.endpoint.session.feed;

import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;

/**
 * A range of offsets that a feed pushes, with all its records or the wanted ones.
 *
 * @param read has a slice, of which the block owns one reference, and the leader's epoch
 * @param version of the interests by which it was sieved; {@link #WHOLE} if nothing is left out
 */
record FeedBlock(ReadResult read, long fromOffset, long version) {
  static final long WHOLE = Long.MAX_VALUE;

  /** The heap of a block without its records. */
  private static final int BLOCK_BYTES = 300;

  private RecordSlice slice() {
    return read.slice().orElseThrow();
  }

  long nextOffset() {
    return slice().nextOffset();
  }

  int heapBytes() {
    return BLOCK_BYTES + slice().sizeBytes();
  }

  /** Whether it only moves the readers' positions. */
  boolean isOnlyProgress() {
    return read.isSkipped() && !read.indexed().orElseThrow().isCompacted();
  }

  FeedBlock retain() {
    slice().retain();
    return this;
  }

  void release() {
    slice().release();
  }
}
