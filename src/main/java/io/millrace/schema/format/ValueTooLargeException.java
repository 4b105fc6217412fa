package io.millrace.schema.format;

import java.io.IOException;

/** Thrown for a value whose conversion needs more memory than its caller allows. */
public final class ValueTooLargeException extends IOException {
  private static final long serialVersionUID = 1L;

  /** The objects that a value is read into may take this multiple of the limit for its output. */
  static final int TREE_FACTOR = 4;

  private ValueTooLargeException(String message) {
    super(message);
  }

  static void requireOutput(long sizeBytes, int maxBytes) throws ValueTooLargeException {
    if (sizeBytes > maxBytes) {
      throw new ValueTooLargeException(
          "the value takes more than " + maxBytes + " bytes in this form");
    }
  }

  static void requireTree(long heapBytes, int maxBytes) throws ValueTooLargeException {
    if (heapBytes > (long) TREE_FACTOR * maxBytes) {
      throw new ValueTooLargeException(
          "the value has too many parts for " + (long) TREE_FACTOR * maxBytes + " bytes of memory");
    }
  }
}
