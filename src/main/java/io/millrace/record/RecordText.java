package io.millrace.record;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.nio.charset.StandardCharsets;

/** The conversion of an application's texts to the bytes of records. */
public final class RecordText {
  private RecordText() {}

  /**
   * The text as UTF-8.
   *
   * @param what names the text in the error
   * @throws StreamException INVALID_RECORD for a lone surrogate, which the JDK would turn into a
   *     question mark, so that different keys became one
   */
  public static byte[] bytes(String what, String text) {
    int at = 0;
    while (at < text.length()) {
      int point = text.codePointAt(at);
      if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
        throw new StreamException(
            ErrorCode.INVALID_RECORD,
            "%s has a lone surrogate at index %s, which UTF-8 cannot hold; cut texts between code points"
                .formatted(what, at));
      }
      at += Character.charCount(point);
    }
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
