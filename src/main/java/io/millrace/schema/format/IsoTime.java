package io.millrace.schema.format;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The ISO 8601 form of times that are stored as a number of units. Numbers that are no such time
 * stay numbers, as text.
 *
 * @param unitsPerSecond up to a billion
 * @param truncates true to drop the digits below a unit, which are otherwise refused
 */
record IsoTime(Kind kind, long unitsPerSecond, boolean truncates) {
  private static final long NANOS_PER_SECOND = 1_000_000_000;
  private static final Pattern DIGITS = Pattern.compile("-?[0-9]+");
  private static final Pattern EXPORTED =
      Pattern.compile("([-0-9]{10})[T ]([:.0-9]+Z?)(?:([-+][0-9]{2}):?([0-9]{2})?)?");
  private static final long LAST_TIME_AS_DIGITS = 240_000;
  private static final long FIRST_LIKELY_SECOND =
      Instant.parse("1980-01-01T00:00:00Z").getEpochSecond();
  private static final long LAST_LIKELY_SECOND =
      Instant.parse("2200-01-01T00:00:00Z").getEpochSecond();

  enum Kind {
    /** Since 1970 in UTC. */
    TIMESTAMP,
    /** Since 1970 in a time zone that is not known. */
    LOCAL_TIMESTAMP,
    /** Since midnight. */
    TIME
  }

  IsoTime(Kind kind, long unitsPerSecond) {
    this(kind, unitsPerSecond, false);
  }

  /** The form of days since 1970. */
  static String ofDay(int day) {
    return LocalDate.ofEpochDay(day).toString();
  }

  String text(long value) {
    long seconds = Math.floorDiv(value, unitsPerSecond);
    int nanos = (int) (Math.floorMod(value, unitsPerSecond) * nanosPerUnit());
    return switch (kind) {
      case TIMESTAMP -> Instant.ofEpochSecond(seconds, nanos).toString();
      case LOCAL_TIMESTAMP ->
          LocalDateTime.ofEpochSecond(seconds, nanos, ZoneOffset.UTC).toString();
      case TIME ->
          seconds < 0 || seconds >= TimeUnit.DAYS.toSeconds(1)
              ? Long.toString(value)
              : LocalTime.ofSecondOfDay(seconds).withNano(nanos).toString();
    };
  }

  private long nanosPerUnit() {
    return NANOS_PER_SECOND / unitsPerSecond;
  }

  /** A time in UTC; empty if the parts are out of range. */
  static String ofInstant(long seconds, int nanos) {
    boolean valid =
        nanos >= 0
            && nanos < NANOS_PER_SECOND
            && seconds >= Instant.MIN.getEpochSecond()
            && seconds <= Instant.MAX.getEpochSecond();
    return valid ? Instant.ofEpochSecond(seconds, nanos).toString() : "";
  }

  static Instant parseInstant(String text) throws InvalidValueException {
    try {
      return Instant.parse(extended(text));
    } catch (DateTimeException e) {
      throw invalid("time such as 2026-01-31T12:00:00Z", e);
    }
  }

  /** A time as databases export it, with a space for the T or a short offset, in the usual form. */
  private static String extended(String text) {
    Matcher parts = EXPORTED.matcher(text);
    if (!parts.matches()) {
      return text;
    }
    String offset =
        parts.group(3) == null
            ? ""
            : parts.group(3) + ":" + Objects.requireNonNullElse(parts.group(4), "00");
    return parts.group(1) + "T" + parts.group(2) + offset;
  }

  static int parseDay(JsonNode value) throws InvalidValueException {
    if (isNumber(value)) {
      return JsonValues.readInt(value);
    }
    // Other digits may be anything, such as the days that spreadsheets count from 1900.
    String text = value.textValue();
    DateTimeFormatter form =
        text.matches("[12][0-9]{7}")
            ? DateTimeFormatter.BASIC_ISO_DATE
            : DateTimeFormatter.ISO_LOCAL_DATE;
    try {
      return Math.toIntExact(LocalDate.parse(text, form).toEpochDay());
    } catch (DateTimeException | ArithmeticException e) {
      throw invalid("date such as 2026-01-31", e);
    }
  }

  long parse(JsonNode value) throws InvalidValueException {
    if (isNumber(value) || isCount(value)) {
      return JsonValues.readLong(value);
    }
    String text = value.textValue();
    try {
      return switch (kind) {
        case TIMESTAMP -> units(Instant.parse(extended(text)));
        case LOCAL_TIMESTAMP ->
            units(LocalDateTime.parse(extended(text)).toInstant(ZoneOffset.UTC));
        case TIME -> units(LocalTime.parse(text).atDate(LocalDate.EPOCH).toInstant(ZoneOffset.UTC));
      };
    } catch (DateTimeException | ArithmeticException e) {
      throw invalid(
          switch (kind) {
            case TIMESTAMP -> "time such as 2026-01-31T12:00:00Z";
            case LOCAL_TIMESTAMP -> "time such as 2026-01-31T12:00:00";
            case TIME -> "time such as 12:00:00";
          },
          e);
    }
  }

  /**
   * Refuses a cell of digits unless, as a number of units, it is a time between 1980 and 2200.
   * Dates without dashes, the days of spreadsheets and counts of other units all fall outside.
   */
  void requireUnambiguous(String cell) throws InvalidValueException {
    if (kind != Kind.TIME && DIGITS.matcher(cell).matches()) {
      if (!isPlausible(JsonValues.readLong(JsonTree.text(cell)))) {
        throw new InvalidValueException(
            "is no time such as 2026-01-31T12:00:00%s: %s would be stored as %s"
                .formatted(kind == Kind.TIMESTAMP ? "Z" : "", cell, text(Long.parseLong(cell))));
      }
    }
  }

  /** Whether a number of units is a time of day, or else a time between 1980 and 2200. */
  boolean isPlausible(long units) {
    long seconds = Math.floorDiv(units, unitsPerSecond);
    return kind == Kind.TIME
        ? seconds >= 0 && seconds < TimeUnit.DAYS.toSeconds(1)
        : isLikely(seconds);
  }

  static boolean isLikely(long epochSecond) {
    return epochSecond >= FIRST_LIKELY_SECOND && epochSecond < LAST_LIKELY_SECOND;
  }

  private long units(Instant instant) {
    if (!truncates && instant.getNano() % nanosPerUnit() != 0) {
      throw new DateTimeException("it has more digits than the schema keeps");
    }
    long fraction = instant.getNano() / nanosPerUnit();
    long seconds = instant.getEpochSecond();
    // The other way around for the smallest number, whose second begins before it.
    return seconds < 0
        ? Math.addExact(Math.multiplyExact(seconds + 1, unitsPerSecond), fraction - unitsPerSecond)
        : Math.addExact(Math.multiplyExact(seconds, unitsPerSecond), fraction);
  }

  /** Whether a value gives the number itself. */
  private static boolean isNumber(JsonNode value) throws InvalidValueException {
    JsonValues.require(value.isTextual() || value.isNumber(), value, "a time as text");
    return value.isNumber();
  }

  /**
   * Whether a text gives the number of units, as it must for 64 bits and for numbers that are no
   * time of day. Digits such as 0730 or 073000 are a time of day in some other form.
   */
  private boolean isCount(JsonNode text) throws InvalidValueException {
    if (!DIGITS.matcher(text.textValue()).matches()) {
      return false;
    } else if (kind != Kind.TIME) {
      return true;
    }
    long count = JsonValues.readLong(text);
    return count < 0 || count > LAST_TIME_AS_DIGITS || text.textValue().equals("0");
  }

  private static InvalidValueException invalid(String expected, RuntimeException cause) {
    return InvalidValueException.breaking("is no " + expected, ": " + cause.getMessage());
  }
}
