package io.millrace.endpoint.admin;

/**
 * The offsets and bytes of a partition on its leader and in the object store, which may overlap.
 * Estimates take the records of each to be of one size.
 */
record PartitionExtent(long startOffset, Span local, Span stored) {
  /** Consecutive offsets, with an exclusive end. */
  record Span(long startOffset, long endOffset, long sizeBytes) {
    static final Span NONE = new Span(0, 0, 0);

    long bytesBefore(long offset) {
      long offsets = Math.min(offset, endOffset) - startOffset;
      return offsets <= 0
          ? 0
          : Math.round((double) sizeBytes * offsets / (endOffset - startOffset));
    }

    /** The offset before which so many bytes lie. */
    long offsetAfter(long bytes) {
      return bytes >= sizeBytes
          ? endOffset
          : startOffset + (long) Math.ceil((double) (endOffset - startOffset) * bytes / sizeBytes);
    }
  }

  /** The first offset that a limit of size keeps. Uploaded records count once. */
  long firstWithin(long maxBytes) {
    if (local.sizeBytes() > maxBytes) {
      return local.offsetAfter(local.sizeBytes() - maxBytes);
    }
    long excessBytes = stored.bytesBefore(local.startOffset()) + local.sizeBytes() - maxBytes;
    return excessBytes <= 0 ? startOffset : stored.offsetAfter(excessBytes);
  }

  long recordsBefore(long offset) {
    return Math.max(0, Math.min(offset, local.endOffset()) - startOffset);
  }
}
