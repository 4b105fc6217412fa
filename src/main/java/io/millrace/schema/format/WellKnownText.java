package io.millrace.schema.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The texts of Protobuf's {@code Timestamp}, {@code Duration} and {@code FieldMask}. A message that
 * has none, such as a duration whose parts differ in sign, gives an empty result.
 *
 * <p>Threading: stateless.
 */
final class WellKnownText {
  private static final int NANO_DIGITS = 9;
  private static final Pattern DURATION = Pattern.compile("-?[0-9]{1,12}(\\.[0-9]{1,9})?s");
  private static final Pattern UNDERSCORE = Pattern.compile("_([a-z])");
  private static final Pattern CAPITAL = Pattern.compile("[A-Z]");
  private static final Pattern JSON_PATH = Pattern.compile("[A-Za-z0-9.]+");

  private WellKnownText() {}

  static Object field(Message message, int number) {
    return message.getField(message.getDescriptorForType().findFieldByNumber(number));
  }

  /** Sets a field as serializers write it: not at all if it has its default. */
  static void set(DynamicMessage.Builder message, int number, Object value) {
    FieldDescriptor field = message.getDescriptorForType().findFieldByNumber(number);
    if (!value.equals(field.getDefaultValue())) {
      message.setField(field, value);
    }
  }

  static Optional<String> ofTimestamp(Message time) {
    return Optional.of(IsoTime.ofInstant((Long) field(time, 1), (Integer) field(time, 2)))
        .filter(text -> !text.isEmpty());
  }

  static void readTimestamp(JsonNode text, DynamicMessage.Builder into)
      throws InvalidValueException {
    Instant time = IsoTime.parseInstant(text.textValue());
    set(into, 1, time.getEpochSecond());
    set(into, 2, time.getNano());
  }

  static Optional<String> ofDuration(Message duration) {
    long seconds = (Long) field(duration, 1);
    int nanos = (Integer) field(duration, 2);
    BigDecimal fraction = BigDecimal.valueOf(nanos, NANO_DIGITS);
    if (!isDuration(seconds)
        || fraction.abs().compareTo(BigDecimal.ONE) >= 0
        || Long.signum(seconds) * Integer.signum(nanos) < 0) {
      return Optional.empty();
    }
    int digits = (fraction.stripTrailingZeros().scale() + 2) / 3 * 3;
    return Optional.of(
        fraction.add(BigDecimal.valueOf(seconds)).setScale(digits).toPlainString() + "s");
  }

  private static boolean isDuration(long seconds) {
    return -WellKnownType.MAX_DURATION_SECONDS <= seconds
        && seconds <= WellKnownType.MAX_DURATION_SECONDS;
  }

  static void readDuration(JsonNode json, DynamicMessage.Builder into)
      throws InvalidValueException {
    String text = json.textValue();
    JsonValues.require(DURATION.matcher(text).matches(), json, "a duration such as 1.5s");
    BigDecimal seconds = new BigDecimal(text.substring(0, text.length() - 1));
    JsonValues.require(isDuration(seconds.longValue()), json, "at most 10,000 years");
    set(into, 1, seconds.longValue());
    set(into, 2, seconds.remainder(BigDecimal.ONE).movePointRight(NANO_DIGITS).intValue());
  }

  static Optional<String> ofFieldMask(Message mask) {
    List<String> paths = ((List<?>) field(mask, 1)).stream().map(String.class::cast).toList();
    return paths.stream()
            .allMatch(
                path ->
                    JSON_PATH.matcher(camelCase(path)).matches()
                        && snakeCase(camelCase(path)).equals(path))
        ? Optional.of(paths.stream().map(WellKnownText::camelCase).collect(Collectors.joining(",")))
        : Optional.empty();
  }

  static void readFieldMask(JsonNode json, DynamicMessage.Builder into)
      throws InvalidValueException {
    if (json.textValue().isEmpty()) {
      return;
    }
    for (String path : json.textValue().split(",", -1)) {
      JsonValues.require(
          JSON_PATH.matcher(path).matches(), json, "paths such as user.firstName,id");
      into.addRepeatedField(into.getDescriptorForType().findFieldByNumber(1), snakeCase(path));
    }
  }

  private static String camelCase(String path) {
    return UNDERSCORE.matcher(path).replaceAll(found -> found.group(1).toUpperCase(Locale.ROOT));
  }

  private static String snakeCase(String path) {
    return CAPITAL.matcher(path).replaceAll("_$0").toLowerCase(Locale.ROOT);
  }
}
