package io.millrace.endpoint.http;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.record.RecordHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The words that a record must have to be found, each in its key, its value or a header, in capital
 * or small letters. A word {@code name:value} also finds a record with this header or this member
 * in its JSON, and {@code key:value} one with this key. Such a value may be in quotes, and then
 * have spaces. A text that is only {@code key:value} needs no quotes.
 */
final class SearchText {
  /** Each costs time for each record. */
  private static final int MAX_WORDS = 16;

  private static final Pattern WORD = Pattern.compile("([^\\s:\"]+:)\"([^\"]+)\"(?!\\S)|\\S+");

  private final String whole;
  private final List<Word> words;

  private SearchText(String whole, List<Word> words) {
    this.whole = whole;
    this.words = words;
  }

  /**
   * A word.
   *
   * @param folded in small letters
   * @param member finds it as a member of a JSON object; null without a name
   */
  private record Word(String folded, String name, String value, @Nullable Pattern member) {
    static Word of(String text) {
      int colon = text.indexOf(':');
      String folded = text.toLowerCase(Locale.ROOT);
      if (colon < 1 || colon == text.length() - 1) {
        return new Word(folded, "", "", null);
      }
      String name = text.substring(0, colon);
      String value = text.substring(colon + 1);
      String pattern =
          "\"" + Pattern.quote(name) + "\"\\s*:\\s*\"?" + Pattern.quote(value) + "[\"\\s,}\\]]";
      return new Word(folded, name, value, Pattern.compile(pattern));
    }

    boolean isIn(String key, String value, List<RecordHeader> headers) {
      return member != null
          && ((name.equals("key") && key.equals(this.value))
              || headers.stream().anyMatch(this::is)
              || member.matcher(value).find()
              || member.matcher(key).find());
    }

    private boolean is(RecordHeader header) {
      return header.key().equals(name) && text(header.value()).equals(value);
    }
  }

  /**
   * @throws StreamException INVALID_REQUEST if there are too many words
   */
  static SearchText of(String text) {
    List<Word> words =
        WORD.matcher(text)
            .results()
            .map(
                each ->
                    Word.of(each.group(1) == null ? each.group() : each.group(1) + each.group(2)))
            .toList();
    if (words.size() > MAX_WORDS) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "match has " + words.size() + " words; search for " + MAX_WORDS + " at most");
    }
    return new SearchText(text.strip(), words);
  }

  /** Whether it finds all records. */
  boolean isEmpty() {
    return words.isEmpty();
  }

  /** Whether a record has all words. */
  boolean matches(
      @Nullable ByteBuffer key, @Nullable ByteBuffer value, List<RecordHeader> headers) {
    if (words.isEmpty()) {
      return true;
    }
    String keyText = text(key);
    if (whole.equals("key:" + keyText)) {
      return true;
    }
    String valueText = text(value);
    StringBuilder all = new StringBuilder(keyText).append('\n').append(valueText);
    headers.forEach(header -> all.append('\n').append(text(header.value())));
    String folded = all.toString().toLowerCase(Locale.ROOT);
    return words.stream()
        .allMatch(word -> folded.contains(word.folded()) || word.isIn(keyText, valueText, headers));
  }

  private static String text(@Nullable ByteBuffer content) {
    return content == null ? "" : StandardCharsets.UTF_8.decode(content.duplicate()).toString();
  }
}
