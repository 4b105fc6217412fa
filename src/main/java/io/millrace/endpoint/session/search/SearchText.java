package io.millrace.endpoint.session.search;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.record.RecordHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The words that a record must have to be found, each in its key, its value or a header, in capital
 * or small letters. A word {@code name:value} also finds a record with this header or this member
 * in its JSON, and {@code key:value} one with this key. Such a value may be in quotes, and then
 * have spaces. A text that is only {@code key:value} needs no quotes.
 *
 * <p>It copies only pieces of a record, so a large one needs no more memory than its scan has.
 */
public final class SearchText {
  /** Each costs time for each record. */
  private static final int MAX_WORDS = 16;

  private static final int PIECE_BYTES = 16 << 10;

  /** The most bytes of a character in UTF-8. */
  private static final int MAX_CHAR_BYTES = 4;

  private static final Pattern WORD = Pattern.compile("([^\\s:\"]+:)\"([^\"]+)\"(?!\\S)|\\S+");
  private static final String KEY = "key:";

  /** The key that the whole text names; null if it names none. */
  private final @Nullable ByteBuffer wholeKey;

  private final List<Word> words;

  /** The bytes that two pieces share, so that each word is whole in one of them. */
  private final int overlapBytes;

  private SearchText(String whole, List<Word> words) {
    this.wholeKey = whole.startsWith(KEY) ? utf8(whole.substring(KEY.length())) : null;
    this.words = words;
    this.overlapBytes =
        MAX_CHAR_BYTES * words.stream().mapToInt(word -> word.folded().length()).max().orElse(0);
  }

  /**
   * A word.
   *
   * @param folded in small letters
   * @param member finds it as a member of a JSON object, in {@link Bytes}; null without a name
   */
  private record Word(String folded, String name, ByteBuffer value, @Nullable Pattern member) {
    static Word of(String text) {
      int colon = text.indexOf(':');
      String folded = text.toLowerCase(Locale.ROOT);
      if (colon < 1 || colon == text.length() - 1) {
        return new Word(folded, "", utf8(""), null);
      }
      String name = text.substring(0, colon);
      String value = text.substring(colon + 1);
      String pattern =
          "\"" + Pattern.quote(name) + "\"\\s*:\\s*\"?" + Pattern.quote(value) + "[\"\\s,}\\]]";
      return new Word(
          folded, name, utf8(value), Pattern.compile(new Bytes(utf8(pattern)).toString()));
    }

    boolean isIn(ByteBuffer key, ByteBuffer value, List<RecordHeader> headers) {
      return member != null
          && ((name.equals("key") && key.equals(this.value))
              || headers.stream().anyMatch(this::is)
              || member.matcher(new Bytes(value)).find()
              || member.matcher(new Bytes(key)).find());
    }

    private boolean is(RecordHeader header) {
      return header.key().equals(name) && value.equals(header.value());
    }
  }

  /** A view of a buffer as a text, with a character for each byte. */
  private record Bytes(ByteBuffer content) implements CharSequence {
    @Override
    public int length() {
      return content.remaining();
    }

    @Override
    public char charAt(int index) {
      return (char) Byte.toUnsignedInt(content.get(content.position() + index));
    }

    @Override
    public CharSequence subSequence(int start, int end) {
      return new Bytes(content.slice(content.position() + start, end - start));
    }

    @Override
    public String toString() {
      return StandardCharsets.ISO_8859_1.decode(content.duplicate()).toString();
    }
  }

  /**
   * @throws StreamException INVALID_REQUEST if there are too many words
   */
  public static SearchText of(String text) {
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
    return matches(key, key, value, headers);
  }

  /**
   * @param keyText the key without its quotes, if its schema makes it a string
   */
  boolean matches(
      @Nullable ByteBuffer key,
      @Nullable ByteBuffer keyText,
      @Nullable ByteBuffer value,
      List<RecordHeader> headers) {
    ByteBuffer keyBytes = orEmpty(key);
    ByteBuffer text = orEmpty(keyText);
    if (keyBytes.equals(wholeKey) || text.equals(wholeKey)) {
      return true;
    }
    ByteBuffer valueBytes = orEmpty(value);
    List<Word> lacking = new ArrayList<>(words);
    removeFound(lacking, keyBytes);
    removeFound(lacking, valueBytes);
    headers.forEach(header -> removeFound(lacking, orEmpty(header.value())));
    return lacking.stream().allMatch(word -> word.isIn(text, valueBytes, headers));
  }

  private void removeFound(List<Word> lacking, ByteBuffer content) {
    for (int at = content.position();
        at < content.limit() && !lacking.isEmpty();
        at += PIECE_BYTES) {
      byte[] piece = new byte[Math.min(content.limit() - at, PIECE_BYTES + overlapBytes)];
      content.get(at, piece);
      String folded = new String(piece, StandardCharsets.UTF_8).toLowerCase(Locale.ROOT);
      lacking.removeIf(word -> folded.contains(word.folded()));
    }
  }

  private static ByteBuffer orEmpty(@Nullable ByteBuffer content) {
    return content == null ? ByteBuffer.allocate(0) : content;
  }

  private static ByteBuffer utf8(String text) {
    return StandardCharsets.UTF_8.encode(text);
  }
}
