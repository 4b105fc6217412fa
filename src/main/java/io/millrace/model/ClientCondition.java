package io.millrace.model;

/**
 * A client's condition for appending a batch. If it does not hold, nothing is written, and the
 * result is APPEND_CONDITION_FAILED with the {@link BatchResult#actualOffset actual offset}. Unlike
 * an {@link AppendCondition}, it says nothing about who writes.
 */
public sealed interface ClientCondition {
  /** The offset that the client expects. */
  long offset();

  /**
   * The latest record with the key that all records of the batch share is at this offset; -1
   * requires that the key was never written or is deleted. {@link KeyResult#DELETED}, which only
   * the server asks for, also requires that the index still knows of the deletion.
   *
   * @param isUrgent whether a failure holds the key's other conditions back for a moment, so that
   *     the next try can succeed
   */
  record KeyOffset(long offset, boolean isUrgent) implements ClientCondition {
    public KeyOffset(long offset) {
      this(offset, false);
    }

    public KeyOffset {
      requireAtLeast(KeyResult.DELETED, offset);
    }

    /** The condition as a client has given it. */
    public static KeyOffset given(long offset) {
      requireAtLeast(KeyOffsets.ABSENT, offset);
      return new KeyOffset(offset);
    }

    private static void requireAtLeast(long lowest, long offset) {
      if (offset < lowest) {
        throw new StreamException(
            ErrorCode.INVALID_REQUEST,
            "ifKeyOffset is " + offset + ", expected 0 or more, or -1 for an absent key");
      }
    }
  }

  /** The batch's first record gets this offset. */
  record EndOffset(long offset) implements ClientCondition {
    public EndOffset {
      if (offset < 0) {
        throw new StreamException(
            ErrorCode.INVALID_REQUEST, "ifEndOffset is " + offset + ", expected 0 or more");
      }
    }
  }
}
