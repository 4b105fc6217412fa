package io.millrace.client;

/** The condition under which {@link Producer#sendIf} writes records. */
public sealed interface SendCondition {
  /** The offset of a key that is absent or deleted. */
  long ABSENT = -1;

  /**
   * The latest record of the key has this offset; {@link #ABSENT} if there must be none. A deleted
   * key matches both that and the offset of its tombstone. All records have this key, and their
   * topic has {@code key.index.enable}.
   */
  record KeyOffset(long offset) implements SendCondition {}

  /**
   * The partition ends at this offset, which the first record gets. The records name the partition,
   * unless their topic has only one.
   */
  record EndOffset(long offset) implements SendCondition {}

  static SendCondition keyOffset(long offset) {
    return new KeyOffset(offset);
  }

  static SendCondition endOffset(long offset) {
    return new EndOffset(offset);
  }
}
