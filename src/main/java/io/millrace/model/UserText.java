package io.millrace.model;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Properties;

/**
 * The reader of every file that a user can edit: settings, passwords, certificates and schemas. It
 * takes them as editors save them: in UTF-8, UTF-16 or UTF-32, with or without a byte-order mark.
 * The caller adds the file's name to a failure.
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

  /** The text of a file that may also be in Latin-1, as Kafka's tools read their files. */
  public static String readOrLatin1(Path file) throws IOException {
    byte[] bytes = bytes(Files.newInputStream(file), MAX_BYTES);
    try {
      return decode(bytes);
    } catch (CharacterCodingException e) {
      if (!encoding(bytes).equals(UTF_8)) {
        throw e;
      }
      return new String(bytes, ISO_8859_1).substring(markBytes(bytes));
    }
  }

  /**
   * The properties in a file, which may also be in Latin-1.
   *
   * @throws IllegalArgumentException if it has a malformed escape
   */
  public static Properties properties(Path file) throws IOException {
    Properties properties = new Properties();
    properties.load(new StringReader(readOrLatin1(file)));
    return properties;
  }

  /** The text of a PEM file, without the byte-order marks of the files that it was joined from. */
  public static String pem(Path file) throws IOException {
    return readOrLatin1(file).replace("\uFEFF", "");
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
   * The encoding of a text that starts with these bytes. Two letters in UTF-16 are two letters and
   * two zeros; no text in UTF-8 has any zeros.
   */
  public static Charset encoding(byte[] start) {
    int mark = markBytes(start);
    if (mark == 4) {
      return Charset.forName(start[0] == 0 ? "UTF-32BE" : "UTF-32LE");
    } else if (mark == 2) {
      return start[0] == (byte) 0xff ? UTF_16LE : UTF_16BE;
    } else if (mark == 0 && start.length >= START_BYTES) {
      if (start[0] != 0 && start[1] == 0 && start[2] != 0 && start[3] == 0) {
        return UTF_16LE;
      } else if (start[0] == 0 && start[1] != 0 && start[2] == 0 && start[3] != 0) {
        return UTF_16BE;
      }
    }
    return UTF_8;
  }

  /** The length of the byte-order mark of a text that starts with these bytes; 0 without one. */
  public static int markBytes(byte[] start) {
    String first = HexFormat.of().formatHex(start, 0, Math.min(start.length, START_BYTES));
    if (first.startsWith("efbbbf")) {
      return 3;
    } else if (first.equals("fffe0000") || first.equals("0000feff")) {
      return 4;
    }
    return first.startsWith("fffe") || first.startsWith("feff") ? 2 : 0;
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

  private static String decode(byte[] bytes) throws CharacterCodingException {
    Charset encoding = encoding(bytes);
    ByteBuffer input = ByteBuffer.wrap(bytes).position(markBytes(bytes));
    CharBuffer text = CharBuffer.allocate(bytes.length);
    if (encoding.newDecoder().decode(input, text, true).isError()) {
      long line = text.put('?').flip().toString().lines().count();
      throw new WrongEncodingException("line " + line + " is not " + encoding);
    }
    return text.flip().toString();
  }

  /** The failure to decode a text, whose message names the line. */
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
