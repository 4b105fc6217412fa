package io.millrace.cli.group;

import io.millrace.cli.common.StartOption;
import io.millrace.cli.common.TimeParser;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Options of {@code group reset} that say which offset to set: exactly one of them is given. */
final class ResetTarget {
  @Option(names = "--to-earliest", description = "Reset to the earliest offset.")
  private boolean earliest;

  @Option(
      names = "--to-latest",
      description = "Reset to the latest offset, skipping all existing records.")
  @SuppressWarnings("UnusedVariable") // what is left if it is none of the others
  private boolean latest;

  @Option(names = "--to-offset", paramLabel = "N", description = "Reset to this offset.")
  private @Nullable Long offset;

  @Option(
      names = "--shift-by",
      paramLabel = "N",
      description = "Shift the committed offsets by this number, which may be negative.")
  private @Nullable Long shift;

  @Option(
      names = "--to-datetime",
      paramLabel = "TIME",
      converter = TimeParser.class,
      description =
          "Reset to the first record at or after this time, such as 2026-01-31T12:00:00Z. The"
              + " default time zone is this machine's.")
  private @Nullable Instant time;

  /** Parser of {@code group seek --to}. */
  static final class Parser implements ITypeConverter<ResetTarget> {
    static final String EXPECTED =
        "start, end, a time such as 2026-01-31T12:00Z, an age such as 1h, or the 10 or 13 digits"
            + " of seconds or milliseconds since 1970";

    @Override
    public ResetTarget convert(String text) {
      ResetTarget target = new ResetTarget();
      switch (StartOption.canonical(text)) {
        case "earliest" -> target.earliest = true;
        case "latest" -> target.latest = true;
        default -> target.time = timeOf(text);
      }
      return target;
    }

    private static Instant timeOf(String text) {
      try {
        return StartOption.instantOf(text);
      } catch (NumberFormatException e) {
        throw new TypeConversionException(
            "expected " + EXPECTED + ", not '" + text + "'; for an offset, use 'group reset'");
      }
    }
  }

  /** The offsets of a partition that the new one is chosen from; -1 for one that does not exist. */
  record Place(long committed, long logStartOffset, long endOffset, long offsetByTime) {}

  /** The time to find offsets by; null if another option is given. */
  @Nullable Instant time() {
    return time;
  }

  boolean isShift() {
    return shift != null;
  }

  /** The new offset: the wanted one, limited to the range of the log. */
  long in(Place place) {
    return Math.max(place.logStartOffset(), Math.min(place.endOffset(), wanted(place)));
  }

  private long wanted(Place place) {
    if (earliest) {
      return place.logStartOffset();
    }
    if (offset != null) {
      return offset;
    }
    if (shift != null) {
      return saturatedSum(place.committed(), shift);
    }
    boolean byTime = time != null && place.offsetByTime() >= 0;
    return byTime ? place.offsetByTime() : place.endOffset();
  }

  private static long saturatedSum(long offset, long change) {
    long sum = offset + change;
    return change > 0 && sum < 0 ? Long.MAX_VALUE : sum;
  }
}
