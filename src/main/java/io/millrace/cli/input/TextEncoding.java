package io.millrace.cli.input;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Detection of a text's encoding: by a byte-order mark, or by the zeros of UTF-16 without one. Any
 * other text is taken for UTF-8, unless its encoding is given.
 */
public final class TextEncoding {
  /** The byte-order mark, which also begins each file within files that were joined. */
  static final char MARK = '\ufeff';

  /** Ctrl-Z, with which Windows' {@code copy a+b} and old programs end a text. */
  static final char END_OF_TEXT = 0x1a;

  private static final int LOOK_AT = 4;

  private TextEncoding() {}

  /** The text in UTF-8, without a byte-order mark. */
  public static InputStream toUtf8(
      InputStream input, Optional<Charset> given, String name, Consumer<String> notes)
      throws IOException {
    BufferedInputStream text = new BufferedInputStream(input);
    byte[] start = Decompression.peek(text, LOOK_AT);
    int mark = markBytes(start);
    Charset marked = marked(start);
    text.skipNBytes(mark);
    Charset charset = given.orElseGet(() -> marked == null ? unmarked(start) : marked);
    if (given.isEmpty() && !charset.equals(StandardCharsets.UTF_8)) {
      notes.accept(name + " is " + charset + " and is sent as UTF-8");
    }
    return charset.equals(StandardCharsets.UTF_8) ? text : new TranscodedInput(text, charset);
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

  private static @Nullable Charset marked(byte[] start) {
    return switch (markBytes(start)) {
      case 4 -> Charset.forName(start[0] == 0 ? "UTF-32BE" : "UTF-32LE");
      case 3 -> StandardCharsets.UTF_8;
      case 2 -> start[0] == (byte) 0xff ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_16BE;
      default -> null;
    };
  }

  private static int markBytes(byte[] start) {
    String first = HexFormat.of().formatHex(start);
    if (first.startsWith("efbbbf")) {
      return 3;
    } else if (first.equals("fffe0000") || first.equals("0000feff")) {
      return 4;
    }
    return first.startsWith("fffe") || first.startsWith("feff") ? 2 : 0;
  }

  /**
   * The encoding of a text without a byte-order mark. Two letters in UTF-16 are two letters and two
   * zeros; no text in UTF-8 has any zeros.
   */
  private static Charset unmarked(byte[] start) {
    if (start.length == LOOK_AT) {
      if (start[0] != 0 && start[1] == 0 && start[2] != 0 && start[3] == 0) {
        return StandardCharsets.UTF_16LE;
      }
      if (start[0] == 0 && start[1] != 0 && start[2] == 0 && start[3] != 0) {
        return StandardCharsets.UTF_16BE;
      }
    }
    return StandardCharsets.UTF_8;
  }
}
