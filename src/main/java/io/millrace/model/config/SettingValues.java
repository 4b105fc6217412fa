package io.millrace.model.config;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * An immutable set of checked values for a known list of settings. Settings that are not given have
 * their defaults.
 */
public final class SettingValues {
  private final Map<String, Setting<?>> known;
  private final Map<String, String> given;
  private final Map<String, Object> values;

  private SettingValues(Map<String, Setting<?>> known, Map<String, String> given) {
    this.known = known;
    Map<String, Object> parsed = new LinkedHashMap<>();
    given.forEach((name, text) -> parsed.put(name, settingNamed(known, name).parse(text)));
    this.values = Map.copyOf(parsed);
    // These are stored and shown to clients, and earlier releases and Kafka's tools expect numbers.
    Map<String, String> plain = new HashMap<>(given);
    plain.replaceAll((name, text) -> settingNamed(known, name).withoutUnit(text));
    this.given = Map.copyOf(plain);
  }

  private SettingValues(SettingValues stronger, SettingValues weaker) {
    this.known = stronger.known;
    this.given = merged(stronger.given, weaker.given);
    this.values = merged(stronger.values, weaker.values);
  }

  private static <V> Map<String, V> merged(Map<String, V> stronger, Map<String, V> weaker) {
    Map<String, V> all = new HashMap<>(weaker);
    all.putAll(stronger);
    return Collections.unmodifiableMap(all);
  }

  /**
   * Parses values as users write them.
   *
   * @throws StreamException INVALID_CONFIG for an unknown name or an unreadable value
   */
  public static SettingValues of(Collection<Setting<?>> known, Map<String, String> given) {
    Map<String, Setting<?>> byName = new TreeMap<>();
    for (Setting<?> setting : known) {
      if (byName.put(setting.name(), setting) != null) {
        throw new IllegalStateException("two settings named " + setting.name());
      }
    }
    return new SettingValues(new LinkedHashMap<>(byName), given); // In order, and quick to ask.
  }

  /** Values for the same settings with only these given. */
  SettingValues onlyWith(Map<String, String> otherGiven) {
    return new SettingValues(known, otherGiven);
  }

  private static Setting<?> settingNamed(Map<String, Setting<?>> known, String name) {
    Setting<?> setting = known.get(name);
    if (setting == null) {
      List<String> similar = SimilarNames.to(name, known.keySet());
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "unknown setting '%s'%s"
              .formatted(
                  name,
                  similar.isEmpty() ? "" : "; did you mean " + String.join(", ", similar) + "?"));
    }
    return setting;
  }

  /** The value of a setting: as given, else its default. */
  @SuppressWarnings("unchecked") // the map holds for each name what its Setting<T> parsed
  public <T> T get(Setting<T> setting) {
    Setting<?> mine = known.get(setting.name());
    if (mine != setting) {
      throw new IllegalArgumentException(setting.name() + " is not one of these settings");
    }
    Object value = values.get(setting.name());
    return value == null ? setting.defaultValue() : (T) Objects.requireNonNull(value);
  }

  /**
   * These values, and the others where these have none; nothing is parsed again.
   *
   * @param others values for the same settings
   */
  public SettingValues orElse(SettingValues others) {
    if (others.given.isEmpty()) {
      return this;
    }
    return given.isEmpty() ? others : new SettingValues(this, others);
  }

  /** True if a setting has a value of its own, even one that equals its default. */
  public boolean isGiven(Setting<?> setting) {
    return given.containsKey(setting.name());
  }

  /** The given values as they were written, except that durations and sizes are numbers. */
  public Map<String, String> given() {
    return given;
  }

  /**
   * A copy with these changes to the given values; an empty text resets a setting to its default.
   */
  public SettingValues with(Map<String, String> changes) {
    Map<String, String> next = new LinkedHashMap<>(given);
    changes.forEach(
        (name, text) -> {
          settingNamed(known, name);
          if (text.isEmpty()) {
            next.remove(name);
          } else {
            next.put(name, text);
          }
        });
    return new SettingValues(known, next);
  }

  /**
   * The changes that differ from the given values, each value in its canonical form ({@link
   * Setting#normalized}).
   *
   * @throws StreamException INVALID_CONFIG for an unknown name or an unreadable value
   */
  public Map<String, String> effective(Map<String, String> changes) {
    Map<String, String> effective = new LinkedHashMap<>();
    changes.forEach(
        (name, text) -> {
          Setting<?> setting = settingNamed(known, name);
          String value = text.isEmpty() ? text : setting.normalized(text);
          if (!value.equals(given.getOrDefault(name, ""))) {
            effective.put(name, value);
          }
        });
    return effective;
  }

  Optional<Setting<?>> named(String name) {
    return Optional.ofNullable(known.get(name));
  }

  /** All the known settings by name, in order. */
  public Collection<Setting<?>> settings() {
    return known.values();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof SettingValues that
        && given.equals(that.given)
        && known.keySet().equals(that.known.keySet());
  }

  @Override
  public int hashCode() {
    return given.hashCode();
  }

  @Override
  public String toString() {
    return given.toString();
  }
}
