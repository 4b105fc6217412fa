package io.millrace.model;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * A page of a partition's current keys, in unsigned byte order. A key of more than {@link
 * #MAX_EXACT_KEY_BYTES} appears as that many of its bytes, followed by its SHA-256.
 *
 * @param reason what was wrong and what was expected; empty if nothing was
 * @param indexedEndOffset the page reflects the records below this offset
 * @param next the key after which the next page begins; empty if there is none. It can be present
 *     although the page is short or empty
 */
public record KeyPage(
    ErrorCode error,
    String reason,
    long indexedEndOffset,
    List<Entry> entries,
    Optional<ByteBuffer> next) {
  public static final int MAX_EXACT_KEY_BYTES = 4_096;

  /** A key and the offset of its latest record. */
  public record Entry(ByteBuffer key, long offset) {}

  public static KeyPage failed(ErrorCode error, String reason) {
    return new KeyPage(error, reason, -1, List.of(), Optional.empty());
  }
}
