package io.millrace.cli;

import io.millrace.cli.input.TextEncoding;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;

/** Small text files as editors save them: UTF-8 or UTF-16, with or without a byte-order mark. */
final class UserText {
  private UserText() {}

  /**
   * The text of a file.
   *
   * @throws CharacterCodingException if it is in another encoding
   */
  static String read(Path file) throws IOException {
    return read(Files.newInputStream(file));
  }

  /** The same of a stream, which is closed. */
  static String read(InputStream input) throws IOException {
    try (input;
        InputStream utf8 = TextEncoding.toUtf8(input, Optional.empty(), "", note -> {})) {
      ByteBuffer bytes = ByteBuffer.wrap(utf8.readAllBytes());
      CharBuffer text = CharBuffer.allocate(bytes.remaining());
      if (StandardCharsets.UTF_8.newDecoder().decode(bytes, text, true).isError()) {
        throw new NotUtf8Exception(text.put('?').flip().toString().lines().count());
      }
      return text.flip().toString();
    }
  }

  /**
   * A secret from the environment or the terminal, which Java has decoded by the locale.
   *
   * @param source where it came from, for the message
   * @throws StreamException if Java has replaced characters in it
   */
  static String decoded(String secret, String source) {
    if (secret.contains("\uFFFD")) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          source
              + " has characters that the locale's encoding lacks; run the command with LC_ALL=C.UTF-8");
    }
    return secret;
  }

  /** The failure to decode a text, whose message names the line. */
  private static final class NotUtf8Exception extends CharacterCodingException {
    private final long line;

    NotUtf8Exception(long line) {
      this.line = line;
    }

    @Override
    public String getMessage() {
      return "line " + line + " is not UTF-8";
    }
  }

  /** The properties in a file, which may also be in Latin-1, as Kafka's tools read it. */
  static Properties properties(Path file) throws IOException {
    String text;
    try {
      text = read(file);
    } catch (CharacterCodingException e) {
      text = Files.readString(file, StandardCharsets.ISO_8859_1);
    }
    Properties properties = new Properties();
    properties.load(new StringReader(text));
    return properties;
  }
}
