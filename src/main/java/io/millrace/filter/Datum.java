package io.millrace.filter;

import io.millrace.model.collection.Buffers;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The content of a field, or a literal. Equal data are equal in a comparison. */
sealed interface Datum {
  /** The order of data that cannot be compared. */
  int INCOMPARABLE = Integer.MIN_VALUE;

  /** Content that cannot be compared with any literal. */
  enum Opaque implements Datum {
    /** Null, or missing. */
    NULL,
    /** An object, or a number beyond the limits. */
    OTHER
  }

  enum Bool implements Datum {
    FALSE,
    TRUE
  }

  /** An array as valid JSON, which equals no literal. */
  record Array(ByteBuffer json) implements Datum {}

  /** An exact decimal. */
  record Decimal(BigDecimal value) implements Datum {
    private static final int MAX_LENGTH = 1_000;
    private static final Pattern FORM =
        Pattern.compile("-?[0-9]++(\\.[0-9]++)?+([eE][+-]?[0-9]{1,8}+)?+");

    public Decimal {
      value = value.stripTrailingZeros();
    }

    /** The number that these bytes spell, else {@link Opaque#OTHER}. */
    static Datum of(ByteBuffer digits) {
      if (digits.remaining() > MAX_LENGTH) {
        return Opaque.OTHER;
      }
      byte[] bytes = Buffers.toArray(digits);
      String text = new String(bytes, StandardCharsets.ISO_8859_1);
      return FORM.matcher(text).matches() ? new Decimal(new BigDecimal(text)) : Opaque.OTHER;
    }

    /** Whether a text spells this number. It strips no zeros, which is slow for long numbers. */
    boolean isSpelledBy(String text) {
      return text.length() <= MAX_LENGTH
          && FORM.matcher(text).matches()
          && new BigDecimal(text).compareTo(value) == 0;
    }
  }

  /** What a text stands for that is a time with its zone, as ISO 8601 writes it. */
  record Time(Instant value) implements Datum {}

  /** Bytes, usually UTF-8. Their order is that of the code points. */
  final class Text implements Datum {
    private static final int MAX_TIME_LENGTH = 35;
    private static final Pattern TIME =
        Pattern.compile("[0-9-]{10}T[0-9:.]{5,18}(Z|[+-][0-9:]{5})");

    private final ByteBuffer bytes;
    private int hash;
    private @Nullable Datum number;
    private @Nullable Datum time;

    Text(ByteBuffer bytes) {
      this.bytes = bytes;
    }

    Text(String text) {
      this(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
    }

    ByteBuffer bytes() {
      return bytes.duplicate();
    }

    int length() {
      return bytes.remaining();
    }

    Text prefix(int length) {
      return new Text(bytes.slice(bytes.position(), length));
    }

    boolean startsWith(Text prefix) {
      int differing = bytes.mismatch(prefix.bytes);
      return differing < 0 || differing == prefix.length();
    }

    private int compareTo(Text other) {
      int at = bytes.mismatch(other.bytes);
      if (at < 0 || at == length() || at == other.length()) {
        return length() - other.length();
      }
      return Byte.compareUnsigned(
          bytes.get(bytes.position() + at), other.bytes.get(other.bytes.position() + at));
    }

    @Override
    public Datum asNumber() {
      if (number == null) {
        number = Decimal.of(bytes);
      }
      return number;
    }

    @Override
    public Datum asTime() {
      if (time == null) {
        time = parseTime();
      }
      return time;
    }

    private Datum parseTime() {
      if (length() > MAX_TIME_LENGTH) {
        return Opaque.OTHER;
      }
      CharSequence text = StandardCharsets.ISO_8859_1.decode(bytes());
      try {
        return TIME.matcher(text).matches()
            ? new Time(OffsetDateTime.parse(text).toInstant())
            : Opaque.OTHER;
      } catch (DateTimeParseException e) {
        return Opaque.OTHER; // Such as the 30th of February.
      }
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Text text && bytes.equals(text.bytes);
    }

    @Override
    public int hashCode() {
      if (hash == 0) {
        hash = bytes.hashCode();
      }
      return hash;
    }
  }

  /** The datum that a numeric literal is compared with: a text may hold a number. */
  default Datum asNumber() {
    return this;
  }

  /**
   * Negative, 0 or positive if this is below, at or above the literal; or {@link #INCOMPARABLE}.
   */
  default int compareWith(Datum literal) {
    if (literal instanceof Decimal number) {
      return asNumber() instanceof Decimal own ? own.value.compareTo(number.value) : INCOMPARABLE;
    } else if (literal instanceof Text text) {
      return this instanceof Text own ? own.compareTo(text) : INCOMPARABLE;
    }
    return this instanceof Bool own && literal instanceof Bool bool
        ? own.compareTo(bool)
        : INCOMPARABLE;
  }

  /** The {@link Time} that a text holds, or anything else. */
  default Datum asTime() {
    return this;
  }
}
