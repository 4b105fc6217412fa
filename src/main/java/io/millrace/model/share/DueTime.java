package io.millrace.model.share;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import org.jspecify.annotations.Nullable;

/** The value of the header {@link QueueHeaders#DELIVER_AT}. */
public final class DueTime {
  public static final long INVALID = -1;

  /** The latest time that the stored state has room for. */
  private static final long MAX_MS = (1L << 48) - 1;

  private static final int MAX_CHARS = 64;

  private DueTime() {}

  /**
   * Reads milliseconds since 1970, as text or as the 8 bytes of a serialized long, or a time of ISO
   * 8601 with its offset.
   */
  public static long parseMs(@Nullable ByteBuffer value) {
    if (value == null || value.remaining() > MAX_CHARS) {
      return INVALID;
    } else if (value.remaining() == Long.BYTES && value.getShort(value.position()) == 0) {
      return value.getLong(value.position());
    }
    String text = StandardCharsets.UTF_8.decode(value.duplicate()).toString().strip();
    try {
      long dueMs =
          text.indexOf(':') < 0
              ? Long.parseLong(text)
              : OffsetDateTime.parse(text).toInstant().toEpochMilli();
      return dueMs < 0 || dueMs > MAX_MS ? INVALID : dueMs;
    } catch (NumberFormatException | DateTimeParseException | ArithmeticException e) {
      return INVALID;
    }
  }
}
