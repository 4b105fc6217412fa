package io.millrace.model.config;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Durations and sizes as people write them, such as {@code 7d}, {@code 1h30m} or {@code 10GiB}. The
 * name of a setting tells in which unit its number is.
 */
public final class Units {
  private static final String TERM = "([0-9]{1,19}(?:\\.[0-9]{1,9})?) ?([A-Za-z]{1,3})";
  private static final Pattern ONE_TERM = Pattern.compile(TERM);
  private static final Pattern TERMS = Pattern.compile("(?:" + TERM + " ?){1,6}");
  private static final Pattern NAME_OF_SIZE =
      Pattern.compile(
          ".*(bytes(\\.per\\.sec(ond)?)?|\\.buffer\\.size|_byte_rate)|batch\\.size|buffer\\.memory|max\\.request\\.size");

  /** Lower case only: somebody who writes 1M means a month, and must not get a minute. */
  private static final Map<String, Long> MILLISECONDS =
      Map.of(
          "ms",
          1L,
          "s",
          1_000L,
          "m",
          60_000L,
          "h",
          3_600_000L,
          "d",
          86_400_000L,
          "w",
          604_800_000L);

  private static final Map<String, String> UNIT_OF_NAME =
      Map.of("ms", "ms", "seconds", "s", "minutes", "m", "hours", "h");

  private static final Map<String, Long> BYTES =
      Map.of(
          "b",
          1L,
          "kb",
          1_000L,
          "mb",
          1_000_000L,
          "gb",
          1_000_000_000L,
          "tb",
          1_000_000_000_000L,
          "kib",
          1L << 10,
          "mib",
          1L << 20,
          "gib",
          1L << 30,
          "tib",
          1L << 40);

  private Units() {}

  /**
   * Converts a duration or a size to a whole number in the unit of a setting or quota.
   *
   * @return the text itself if it has no unit that fits the name, or gives no whole number
   */
  public static String toNumber(String name, String text) {
    if (!TERMS.matcher(text.trim()).matches()) {
      return text;
    }
    Long unitMs = unitMs(name);
    if (unitMs != null) {
      return sum(text, MILLISECONDS, unitMs).orElse(text);
    }
    // Kubernetes writes Gi for GiB.
    return NAME_OF_SIZE.matcher(name).matches()
        ? sum(text.toLowerCase(Locale.ROOT).replaceAll("i(?!b)", "ib"), BYTES, 1).orElse(text)
        : text;
  }

  /** The end of an error message, which lists the units that a setting takes; may be empty. */
  static String hint(String name) {
    if (unitMs(name) != null) {
      return "; the units are ms, s, m, h, d and w";
    }
    return NAME_OF_SIZE.matcher(name).matches()
        ? "; the units are kB, MB, GB, TB, KiB, MiB, GiB and TiB"
        : "";
  }

  private static @Nullable Long unitMs(String name) {
    return MILLISECONDS.get(
        UNIT_OF_NAME.getOrDefault(name.substring(name.lastIndexOf('.') + 1), ""));
  }

  private static Optional<String> sum(String text, Map<String, Long> factors, long divisor) {
    BigDecimal sum = BigDecimal.ZERO;
    for (Matcher term = ONE_TERM.matcher(text); term.find(); ) {
      Long factor = factors.get(term.group(2));
      if (factor == null) {
        return Optional.empty();
      }
      sum = sum.add(new BigDecimal(term.group(1)).multiply(BigDecimal.valueOf(factor)));
    }
    BigDecimal[] divided = sum.divideAndRemainder(BigDecimal.valueOf(divisor));
    return divided[1].signum() == 0
        ? Optional.of(divided[0].toBigInteger().toString())
        : Optional.empty();
  }
}
