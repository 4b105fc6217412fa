package io.millrace.model.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;
import org.jspecify.annotations.Nullable;

/**
 * The reader of every file that a user can edit: settings, passwords, certificates and schemas. It
 * takes UTF-8, and the UTF-16 or UTF-32 that a byte-order mark announces. The caller adds the
 * file's name to a failure.
 */
public final class UserText {
  /** The bytes at the start of a text that tell its encoding. */
  public static final int START_BYTES = 4;

  private static final int MAX_BYTES = 64 << 20;

  private UserText() {}

  /**
   * The text of a file.
   *
   * @throws CharacterCodingException if it is in another encoding
   */
  public static String read(Path file) throws IOException {
    return read(file, MAX_BYTES);
  }

  /** The same of a file that is refused if it has more than these bytes. */
  public static String read(Path file, int maxBytes) throws IOException {
    return decode(bytes(Files.newInputStream(file), maxBytes));
  }

  /** The same of a stream, which is closed. */
  public static String read(InputStream input) throws IOException {
    return decode(bytes(input, MAX_BYTES));
  }

  /** The password in a file, which is its first line; empty if it has none. */
  public static String password(Path file) throws IOException {
    return read(file).lines().findFirst().orElse("");
  }

  /**
   * The warning about a password with white space at either end, which an editor does not show.
   *
   * @param origin follows "the password" in the sentence, such as "in FILE"
   */
  public static Optional<String> passwordWarning(String password, String origin) {
    return password.equals(password.strip())
        ? Optional.empty()
        : Optional.of(
            "the password %s begins or ends with white space, which is part of it"
                .formatted(origin));
  }

  /**
   * The properties in a file.
   *
   * @throws IllegalArgumentException if it has a malformed escape
   */
  public static Properties properties(Path file) throws IOException {
    Properties properties = new Properties();
    properties.load(new StringReader(read(file)));
    return properties;
  }

  /**
   * The text of a PEM file, without the byte-order marks of the files that it was joined from. Its
   * blocks are ASCII, so the comments between them need not be decodable.
   */
  public static String pem(Path file) throws IOException {
    byte[] bytes = bytes(Files.newInputStream(file), MAX_BYTES);
    return new String(bytes, encoding(bytes)).replace("\uFEFF", "");
  }

  /**
   * The same of a file that must have a block of this kind.
   *
   * @param kind CERTIFICATE or PRIVATE KEY
   */
  public static String pem(Path file, String kind) throws IOException {
    String text = pem(file);
    if (!text.contains(" " + kind + "-----")) {
      throw new IOException(
          text.isBlank()
              ? "it is empty"
              : "it is not in PEM format, since it has no line '-----BEGIN " + kind + "-----'");
    }
    return text;
  }

  /**
   * A secret from the environment or the terminal, which Java has decoded by the locale.
   *
   * @param source where it came from, for the message
   * @throws StreamException if Java has replaced characters in it
   */
  public static String decoded(String secret, String source) {
    if (secret.contains("\uFFFD")) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          source
              + " has characters that the locale's encoding lacks; run the command with LC_ALL=C.UTF-8");
    }
    return secret;
  }

  /**
   * The encoding of a text that starts with these bytes: that of its byte-order mark, or UTF-8.
   *
   * @throws CharacterCodingException if it is UTF-16 without a mark, whose zeros are valid UTF-8
   */
  public static Charset encoding(byte[] start) throws IOException {
    ByteOrderMark mark = mark(start);
    if (mark != null) {
      return Charset.forName(mark.getCharsetName());
    } else if (start.length >= START_BYTES
        && (start[0] == 0) == (start[2] == 0)
        && (start[1] == 0) == (start[3] == 0)
        && (start[0] == 0) != (start[1] == 0)) {
      throw new WrongEncodingException("it is UTF-16 without a byte-order mark");
    }
    return UTF_8;
  }

  /** The length of the byte-order mark of a text that starts with these bytes; 0 without one. */
  public static int markBytes(byte[] start) throws IOException {
    ByteOrderMark mark = mark(start);
    return mark == null ? 0 : mark.length();
  }

  private static @Nullable ByteOrderMark mark(byte[] start) throws IOException {
    try (BOMInputStream text =
        BOMInputStream.builder()
            .setByteArray(start)
            .setByteOrderMarks(
                ByteOrderMark.UTF_8,
                ByteOrderMark.UTF_16LE,
                ByteOrderMark.UTF_16BE,
                ByteOrderMark.UTF_32LE,
                ByteOrderMark.UTF_32BE)
            .get()) {
      return text.getBOM();
    }
  }

  private static byte[] bytes(InputStream input, int maxBytes) throws IOException {
    try (input) {
      byte[] bytes = input.readNBytes(maxBytes + 1);
      if (bytes.length > maxBytes) {
        throw new IOException("it is larger than " + maxBytes + " bytes");
      }
      return bytes;
    }
  }

  private static String decode(byte[] bytes) throws IOException {
    Charset encoding = encoding(bytes);
    ByteBuffer input = ByteBuffer.wrap(bytes).position(markBytes(bytes));
    CharBuffer text = CharBuffer.allocate(bytes.length);
    if (encoding.newDecoder().decode(input, text, true).isError()) {
      long line = text.put('?').flip().toString().lines().count();
      throw new WrongEncodingException("line " + line + " is not " + encoding);
    }
    return text.flip().toString();
  }

  /** The failure to decode a text, whose message names the line or the encoding. */
  private static final class WrongEncodingException extends CharacterCodingException {
    private final String reason;

    WrongEncodingException(String reason) {
      this.reason = reason;
    }

    @Override
    public String getMessage() {
      return reason;
    }

    @Override
    public String toString() {
      return reason;
    }
  }
}
