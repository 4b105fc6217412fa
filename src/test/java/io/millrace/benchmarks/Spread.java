package io.millrace.benchmarks;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The median of some rounds and their range, written as {@code 13.4 (12.9-14.0)}. */
record Spread(double median, double min, double max) {
  private static final Pattern TEXT =
      Pattern.compile("([\\d,.]+)(?: \\(([\\d,.]+)-([\\d,.]+)\\))?");
  private static final MathContext THREE_DIGITS = new MathContext(3);

  static Spread of(List<Double> rounds) {
    List<Double> sorted = rounds.stream().sorted().toList();
    int count = sorted.size();
    return new Spread(
        (sorted.get((count - 1) / 2) + sorted.get(count / 2)) / 2,
        sorted.get(0),
        sorted.get(count - 1));
  }

  static Spread parse(String text) {
    Matcher parts = TEXT.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException("expected a number and an optional range: " + text);
    }
    double median = parseNumber(parts.group(1));
    return parts.group(2) == null
        ? new Spread(median, median, median)
        : new Spread(median, parseNumber(parts.group(2)), parseNumber(parts.group(3)));
  }

  Spread inverse() {
    return new Spread(1 / median, 1 / max, 1 / min);
  }

  String text() {
    return number(min).equals(number(max))
        ? number(median)
        : number(median) + " (" + number(min) + "-" + number(max) + ")";
  }

  /** Three significant digits, and at most two decimals unless those would show zero. */
  static String number(double value) {
    double rounded = new BigDecimal(value).round(THREE_DIGITS).doubleValue();
    int decimals = rounded >= 100 ? 0 : rounded >= 10 ? 1 : rounded >= 0.01 ? 2 : 4;
    return String.format(Locale.ROOT, "%,." + decimals + "f", decimals > 0 ? value : rounded);
  }

  private static double parseNumber(String text) {
    return Double.parseDouble(text.replace(",", ""));
  }
}
