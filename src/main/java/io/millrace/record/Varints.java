package io.millrace.record;

/**
 * An encoder of signed variable-length integers in record batches: zigzag, then 7 bits per byte,
 * lowest first (Protocol Buffers' sint32 and sint64). {@link RecordReader} decodes them.
 */
final class Varints {
  static final int MAX_INT_BYTES = 5;
  static final int MAX_LONG_BYTES = 10;

  /** The result of {@link #readSmall} for any other number. */
  static final int NOT_SMALL = Integer.MIN_VALUE;

  private Varints() {}

  /**
   * The number at a position, if it has its shortest form of one or two bytes, and two are left.
   */
  static int readSmall(byte[] bytes, int at, int limit) {
    if (limit - at < 2) {
      return NOT_SMALL;
    }
    int bits = bytes[at];
    if (bits < 0) {
      int second = bytes[at + 1];
      if (second <= 0) {
        return NOT_SMALL;
      }
      bits = (bits & 0x7f) | second << 7;
    }
    return (bits >>> 1) ^ -(bits & 1);
  }

  /** The size of a number that {@link #readSmall} has read. */
  static int sizeOfSmall(int value) {
    return value >= -64 && value < 64 ? 1 : 2;
  }

  static int sizeOf(int value) {
    int zigZag = (value << 1) ^ (value >> 31);
    // 7 bits a byte; an int has 32 - nlz significant bits, at least one byte.
    return (38 - Integer.numberOfLeadingZeros(zigZag | 1)) / 7;
  }

  static int sizeOf(long value) {
    long zigZag = (value << 1) ^ (value >> 63);
    return (70 - Long.numberOfLeadingZeros(zigZag | 1)) / 7;
  }

  /** Writes at {@code at}; returns the position after it. */
  static int write(byte[] target, int at, int value) {
    int rest = (value << 1) ^ (value >> 31);
    int next = at;
    while ((rest & ~0x7f) != 0) {
      target[next++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    target[next++] = (byte) rest;
    return next;
  }

  /** Writes at {@code at}; returns the position after it. */
  static int write(byte[] target, int at, long value) {
    long rest = (value << 1) ^ (value >> 63);
    int next = at;
    while ((rest & ~0x7fL) != 0) {
      target[next++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    target[next++] = (byte) rest;
    return next;
  }
}
