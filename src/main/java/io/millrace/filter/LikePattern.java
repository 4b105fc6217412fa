package io.millrace.filter;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A pattern of {@code LIKE}, matched in one pass over UTF-8 by the shift-and algorithm. Each byte
 * of the pattern other than {@code %} is a step. Bit n of the state is set if the first n steps
 * match the text so far, so no byte is read twice.
 *
 * <p>Threading: immutable.
 */
final class LikePattern {
  static final int MAX_STEPS = Long.SIZE - 1;

  private final String source;

  // The steps that accept a byte, by each of its halves: an eighth of one table for all bytes.
  private final long[] byHighHalf = new long[16];
  private final long[] byLowHalf = new long[16];

  /** The steps before a {@code %}, which stay matched on any byte. */
  private final long beforeAny;

  /** The steps of {@code _}, which stay matched on the further bytes of their character. */
  private final long ofCharacter;

  private final long last;

  /**
   * @throws IllegalArgumentException whose message says what was expected
   */
  LikePattern(String source) {
    this.source = source;
    long step = 1;
    long any = 0;
    long character = 0;
    ByteBuffer bytes = StandardCharsets.UTF_8.encode(source);
    while (bytes.hasRemaining()) {
      byte next = bytes.get();
      if (next == '%') {
        any |= step;
        continue;
      }
      step <<= 1;
      if (step == 0) {
        throw new IllegalArgumentException(
            "expected a pattern of at most " + MAX_STEPS + " bytes besides %");
      } else if (next == '_') {
        character |= step;
      } else {
        byte literal = next == '\\' ? escaped(bytes) : next;
        byHighHalf[(literal >> 4) & 15] |= step;
        byLowHalf[literal & 15] |= step;
      }
    }
    this.beforeAny = any;
    this.ofCharacter = character;
    this.last = step;
  }

  private static byte escaped(ByteBuffer bytes) {
    byte next = bytes.hasRemaining() ? bytes.get() : 0;
    if (next != '%' && next != '_' && next != '\\') {
      throw new IllegalArgumentException("expected %, _ or \\ after each \\ of the pattern");
    }
    return next;
  }

  String source() {
    return source;
  }

  boolean matches(ByteBuffer text) {
    long state = 1;
    for (int at = text.position(); at < text.limit() && state != 0; at++) {
      byte next = text.get(at);
      boolean continuesCharacter = (next & 0xC0) == 0x80;
      long advanced = state << 1;
      state =
          (advanced & byHighHalf[(next >> 4) & 15] & byLowHalf[next & 15])
              | ((continuesCharacter ? state : advanced) & ofCharacter)
              | (state & beforeAny);
    }
    return (state & last) != 0;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof LikePattern pattern && source.equals(pattern.source);
  }

  @Override
  public int hashCode() {
    return source.hashCode();
  }
}
