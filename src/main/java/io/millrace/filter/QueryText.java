package io.millrace.filter;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The text of {@code where} or {@code select}, read from left to right: words, signs, literals and
 * paths. Its errors name the column and what was expected.
 */
final class QueryText {
  static final int MAX_BYTES = 2_048;
  private static final int MAX_BYTES_WITH_LISTS = 512 << 10;
  static final int MAX_LEVELS = 16;
  private static final int MAX_SHOWN = 20;
  private static final int MAX_INDEX_DIGITS = 9;
  private static final String CURLY_QUOTES = "‘’“”„";

  private final String parameter;
  private final String text;
  private int at;
  private int countedEnd;
  private int shortBytes;

  /**
   * @param parameter its name, for errors
   * @throws StreamException INVALID_REQUEST if it is too long
   */
  QueryText(String parameter, String text) {
    this(parameter, text, MAX_BYTES, "");
  }

  private QueryText(String parameter, String text, int maxBytes, String counted) {
    this.parameter = parameter;
    this.text = text;
    var _ = measure(0, text.length(), maxBytes, maxBytes + " bytes" + counted);
  }

  /** A text whose lists may be long. Its parser calls {@link #requireShort} for the other parts. */
  static QueryText withLists(String parameter, String text) {
    return new QueryText(parameter, text, MAX_BYTES_WITH_LISTS, " with its lists");
  }

  /** Counts the text up to a position toward the limit of the parts outside lists. */
  void requireShort(int end) {
    shortBytes +=
        measure(countedEnd, end, MAX_BYTES - shortBytes, MAX_BYTES + " bytes besides its lists");
    countedEnd = end;
  }

  /** Notes that a list has ended here. */
  void onListRead() {
    countedEnd = at;
  }

  /** The bytes of a part in UTF-8, which must not be more than the room. */
  private int measure(int from, int end, int roomBytes, String limit) {
    CharBuffer chars = CharBuffer.wrap(text, from, end);
    ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(roomBytes, 4L * (end - from)));
    CoderResult result = StandardCharsets.UTF_8.newEncoder().encode(chars, bytes, true);
    if (!result.isUnderflow()) {
      at = chars.position();
      throw result.isOverflow()
          ? invalid(at, "expected the end, since a query may have " + limit)
          : expected("a whole Unicode character");
    }
    return bytes.position();
  }

  /** The position of the next token. */
  int position() {
    // Text that is copied from a page has spaces that do not break.
    while (at < text.length() && isSpace(text.charAt(at))) {
      at++;
    }
    return at;
  }

  private static boolean isSpace(char c) {
    return Character.isWhitespace(c) || Character.isSpaceChar(c);
  }

  boolean isAtEnd() {
    return position() == text.length();
  }

  boolean startsWith(String sign) {
    return text.startsWith(sign, position());
  }

  /** Moves past the sign if it comes next. */
  boolean take(String sign) {
    boolean comes = startsWith(sign);
    at += comes ? sign.length() : 0;
    return comes;
  }

  /** Moves past the word if it comes next, in any case. */
  boolean takeWord(String word) {
    int end = endOfName(position());
    boolean comes = text.substring(at, end).equalsIgnoreCase(word);
    at = comes ? end : at;
    return comes;
  }

  void require(String sign, String expected) {
    if (!take(sign)) {
      throw expected(expected);
    }
  }

  void requireWord(String word) {
    if (!takeWord(word)) {
      throw expected(word);
    }
  }

  private int endOfName(int from) {
    int end = from;
    while (end < text.length() && isOfName(text.codePointAt(end))) {
      end = text.offsetByCodePoints(end, 1);
    }
    return end;
  }

  private static boolean isOfName(int c) {
    return Character.isLetterOrDigit(c) || "_-$@".indexOf(c) >= 0;
  }

  /** Reads a name, which is plain or in double quotes. */
  String name() {
    if (startsWith("\"")) {
      return quoted('"');
    }
    int start = at;
    at = endOfName(start);
    if (at == start) {
      throw expected("a name, in double quotes unless it has only letters, digits and _ - $ @");
    }
    return text.substring(start, at);
  }

  /** Reads the steps of a path that follow, {@code .name} and {@code [index]}, into the list. */
  List<Object> steps(List<Object> path, boolean withIndexes) {
    while (startsWith(".") || startsWith("[")) {
      if (path.size() == MAX_LEVELS) {
        throw expected("the end of a path, which may have " + MAX_LEVELS + " steps");
      } else if (take(".")) {
        path.add(name());
      } else if (withIndexes) {
        at++;
        path.add(index());
      } else {
        throw expected("the end of a path, since arrays are selected whole");
      }
    }
    return path;
  }

  private int index() {
    String digits = text.substring(position(), endOfName(at));
    if (!digits.matches("[0-9]{1," + MAX_INDEX_DIGITS + "}")) {
      throw expected("an index from 0");
    }
    at += digits.length();
    require("]", "]");
    return Integer.parseInt(digits);
  }

  /** Reads the text between quotes, in which a doubled quote stands for one. */
  String quoted(char quote) {
    int start = at;
    StringBuilder content = new StringBuilder();
    do {
      int end = text.indexOf(quote, at + 1);
      if (end < 0) {
        throw invalid(start, "expected a closing " + quote + " for the text that begins here");
      }
      content.append(text, at == start ? at + 1 : at, end);
      at = end + 1;
    } while (at < text.length() && text.charAt(at) == quote);
    return content.toString();
  }

  /** Reads a number; null if none comes next. */
  Datum.@Nullable Decimal number() {
    int end = endOfName(position());
    while (end < text.length() && ".+".indexOf(text.charAt(end)) >= 0) {
      end = endOfName(end + 1);
    }
    if (new Datum.Text(text.substring(at, end)).asNumber() instanceof Datum.Decimal number) {
      at = end;
      return number;
    }
    return null;
  }

  /** The error for the next token. */
  StreamException expected(String what) {
    return invalid(position(), "expected " + what + ", found " + found());
  }

  private String found() {
    if (isAtEnd()) {
      return "the end";
    } else if (CURLY_QUOTES.indexOf(text.charAt(at)) >= 0) {
      return "a curly quote; type a straight one";
    }
    int end = Math.max(endOfName(at), text.offsetByCodePoints(at, 1));
    StringBuilder shown = new StringBuilder();
    text.substring(at, end)
        .codePoints()
        .limit(MAX_SHOWN)
        .forEach(
            c ->
                shown.append(
                    isOfName(c) || (c > ' ' && c <= '~')
                        ? Character.toString(c)
                        : "U+%04X".formatted(c)));
    return shown.toString();
  }

  StreamException invalid(int position, String problem) {
    return new StreamException(
        ErrorCode.INVALID_REQUEST,
        "%s, column %s: %s".formatted(parameter, text.codePointCount(0, position) + 1, problem));
  }
}
