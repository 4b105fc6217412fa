package io.millrace.model;

import java.nio.ByteBuffer;
import java.util.Base64;

/**
 * The unique id of a topic: 128 bits, never reused, so a topic that is deleted and created again
 * under its name has another id (KIP-516).
 */
public record TopicId(long mostSignificantBits, long leastSignificantBits) {
  private static final int SIZE_BYTES = 16;

  // Written out: the generated methods are slow until the JVM has optimised their callers.
  @Override
  public boolean equals(Object other) {
    return other instanceof TopicId that
        && mostSignificantBits == that.mostSignificantBits
        && leastSignificantBits == that.leastSignificantBits;
  }

  @Override
  public int hashCode() {
    return 31 * Long.hashCode(mostSignificantBits) + Long.hashCode(leastSignificantBits);
  }

  /** 22 characters of URL-safe base64, as Kafka's tools print it. */
  @Override
  public String toString() {
    byte[] bytes =
        ByteBuffer.allocate(SIZE_BYTES)
            .putLong(mostSignificantBits)
            .putLong(leastSignificantBits)
            .array();
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  /**
   * @throws StreamException INVALID_REQUEST if the text is not 22 characters of URL-safe base64
   */
  public static TopicId parse(String text) {
    byte[] bytes;
    try {
      bytes = Base64.getUrlDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw malformed(text, e);
    }
    if (bytes.length != SIZE_BYTES) {
      throw malformed(text, null);
    }
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    return new TopicId(buffer.getLong(), buffer.getLong());
  }

  private static StreamException malformed(
      String text, @org.jspecify.annotations.Nullable Throwable cause) {
    String message = "topic id '" + text + "' is not 22 characters of URL-safe base64";
    return cause == null
        ? new StreamException(ErrorCode.INVALID_REQUEST, message)
        : new StreamException(ErrorCode.INVALID_REQUEST, message, cause);
  }
}
