package io.millrace.model.access;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.system.UserText;
import java.io.IOException;
import java.nio.file.FileSystemException;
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
    String text;
    try {
      text = UserText.read(Path.of(file), MAX_BYTES);
    } catch (IOException | InvalidPathException e) {
      // The name may be a token in the wrong place.
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "the token file %s cannot be read: %s"
              .formatted(
                  hiddenIn(file),
                  e instanceof FileSystemException || e instanceof InvalidPathException
                      ? e.getClass().getSimpleName()
                      : e.getMessage()));
    }
    return parse(text, "the file " + file);
  }
}
