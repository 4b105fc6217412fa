package io.millrace.log.keys;

/**
 * The latest record of a key as one number: twice its offset, plus one for a tombstone. A later
 * record has a larger number.
 */
public final class KeyVersion {
  /** The key has no record. */
  public static final long NONE = -1;

  /** Only a read from disk can tell. */
  public static final long UNKNOWN = -2;

  private KeyVersion() {}

  public static long of(long offset, boolean isTombstone) {
    return offset << 1 | (isTombstone ? 1 : 0);
  }

  /** The record's offset; -1 for {@link #NONE}. */
  public static long offset(long version) {
    return version >> 1;
  }

  public static boolean isTombstone(long version) {
    return version >= 0 && (version & 1) == 1;
  }

  static boolean hasValue(long version) {
    return version >= 0 && (version & 1) == 0;
  }
}
