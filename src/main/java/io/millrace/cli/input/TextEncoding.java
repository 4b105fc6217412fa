package io.millrace.cli.input;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.system.UserText;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Consumer;

/** The encoding of an input: that of its byte-order mark, or else the given one, or else UTF-8. */
public final class TextEncoding {
  /** The byte-order mark, which also begins each file within files that were joined. */
  static final char MARK = '\ufeff';

  /** Ctrl-Z, with which Windows' {@code copy a+b} and old programs end a text. */
  static final char END_OF_TEXT = 0x1a;

  private TextEncoding() {}

  /** The text in UTF-8, without a byte-order mark. */
  public static InputStream toUtf8(
      InputStream input, Optional<Charset> given, String name, Consumer<String> notes)
      throws IOException {
    BufferedInputStream text = new BufferedInputStream(input);
    byte[] start = Decompression.peek(text, UserText.START_BYTES);
    int markBytes = UserText.markBytes(start);
    text.skipNBytes(markBytes);
    Charset charset = given.isPresent() && markBytes == 0 ? given.get() : encoding(start);
    if (given.isEmpty() && !charset.equals(StandardCharsets.UTF_8)) {
      notes.accept(name + " is " + charset + " and is sent as UTF-8");
    }
    return charset.equals(StandardCharsets.UTF_8) ? text : new TranscodedInput(text, charset);
  }

  private static Charset encoding(byte[] start) throws IOException {
    try {
      return UserText.encoding(start);
    } catch (CharacterCodingException e) {
      throw new StreamException(
          ErrorCode.INVALID_RECORD,
          e.getMessage() + "; add --encoding " + (start[0] == 0 ? "utf-16be" : "utf-16le"),
          e);
    }
  }

  /**
   * The character set of this name.
   *
   * @throws StreamException INVALID_CONFIG if there is none
   */
  public static Charset named(String name) {
    try {
      return Charset.forName(name);
    } catch (IllegalArgumentException e) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "there is no encoding '%s'; expected one such as utf-16, windows-1252, shift_jis"
              .formatted(name),
          e);
    }
  }
}
