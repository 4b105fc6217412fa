package io.millrace.log.keys;

import io.millrace.model.KeyPage;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The stored keys that have a prefix, from a lowest one on. Immutable. */
public final class KeyRange {
  static final KeyRange ALL = new KeyRange(new byte[0], new byte[0]);

  private final byte[] prefix;
  private final byte[] lowest;

  private KeyRange(byte[] prefix, byte[] lowest) {
    this.prefix = prefix;
    this.lowest = lowest;
  }

  /**
   * @param prefix only its first {@link KeyPage#MAX_EXACT_KEY_BYTES} count
   * @param after a key of an earlier page; null for the first page
   */
  public static KeyRange of(ByteBuffer prefix, @Nullable ByteBuffer after) {
    byte[] begin = new byte[Math.min(prefix.remaining(), KeyPage.MAX_EXACT_KEY_BYTES)];
    prefix.get(prefix.position(), begin);
    if (after == null) {
      return new KeyRange(begin, begin);
    }
    byte[] next = new byte[after.remaining() + 1]; // A zero byte gives the smallest larger key.
    after.get(after.position(), next, 0, after.remaining());
    return new KeyRange(begin, Arrays.compareUnsigned(next, begin) > 0 ? next : begin);
  }

  byte[] lowest() {
    return lowest;
  }

  boolean contains(byte[] key, int from, int to) {
    return to - from >= prefix.length
        && Arrays.equals(key, from, from + prefix.length, prefix, 0, prefix.length)
        && Arrays.compareUnsigned(key, from, to, lowest, 0, lowest.length) >= 0;
  }
}
