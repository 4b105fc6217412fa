package io.millrace.schema.format;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;

/**
 * The text of decimal numbers that are stored as a whole number in big-endian bytes: {@code
 * "12.50"} for 1250 with a scale of 2.
 *
 * @param precision how many digits the schema allows
 */
record DecimalText(int precision, int scale) {
  /** Converting longer numbers to decimal digits takes too long. */
  static final int MAX_BYTES = 1_024;

  private static final int MAX_DIGITS = 2_500;

  /** Whether numbers of this scale have a text of reasonable length. */
  boolean isUsable() {
    return scale >= 0 && scale <= MAX_DIGITS;
  }

  String text(byte[] unscaled) throws IOException {
    if (unscaled.length == 0 || unscaled.length > MAX_BYTES) {
      throw new IOException("a decimal of " + unscaled.length + " bytes, expected 1 to 1024");
    }
    // Some writers exceed the precision, and Avro's own reader takes that.
    return new BigDecimal(new BigInteger(unscaled), scale).toPlainString();
  }

  byte[] unscaled(JsonNode value) throws InvalidValueException {
    String text = value.asText();
    JsonValues.require(
        (value.isTextual() || value.isNumber()) && text.length() <= 2 * MAX_DIGITS,
        value,
        "a decimal number as text");
    try {
      BigDecimal number = new BigDecimal(text);
      // Before the scale is set, which would write out a large exponent.
      if (number.signum() != 0 && Math.abs((long) number.scale()) > 2 * MAX_DIGITS) {
        throw new ArithmeticException("it is too long");
      }
      BigDecimal scaled =
          number.signum() == 0 ? BigDecimal.valueOf(0, scale) : number.setScale(scale);
      if (scaled.precision() > precision) {
        throw new ArithmeticException("it has more than " + precision + " digits");
      }
      return scaled.unscaledValue().toByteArray();
    } catch (NumberFormatException e) {
      throw InvalidValueException.breaking(
          "is no decimal number such as -1234.5", ": " + JsonValues.shown(value));
    } catch (ArithmeticException e) {
      throw InvalidValueException.breaking(
          "is no number with " + scale + " decimal places", ": " + e.getMessage());
    }
  }
}
