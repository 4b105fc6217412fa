package io.millrace.cli.common;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converter between control characters and the escapes that people type and read: {@code \t},
 * {@code \n}, {@code \x1f}.
 */
public final class Escapes {
  private static final int HEX = 16;
  private static final Pattern ESCAPE = Pattern.compile("\\\\(x[0-9a-fA-F]{2}|.)", Pattern.DOTALL);

  private Escapes() {}

  /**
   * Replaces the escapes in a typed text by the characters that they stand for.
   *
   * @throws IllegalArgumentException if an escape is unknown
   */
  public static String read(String typed) {
    return ESCAPE
        .matcher(typed)
        .replaceAll(found -> Matcher.quoteReplacement(character(typed, found.group(1))));
  }

  private static String character(String typed, String escape) {
    return switch (escape) {
      case "t" -> "\t";
      case "n" -> "\n";
      case "r" -> "\r";
      case "\\" -> "\\";
      default -> {
        if (escape.length() == 1) {
          throw new IllegalArgumentException(
              String.format(
                  "'%s' has a backslash before '%s'; expected \\t, \\n"
                      + ", \\r"
                      + ", \\x1f, or \\\\ for itself",
                  typed, escape));
        }
        yield String.valueOf((char) Integer.parseInt(escape.substring(1), HEX));
      }
    };
  }

  /** The text with its control characters as escapes, so that a terminal does not act on them. */
  public static String show(String text) {
    if (text.chars().noneMatch(Character::isISOControl)) {
      return text;
    }
    StringBuilder shown = new StringBuilder();
    for (int at = 0; at < text.length(); at++) {
      char c = text.charAt(at);
      switch (c) {
        case '\t' -> shown.append("\\t");
        case '\n' -> shown.append("\\n");
        case '\r' -> shown.append("\\r");
        default -> {
          if (Character.isISOControl(c)) {
            shown.append(String.format(Locale.ROOT, "\\x%02x", (int) c));
          } else {
            shown.append(c);
          }
        }
      }
    }
    return shown.toString();
  }
}
