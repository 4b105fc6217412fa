package io.millrace.schema.format;

/**
 * Thrown for bytes in the URL alphabet of base64, if the value has {@link
 * JsonValue#isStandardBase64}. Vert.x writes bytes that way, but {@code order-17} may as well be
 * the text of a producer whose field has since become bytes. The caller knows the earlier versions,
 * and decides.
 */
public final class UrlAlphabetException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  UrlAlphabetException() {
    super(
        "a value with '-' or '_' may be a text, as in an earlier version of the schema, or bytes in"
            + " base64url; name the schema, or send bytes in standard base64",
        null,
        false,
        false);
  }
}
