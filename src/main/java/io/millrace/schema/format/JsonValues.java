package io.millrace.schema.format;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Pattern;

/**
 * The JSON form of single values, alike in all formats: 64-bit numbers as texts, because
 * JavaScript's numbers hold 53 bits; bytes as base64; texts for the numbers that JSON lacks.
 *
 * <p>Threading: stateless.
 */
final class JsonValues {
  private static final char REPLACEMENT = '\uFFFD';

  /** As in JSON; cells of CSV are texts. */
  private static final Pattern NUMBER = Pattern.compile("-?[0-9]+(\\.[0-9]+)?([eE][+-]?[0-9]+)?");

  /** A UUID is valid in the URL alphabet of base64, but one in 10^22 values of 27 bytes is one. */
  private static final Pattern UUID =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

  private JsonValues() {}

  /**
   * Refuses an invalid value.
   *
   * @param expected has no part of the value
   */
  static void require(boolean valid, JsonNode value, String expected) throws InvalidValueException {
    if (!valid) {
      throw InvalidValueException.breaking("must be " + expected, ", not " + shown(value));
    }
  }

  /** The beginning of a value, for a message. */
  static String shown(JsonNode value) {
    String text = value.toString();
    return text.length() > 100 ? text.substring(0, 100) + "..." : text;
  }

  static void writeLong(JsonGenerator out, long value) throws IOException {
    out.writeString(Long.toString(value));
  }

  static long readLong(JsonNode value) throws InvalidValueException {
    try {
      if (value.isTextual()) {
        return Long.parseLong(value.textValue());
      }
    } catch (NumberFormatException e) {
      require(false, value, "a 64-bit integer");
    }
    // Spreadsheets write 5.0.
    require(
        value.isNumber() && value.canConvertToLong() && value.canConvertToExactIntegral(),
        value,
        "a 64-bit integer, best as a text");
    return value.longValue();
  }

  static int readInt(JsonNode value) throws InvalidValueException {
    long number = readLong(value);
    require(number == (int) number, value, "a 32-bit integer");
    return (int) number;
  }

  static boolean readBoolean(JsonNode value) throws InvalidValueException {
    require(value.isBoolean(), value, "true or false");
    return value.booleanValue();
  }

  static void writeDouble(JsonGenerator out, double value) throws IOException {
    if (value == 0 && Double.doubleToRawLongBits(value) != 0) {
      out.writeString("-0.0");
    } else {
      out.writeNumber(value);
    }
  }

  static double readDouble(JsonNode value) throws InvalidValueException {
    double number = value.isTextual() ? textNumber(value) : value.doubleValue();
    require(value.isTextual() || isFinite(value, number), value, "a 64-bit number");
    return number;
  }

  static void writeFloat(JsonGenerator out, float value) throws IOException {
    if (value == 0 && Float.floatToRawIntBits(value) != 0) {
      out.writeString("-0.0");
    } else {
      out.writeNumber(value);
    }
  }

  static float readFloat(JsonNode value) throws InvalidValueException {
    float number = value.isTextual() ? (float) textNumber(value) : value.floatValue();
    boolean isNamed = value.isTextual() && !NUMBER.matcher(value.textValue()).matches();
    require(
        isNamed || ((value.isNumber() || value.isTextual()) && Float.isFinite(number)),
        value,
        "a 32-bit number");
    return number;
  }

  private static boolean isFinite(JsonNode value, double number) {
    return value.isNumber() && Double.isFinite(number);
  }

  private static double textNumber(JsonNode value) throws InvalidValueException {
    return switch (value.textValue()) {
      case "NaN" -> Double.NaN;
      case "Infinity" -> Double.POSITIVE_INFINITY;
      case "-Infinity" -> Double.NEGATIVE_INFINITY;
      case "-0.0" -> -0.0;
      default -> {
        String text = value.textValue();
        double number = NUMBER.matcher(text).matches() ? Double.parseDouble(text) : Double.NaN;
        require(Double.isFinite(number), value, "a number, NaN, Infinity or -Infinity");
        yield number;
      }
    };
  }

  static void writeBytes(JsonGenerator out, byte[] value) throws IOException {
    out.writeString(Base64.getEncoder().encodeToString(value));
  }

  static byte[] readBytes(JsonNode value) throws InvalidValueException {
    require(value.isTextual(), value, "base64");
    // Vert.x writes bytes in the URL alphabet.
    String standard = value.textValue().replace('-', '+').replace('_', '/');
    boolean isUrlAlphabet = !standard.equals(value.textValue());
    if (isUrlAlphabet && UUID.matcher(value.textValue()).matches()) {
      throw InvalidValueException.breaking("must be base64", ", not a UUID");
    }
    try {
      byte[] bytes = Base64.getDecoder().decode(standard);
      if (value instanceof JsonTree.WatchedText text
          && (isUrlAlphabet || !standard.endsWith(lastGroupOf(bytes)))) {
        text.doubts.oddBytes++;
      }
      return bytes;
    } catch (IllegalArgumentException e) {
      throw InvalidValueException.breaking("is not base64", ": " + e.getMessage());
    }
  }

  /**
   * The padded end of the standard base64 of these bytes. The decoder also takes an end without its
   * padding, or with leftover bits (RFC 4648, 3.5), which is then read as another text.
   */
  private static String lastGroupOf(byte[] bytes) {
    int from = bytes.length - bytes.length % 3;
    return Base64.getEncoder().encodeToString(Arrays.copyOfRange(bytes, from, bytes.length));
  }

  /** The text that these bytes are. */
  static String text(byte[] utf8) throws IOException {
    String text = new String(utf8, StandardCharsets.UTF_8);
    if (text.indexOf(REPLACEMENT) >= 0
        && !Arrays.equals(text.getBytes(StandardCharsets.UTF_8), utf8)) {
      throw new IOException("a text is not UTF-8");
    }
    return text;
  }

  /** The bytes of a text; a lone surrogate has none. */
  static byte[] utf8(String text) throws InvalidValueException {
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    if (!new String(utf8, StandardCharsets.UTF_8).equals(text)) {
      throw InvalidValueException.breaking("is not valid Unicode");
    }
    return utf8;
  }

  static byte[] readText(JsonNode value) throws InvalidValueException {
    require(value.isTextual(), value, "a text");
    return utf8(value.textValue());
  }

  /** The text itself, if it has bytes. */
  static String unicode(String text) throws InvalidValueException {
    return new String(utf8(text), StandardCharsets.UTF_8);
  }
}
