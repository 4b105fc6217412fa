package io.millrace.model.access;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** The reader of bearer tokens that users provide. Its errors never show a token. */
public final class BearerToken {
  private static final int MAX_BYTES = 65_536;

  /** RFC 6750, 2.1. */
  private static final Pattern FORM = Pattern.compile("[A-Za-z0-9._~+/-]+=*");

  private static final Pattern CONFIDENTIAL_URL =
      Pattern.compile(
          "(?i)https://.*|http://(localhost|127(\\.[0-9]+){3}|\\[::1])(:[0-9]+)?(/.*)?");

  private BearerToken() {}

  /** Whether a token may be sent to this URL: over TLS, or within this machine. */
  public static boolean isSafeFor(String url) {
    return CONFIDENTIAL_URL.matcher(url).matches();
  }

  /** A message in which whatever looks like a JWT is left out. */
  public static String hiddenIn(String message) {
    return message.replaceAll("eyJ[\\w-]++\\.[\\w.-]++", "eyJ...");
  }

  /**
   * The token in a text, without blanks around it.
   *
   * @param source where the text is from, for errors
   * @throws StreamException INVALID_CONFIG if the text is something else
   */
  public static String parse(String text, String source) {
    String token = text.strip();
    if (!FORM.matcher(token).matches()) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          token.isEmpty()
              ? source + " is empty, expected a token"
              : source + " has more than a token; leave out quotes, JSON and the word Bearer");
    }
    return token;
  }

  /**
   * The token in a file, which may have a byte-order mark and be in UTF-16.
   *
   * @throws StreamException INVALID_CONFIG if it cannot be read or has something else
   */
  public static String read(String file) {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(Path.of(file))) {
      bytes = in.readNBytes(MAX_BYTES);
    } catch (IOException | InvalidPathException e) {
      // The name may be a token in the wrong place.
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "the token file %s cannot be read: %s"
              .formatted(hiddenIn(file), e.getClass().getSimpleName()));
    }
    boolean isUtf16 = bytes.length > 0 && (bytes[0] & 0xFE) == 0xFE;
    String text = new String(bytes, isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
    return parse(text.replaceFirst("^\\uFEFF", ""), "the file " + file);
  }
}
