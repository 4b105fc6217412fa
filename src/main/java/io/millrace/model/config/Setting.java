package io.millrace.model.config;

import io.millrace.model.ErrorCode;
import io.millrace.model.Feature;
import io.millrace.model.StreamException;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A setting: its name, parser, default value and one line of documentation. The unit is part of the
 * name where Kafka's name has it ({@code .ms}, {@code .bytes}); otherwise the documentation gives
 * it.
 *
 * <p>Each type of value has two factories: released programs call those with a documentation.
 *
 * @param <T> the type of the value
 */
public final class Setting<T> {
  /**
   * The text for an empty list, where that is a valid value ({@link #hasNone}); an empty text
   * resets a setting to its default.
   */
  public static final String NONE = "none";

  private static final String AUTO = "auto";
  private static final String OR_AUTO = "auto, or 1 to ";

  private final String name;
  private final T defaultValue;
  private final Values<T> values;
  private final TopicTraits traits;
  private final String documentation;
  private final SettingScope scope;

  private Setting(
      String name,
      T defaultValue,
      Values<T> values,
      TopicTraits traits,
      String documentation,
      SettingScope scope) {
    this.scope = scope;
    this.name = name;
    this.defaultValue = defaultValue;
    this.values = values;
    this.traits = traits;
    this.documentation = documentation;
  }

  private Setting(
      String name, T defaultValue, String type, String range, Function<String, T> parser) {
    this(
        name,
        defaultValue,
        new Values<>(type, range, List.of(), parser),
        TopicTraits.none(),
        "",
        SettingScope.RESTART);
  }

  /**
   * The values that a setting accepts.
   *
   * @param choices them all, where they are few
   */
  private record Values<T>(
      String type, String range, List<String> choices, Function<String, T> parser) {}

  /**
   * The settings that a class has as constants, in the order of its source; to be called below
   * them.
   */
  public static List<Setting<?>> constantsOf(Class<?> holder) {
    return Arrays.stream(holder.getDeclaredFields())
        .filter(field -> field.getType() == Setting.class)
        .<Setting<?>>map(Setting::constant)
        .toList();
  }

  private static Setting<?> constant(Field field) {
    try {
      return (Setting<?>) Objects.requireNonNull(field.get(null));
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(field + " is not public", e);
    }
  }

  public static Setting<Boolean> bool(String name, boolean defaultValue, String documentation) {
    return bool(name, defaultValue).doc(documentation);
  }

  public static Setting<Boolean> bool(String name, boolean defaultValue) {
    return new Setting<>(
            name,
            defaultValue,
            "boolean",
            "true or false",
            text ->
                switch (text.toLowerCase(Locale.ROOT)) {
                  case "true" -> true;
                  case "false" -> false;
                  default -> throw new IllegalArgumentException(text);
                })
        .among(List.of("false", "true"));
  }

  public static Setting<Integer> integer(
      String name, int defaultValue, int min, int max, String documentation) {
    return integer(name, defaultValue, min, max).doc(documentation);
  }

  /** A 32-bit number from {@code min} to {@code max}, both included. */
  public static Setting<Integer> integer(String name, int defaultValue, int min, int max) {
    return new Setting<>(
        name,
        defaultValue,
        "int",
        min + " to " + max,
        text -> (int) inRange(Integer.parseInt(text), min, max));
  }

  public static Setting<Integer> integerOrAuto(String name, int max, String documentation) {
    return integerOrAuto(name, max).doc(documentation);
  }

  /**
   * A 32-bit number from 1 to {@code max}, or {@code auto}, which is the default and reads as 0.
   */
  public static Setting<Integer> integerOrAuto(String name, int max) {
    return new Setting<>(
        name,
        0,
        "int",
        OR_AUTO + max,
        text -> text.equals(AUTO) ? 0 : (int) inRange(Integer.parseInt(text), 1, max));
  }

  public static Setting<Long> longInteger(
      String name, long defaultValue, long min, long max, String documentation) {
    return longInteger(name, defaultValue, min, max).doc(documentation);
  }

  /** A 64-bit number from {@code min} to {@code max}, both included. */
  public static Setting<Long> longInteger(String name, long defaultValue, long min, long max) {
    return new Setting<>(
        name,
        defaultValue,
        "long",
        max == Long.MAX_VALUE ? min + " or more" : min + " to " + max,
        text -> inRange(Long.parseLong(text), min, max));
  }

  public static Setting<String> text(String name, String defaultValue, String documentation) {
    return text(name, defaultValue).doc(documentation);
  }

  /** Free text; empty means unset. */
  public static Setting<String> text(String name, String defaultValue) {
    return new Setting<>(name, defaultValue, "string", "any text", Function.identity());
  }

  public static Setting<List<String>> list(
      String name, List<String> defaultValue, String documentation) {
    return list(name, defaultValue).doc(documentation);
  }

  /** Comma-separated words; blanks around them are dropped. */
  public static Setting<List<String>> list(String name, List<String> defaultValue) {
    return new Setting<>(
        name,
        List.copyOf(defaultValue),
        "list",
        "comma-separated",
        text ->
            Arrays.stream(text.split(","))
                .map(String::trim)
                .filter(word -> !word.isEmpty())
                .toList());
  }

  public static <E extends Enum<E>> Setting<E> choice(
      String name, E defaultValue, String documentation) {
    return choice(name, defaultValue).doc(documentation);
  }

  /** One of an enum's constants, spelled as {@link EnumNames#spelled} says. */
  public static <E extends Enum<E>> Setting<E> choice(String name, E defaultValue) {
    Class<E> type = defaultValue.getDeclaringClass();
    return new Setting<>(
            name,
            defaultValue,
            "choice",
            "one of " + EnumNames.spelled(type.getEnumConstants()),
            text -> EnumNames.one(type.getEnumConstants(), text))
        .among(Arrays.stream(type.getEnumConstants()).map(Setting::spelled).toList());
  }

  public static <E extends Enum<E>> Setting<List<E>> choices(
      String name, List<E> defaultValue, String documentation) {
    return choices(name, defaultValue).doc(documentation);
  }

  /**
   * Some of an enum's constants, comma-separated, each at most once, or {@code none}; spelled as a
   * {@link #choice} is.
   */
  public static <E extends Enum<E>> Setting<List<E>> choices(String name, List<E> defaultValue) {
    E[] constants = defaultValue.get(0).getDeclaringClass().getEnumConstants();
    List<String> words = Arrays.stream(constants).map(Setting::spelled).toList();
    return new Setting<>(
            name,
            List.copyOf(defaultValue),
            "list",
            "one or more of " + EnumNames.spelled(constants) + ", comma-separated, or " + NONE,
            text -> EnumNames.some(constants, text))
        .among(
            Stream.of(words, List.of(String.join(",", words), NONE))
                .flatMap(List::stream)
                .toList());
  }

  public static Setting<Double> decimal(
      String name, double defaultValue, double min, double max, String documentation) {
    return decimal(name, defaultValue, min, max).doc(documentation);
  }

  /** A decimal number from {@code min} to {@code max}, both included. */
  public static Setting<Double> decimal(String name, double defaultValue, double min, double max) {
    return new Setting<>(
        name,
        defaultValue,
        "double",
        min + " to " + max,
        text -> {
          double value = Double.parseDouble(text);
          if (!(value >= min && value <= max)) {
            throw new IllegalArgumentException(value + " is out of range");
          }
          return value;
        });
  }

  /** The same setting with fewer accepted values, which {@code newRange} describes. */
  Setting<T> restricted(String newRange, Predicate<T> accepted) {
    Function<String, T> checked =
        text -> {
          T value = values.parser().apply(text);
          if (!accepted.test(value)) {
            throw new IllegalArgumentException(text);
          }
          return value;
        };
    Values<T> fewer = new Values<>(values.type(), newRange, List.of(), checked);
    return new Setting<>(name, defaultValue, fewer, traits, documentation, scope);
  }

  /** The same choice, accepted in capitals too. */
  Setting<T> inAnyCase() {
    Function<String, T> parser = text -> values.parser().apply(text.toLowerCase(Locale.ROOT));
    Values<T> lenient = new Values<>(values.type(), values.range(), values.choices(), parser);
    return new Setting<>(name, defaultValue, lenient, traits, documentation, scope);
  }

  private Setting<T> among(List<String> choices) {
    Values<T> listed = new Values<>(values.type(), values.range(), choices, values.parser());
    return new Setting<>(name, defaultValue, listed, traits, documentation, scope);
  }

  /** The same setting with this documentation. */
  public Setting<T> doc(String text) {
    return new Setting<>(name, defaultValue, values, traits, text, scope);
  }

  /** The same setting in this area, under which settings with the same purpose are shown. */
  Setting<T> in(String purpose) {
    return with(traits.in(purpose));
  }

  /**
   * The same topic setting, refused until all nodes have the feature. Older ones cannot read its
   * name.
   */
  Setting<T> since(Feature feature) {
    return with(traits.since(feature));
  }

  /** The same topic setting, which keeps its value when Kafka's AlterConfigs omits it. */
  Setting<T> notInKafka() {
    return with(traits.with(TopicTraits.Flag.NOT_IN_KAFKA));
  }

  /** The same topic setting, which a mirror does not copy from its source. */
  Setting<T> notMirrored() {
    return with(traits.with(TopicTraits.Flag.NOT_MIRRORED));
  }

  /** The same topic setting, for which brokers have no {@code topic.defaults.} setting. */
  Setting<T> withoutBrokerDefault() {
    return with(traits.with(TopicTraits.Flag.WITHOUT_BROKER_DEFAULT));
  }

  private Setting<T> with(TopicTraits changed) {
    return new Setting<>(name, defaultValue, values, changed, documentation, scope);
  }

  boolean is(TopicTraits.Flag flag) {
    return traits.flags().contains(flag);
  }

  /** Whether nodes of a metadata version can read this value; an empty text is the default. */
  boolean isReadableIn(int metadataVersion) {
    return metadataVersion >= traits.sinceVersion();
  }

  /** The same setting under another name, for the defaults at another level. */
  Setting<T> renamed(String otherName) {
    return new Setting<>(otherName, defaultValue, values, traits, documentation, scope);
  }

  /**
   * The same broker setting, changeable while the broker runs. Its readers must ask {@code
   * NodeSettings} for the value each time.
   */
  Setting<T> live(SettingScope newScope) {
    return new Setting<>(name, defaultValue, values, traits, documentation, newScope);
  }

  /** The way in which it is changed, if it is a broker setting. */
  public SettingScope scope() {
    return scope;
  }

  public String name() {
    return name;
  }

  public T defaultValue() {
    return defaultValue;
  }

  /** The default as a user would write it. */
  public String defaultText() {
    return format(defaultValue);
  }

  /** One of boolean, int, long, double, string, list, choice. */
  public String type() {
    return values.type();
  }

  /** A description of the accepted values. */
  public String range() {
    return values.range();
  }

  /** All accepted values, or the usual combinations, where they are few; else empty. */
  public List<String> choices() {
    return values.choices();
  }

  /** What the setting is about, in a word; empty except for topic settings. */
  public String area() {
    return traits.area();
  }

  /** The unit: "ms", "bytes", "bytes/s", or empty where the documentation gives it. */
  public String unit() {
    if (name.endsWith(".bytes.per.second")) {
      return "bytes/s";
    }
    return name.endsWith(".ms") ? "ms" : name.endsWith("bytes") ? "bytes" : "";
  }

  public String documentation() {
    return documentation;
  }

  /**
   * The environment variable that sets it: {@code MILLRACE_} and the name in capitals, with '_' for
   * '.' and '-'.
   */
  public String environmentName() {
    return "MILLRACE_" + name.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
  }

  /**
   * Parses a value as users write it.
   *
   * @throws StreamException INVALID_CONFIG that names the setting, the value and what was expected
   */
  public T parse(String text) {
    try {
      return values.parser().apply(withoutUnit(text).trim());
    } catch (IllegalArgumentException e) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "%s is '%s', expected %s%s%s%s"
              .formatted(
                  name,
                  text,
                  type().equals("choice") ? "" : type() + ", ",
                  range(),
                  defaultText().isEmpty() ? "" : " (default " + defaultText() + ")",
                  text.matches("[0-9. ]+[A-Za-z].*") ? Units.hint(name) : ""),
          e);
    }
  }

  /** The number for a duration or a size such as {@code 7d}; any other text stays as it is. */
  String withoutUnit(String text) {
    return defaultValue instanceof Number ? Units.toNumber(name, text) : text;
  }

  /** The value as a user would write it, so that {@code parse(format(v))} equals {@code v}. */
  public String format(T value) {
    if (value instanceof List<?> words) {
      return words.isEmpty() && hasNone()
          ? NONE
          : words.stream().map(Setting::spelled).collect(Collectors.joining(","));
    }
    if (range().startsWith(OR_AUTO) && value.equals(0)) {
      return AUTO;
    }
    return spelled(value);
  }

  /** The text of the same value in its canonical form, that of {@link #format}. */
  public String normalized(String text) {
    return format(parse(text));
  }

  /** Whether an empty list is a value of its own, written {@code none}. */
  public boolean hasNone() {
    return range().endsWith("or " + NONE);
  }

  private static String spelled(Object value) {
    return value instanceof Enum<?> constant ? EnumNames.spelled(constant) : value.toString();
  }

  private static long inRange(long value, long min, long max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(value + " is out of range");
    }
    return value;
  }

  @Override
  public String toString() {
    return name;
  }
}
