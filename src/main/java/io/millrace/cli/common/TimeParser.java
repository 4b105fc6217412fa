package io.millrace.cli.common;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parser of times that people type: with a zone, or without one in this machine's time zone. */
public final class TimeParser implements ITypeConverter<Instant> {
  static final String EXPECTED =
      "a time such as 2026-01-31T12:00:00Z, 2026-01-31T12:00:00+01:00, or 2026-01-31T12:00 here";

  @Override
  public Instant convert(String text) {
    return read(text, ZoneId.systemDefault())
        .orElseThrow(
            () -> new TypeConversionException("expected " + EXPECTED + ", not '" + text + "'"));
  }

  /** Parses a time; empty if the text is none. */
  static Optional<Instant> read(String text, ZoneId here) {
    String iso = text.strip().replace(' ', 'T');
    Stream<Supplier<Instant>> forms =
        Stream.of(
            () -> Instant.parse(iso),
            () -> OffsetDateTime.parse(iso).toInstant(),
            () -> LocalDateTime.parse(iso).atZone(here).toInstant(),
            () -> LocalDate.parse(iso).atStartOfDay(here).toInstant());
    return forms.flatMap(form -> tried(form).stream()).findFirst();
  }

  /** The time that has an age such as {@code 7d}, {@code 1h30m} or {@code -90s}; else empty. */
  static Optional<Instant> ago(String age, Instant now) {
    if (!age.matches("-?([0-9]{1,9}[dhms]){1,4}")) {
      return Optional.empty();
    }
    String iso = age.replaceFirst("^-?([0-9]+d)?", "P$1T").replaceFirst("T$", "");
    return tried(() -> now.minus(Duration.parse(iso)));
  }

  private static Optional<Instant> tried(Supplier<Instant> form) {
    try {
      return Optional.of(form.get());
    } catch (DateTimeException e) {
      return Optional.empty(); // One of the other forms, or no time.
    }
  }

  /**
   * The timestamp to look up offsets by. Times before 1970 become 0, because negative timestamps
   * have other meanings in a request (the newest record, the oldest).
   */
  public static long timestampMs(Instant time) {
    return Math.max(0, time.toEpochMilli());
  }
}
