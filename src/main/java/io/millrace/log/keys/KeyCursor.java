package io.millrace.log.keys;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A position in a sequence of keys in unsigned byte order, each with its {@link KeyVersion}. It
 * begins before the first. The bytes of a key stay valid when the cursor moves on.
 *
 * <p>Threading: one thread; may block.
 */
abstract class KeyCursor {
  byte[] bytes = new byte[0];
  int from;
  int to;
  long version;

  /** Moves to the next key; false if there is none, after which it must not be called again. */
  abstract boolean advance() throws IOException;

  /** Sets the position; returns true, for {@link #advance}. */
  final boolean moveTo(byte[] keyBytes, int keyFrom, int keyTo, long keyVersion) {
    bytes = keyBytes;
    from = keyFrom;
    to = keyTo;
    version = keyVersion;
    return true;
  }

  final int compareKey(KeyCursor other) {
    return Arrays.compareUnsigned(bytes, from, to, other.bytes, other.from, other.to);
  }

  final ByteBuffer copyOfKey() {
    return ByteBuffer.wrap(Arrays.copyOfRange(bytes, from, to));
  }
}
