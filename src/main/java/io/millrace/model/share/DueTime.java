package io.millrace.model.share;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The value of the header {@link QueueHeaders#DELIVER_AT}. */
public final class DueTime {
  public static final long INVALID = -1;

  /** The latest time that the stored state has room for. */
  private static final long MAX_MS = (1L << 48) - 1;

  private static final int MAX_CHARS = 80;

  /** Date, time, hours and minutes of the offset. The name of a zone adds nothing to these. */
  private static final Pattern WITH_OFFSET =
      Pattern.compile(
          "([0-9-]{10})[T ]([0-9:.]+) ?(Z|[+-][0-9]{2})(?::?([0-9]{2}))?(?:\\[[\\w/+:-]+])?");

  private DueTime() {}

  /** From 2001 to 2286 in seconds. As milliseconds these are in 1970, which nobody means. */
  private static boolean isInSeconds(long time) {
    return time >= 1_000_000_000L && time < 10_000_000_000L;
  }

  /**
   * Reads milliseconds since 1970, as text or as the 8 bytes of a serialized long, or a time with
   * its offset, as ISO 8601, Java or PostgreSQL write it.
   */
  public static long parseMs(@Nullable ByteBuffer value) {
    if (value == null || value.remaining() > MAX_CHARS) {
      return INVALID;
    } else if (value.remaining() == Long.BYTES && value.getShort(value.position()) == 0) {
      long dueMs = value.getLong(value.position());
      return isInSeconds(dueMs) ? INVALID : dueMs;
    }
    String text = StandardCharsets.UTF_8.decode(value.duplicate()).toString().strip();
    try {
      long dueMs =
          text.indexOf(':') < 0
              ? Long.parseLong(text)
              : OffsetDateTime.parse(iso(text)).toInstant().toEpochMilli();
      return dueMs < 0 || dueMs > MAX_MS || isInSeconds(dueMs) ? INVALID : dueMs;
    } catch (NumberFormatException | DateTimeParseException | ArithmeticException e) {
      return INVALID;
    }
  }

  private static String iso(String text) {
    Matcher parts = WITH_OFFSET.matcher(text);
    return parts.matches()
        ? parts.group(1)
            + "T"
            + parts.group(2)
            + parts.group(3)
            + (parts.group(4) == null ? "" : ":" + parts.group(4))
        : text;
  }
}
