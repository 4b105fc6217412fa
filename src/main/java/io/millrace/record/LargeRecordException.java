package io.millrace.record;

/**
 * The signal that a compressed record is larger than its reader has memory for. It is thrown before
 * the record is decompressed, and the reader cannot continue.
 */
public final class LargeRecordException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final int sizeBytes;

  LargeRecordException(int sizeBytes) {
    super(null, null, false, false);
    this.sizeBytes = sizeBytes;
  }

  /** The size that the record claims to have. */
  public int sizeBytes() {
    return sizeBytes;
  }
}
