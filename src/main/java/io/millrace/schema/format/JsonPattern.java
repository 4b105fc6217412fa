package io.millrace.schema.format;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;

/**
 * A pattern of JSON Schema, which is written as in JavaScript, for RE2/J, which runs in linear
 * time. It translates the escapes that RE2/J lacks, repetitions of one character beyond 1,000, and
 * lookaheads that directly follow a leading {@code ^}.
 *
 * <p>Threading: one thread, one pattern; the test that it makes is immutable.
 */
final class JsonPattern {
  /** The highest count that RE2/J takes. */
  private static final int MAX_COUNT = 1_000;

  /** The characters of a pattern with its repetitions written out, as RE2/J compiles it. */
  private static final long MAX_SIZE = 100_000;

  /** The highest count that is translated; a match can take this many steps per character. */
  private static final int MAX_LONG_COUNT = 10_000;

  private static final String ANY = "[\\x{0}-\\x{10ffff}]";
  private static final java.util.regex.Pattern COUNT =
      java.util.regex.Pattern.compile("\\{([0-9]{1,9})(,([0-9]{0,18}))?}");
  private static final java.util.regex.Pattern ESCAPE =
      java.util.regex.Pattern.compile(
          "(?s)\\\\(?:u(?<high>[dD][89abAB]\\p{XDigit}{2})\\\\u(?<low>[dD][c-fC-F]\\p{XDigit}{2})"
              + "|u(?<unit>\\p{XDigit}{4})|u\\{(?<point>\\p{XDigit}{1,6})}|c(?<control>[A-Za-z])"
              + "|[pPx]\\{\\w{1,30}}|x\\p{XDigit}{2}|[pP][A-Z]|.)");

  private final String regex;
  private int at;
  private long size;
  private boolean hasAlternatives;

  private JsonPattern(String regex) {
    this.regex = regex;
  }

  /**
   * The test whether a text has the pattern somewhere; empty if it needs backtracking or is huge.
   */
  static Optional<Predicate<String>> of(String regex) {
    try {
      return Optional.of(new JsonPattern(regex).compile());
    } catch (PatternSyntaxException e) {
      return Optional.empty();
    }
  }

  private Predicate<String> compile() {
    List<Predicate<String>> conditions = new ArrayList<>();
    at = regex.startsWith("^(?=") || regex.startsWith("^(?!") ? 1 : 0;
    while (at > 0 && (regex.startsWith("(?=", at) || regex.startsWith("(?!", at))) {
      boolean wanted = regex.charAt(at + 2) == '=';
      at += 3;
      Pattern ahead = Pattern.compile("^(?:" + translate() + ")");
      require(at++ < regex.length());
      conditions.add(text -> ahead.matcher(text).find() == wanted);
    }
    hasAlternatives = false;
    Pattern rest = Pattern.compile((conditions.isEmpty() ? "" : "^") + translate());
    // In ^(?!a)b|c the lookahead belongs to one alternative.
    require(at == regex.length() && (conditions.isEmpty() || !hasAlternatives));
    return text -> conditions.stream().allMatch(one -> one.test(text)) && rest.matcher(text).find();
  }

  private void require(boolean supported) {
    if (!supported) {
      throw new PatternSyntaxException("not supported", regex);
    }
  }

  /** Translates up to the end, or up to a closing parenthesis that has no opening one. */
  private String translate() {
    StringBuilder out = new StringBuilder();
    Deque<Long> sizesBeforeGroups = new ArrayDeque<>();
    Matcher count = COUNT.matcher(regex);
    String character = "";
    long lastSize = 0;
    while (at < regex.length() && !(regex.charAt(at) == ')' && sizesBeforeGroups.isEmpty())) {
      char sign = regex.charAt(at);
      if (count.region(at, regex.length()).lookingAt()) {
        at = count.end();
        lastSize = repeat(count, character, lastSize, out);
        character = "";
      } else if ("()|*+?^$".indexOf(sign) >= 0) {
        out.append(regex.charAt(at++));
        character = "";
        hasAlternatives |= sign == '|' && sizesBeforeGroups.isEmpty();
        if (sign == '(') {
          sizesBeforeGroups.push(size);
        } else if (sign == ')') {
          lastSize = ++size - sizesBeforeGroups.pop();
        }
      } else {
        character = sign == '[' ? characterClass() : character();
        out.append(character);
        lastSize = 1;
        size++;
      }
    }
    return out.toString();
  }

  /**
   * Adds a count, and returns the size of the repetition.
   *
   * @param character the end of the output if the count is for one character, else empty
   */
  private long repeat(Matcher count, String character, long repeatedSize, StringBuilder out) {
    long min = Long.parseLong(count.group(1));
    boolean isOpen = "".equals(count.group(3));
    long max = count.group(2) == null || isOpen ? min : Long.parseLong(count.group(3));
    require(min <= max && max <= MAX_LONG_COUNT);
    size += repeatedSize * Math.max(0, max - 1);
    require(size <= MAX_SIZE);
    if (max <= MAX_COUNT || character.isEmpty()) {
      out.append(count.group());
    } else {
      out.setLength(out.length() - character.length());
      out.append("(?:")
          .append((character + "{" + MAX_COUNT + "}").repeat((int) min / MAX_COUNT))
          .append(character + "{" + min % MAX_COUNT + "}")
          .append(isOpen ? character + "*" : upTo(character, (int) (max - min)))
          // A group that takes a following ? as the count would: as a wish for the shortest match.
          .append("){1}");
    }
    return repeatedSize * Math.max(1, max);
  }

  /** Each length has one way through it, so that few states are alive at a time. */
  private static String upTo(String character, int max) {
    return max <= MAX_COUNT
        ? character + "{0," + max + "}"
        : "(?:%s{0,%s}|%s{%s}%s)"
            .formatted(
                character, MAX_COUNT - 1, character, MAX_COUNT, upTo(character, max - MAX_COUNT));
  }

  private String characterClass() {
    if (regex.startsWith("[^]", at)) {
      at += 3;
      return ANY;
    }
    StringBuilder out = new StringBuilder();
    while (at < regex.length() && regex.charAt(at) != ']') {
      out.append(character());
    }
    require(at++ < regex.length());
    return out + "]";
  }

  private String character() {
    Matcher escape = ESCAPE.matcher(regex).region(at, regex.length());
    if (!escape.lookingAt()) {
      int point = regex.codePointAt(at);
      at += Character.charCount(point);
      return Character.toString(point);
    }
    at = escape.end();
    if (escape.group("high") != null) {
      return point(Character.toCodePoint((char) hex(escape, "high"), (char) hex(escape, "low")));
    } else if (escape.group("unit") != null || escape.group("point") != null) {
      return point(hex(escape, escape.group("unit") == null ? "point" : "unit"));
    } else if (escape.group("control") != null) {
      return point(escape.group("control").charAt(0) % 32);
    }
    return escape.group().replace("{Letter}", "{L}").replace("{digit}", "{Nd}");
  }

  private static int hex(Matcher escape, String group) {
    return Integer.parseInt(escape.group(group), 16);
  }

  private static String point(int codePoint) {
    return "\\x{" + Integer.toHexString(codePoint) + "}";
  }
}
