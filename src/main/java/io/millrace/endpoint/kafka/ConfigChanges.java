package io.millrace.endpoint.kafka;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.jspecify.annotations.Nullable;

/**
 * The changes that a request makes to the settings of one resource.
 *
 * <p>For Kafka an empty string is a value: an empty list, and invalid for a number. In this server
 * it resets a setting to its default, so this class never returns it as a value.
 */
public final class ConfigChanges {
  private static final String DEFAULT = "";

  private final SettingValues now;
  private final UnaryOperator<String> namesHere;
  private final Set<String> named = new HashSet<>();
  private final Map<String, String> changes = new HashMap<>();

  /**
   * @param now the present values, with all settings that exist
   */
  public ConfigChanges(SettingValues now) {
    this(now, name -> name);
  }

  /**
   * @param namesHere converts a name in the request to that of a setting
   */
  public ConfigChanges(SettingValues now, UnaryOperator<String> namesHere) {
    this.now = now;
    this.namesHere = namesHere;
  }

  /**
   * Removes all present values, except settings that only this server has: a client that replaces
   * all settings that Kafka knows does not mean those. Then {@link #set} adds the new values.
   */
  public void clear() {
    for (Setting<?> setting : now.settings()) {
      if (now.given().containsKey(setting.name()) && !TopicSettings.isOnlyHere(setting)) {
        changes.put(setting.name(), DEFAULT);
      }
    }
  }

  /**
   * @throws StreamException INVALID_REQUEST without a value, or if the setting was named before;
   *     INVALID_CONFIG for an empty value where there is none
   */
  public void set(String name, @Nullable String value) {
    nameOnce(name);
    if (value == null) {
      throw new StreamException(ErrorCode.INVALID_REQUEST, name + " has no value; expected one");
    }
    String here = namesHere.apply(name);
    String text = spelledHere(now, here, value);
    String other = changes.put(here, text);
    if (other != null && !other.equals(DEFAULT) && !other.equals(text)) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, here + " is given under two names, with different values");
    }
  }

  private void nameOnce(String name) {
    if (!named.add(name)) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, name + " is changed more than once in this request");
    }
  }

  /**
   * Converts a value from Kafka's notation to this server's.
   *
   * @throws StreamException INVALID_CONFIG for an empty value where there is none
   */
  public static String spelledHere(SettingValues settings, String name, String value) {
    Setting<?> setting = find(settings, name);
    if (!value.isBlank() || setting == null) {
      return value;
    }
    return setting.hasNone() ? Setting.NONE : setting.normalized(value);
  }

  private static @Nullable Setting<?> find(SettingValues settings, String name) {
    return settings.settings().stream()
        .filter(setting -> setting.name().equals(name))
        .findFirst()
        .orElse(null);
  }

  /**
   * Applies one operation of KIP-339.
   *
   * @throws StreamException INVALID_CONFIG for an invalid value, or an operation that does not fit
   *     the setting's type; INVALID_REQUEST for an unknown operation, one without its value, or a
   *     second one for the same setting
   */
  public void apply(byte operation, String name, @Nullable String value) {
    OpType type = OpType.forId(operation);
    if (type == null) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "operation "
              + operation
              + " on "
              + name
              + ", expected 0 to 3: set, delete, append, subtract");
    }
    switch (type) {
      case SET -> set(name, value);
      case DELETE -> delete(name);
      case APPEND, SUBTRACT -> set(name, combined(type, name, value));
    }
  }

  /** An unset setting has its default already, whether its name is known or not. */
  private void delete(String name) {
    nameOnce(name);
    String here = namesHere.apply(name);
    if (now.given().containsKey(here)) {
      changes.put(here, DEFAULT);
    }
  }

  private String combined(OpType type, String name, @Nullable String value) {
    Setting<?> setting = find(now, namesHere.apply(name));
    if (setting == null || !setting.type().equals("list") || value == null) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          name
              + " cannot be appended to or subtracted from: it is not a list, or the value is"
              + " empty");
    }
    String current = now.given().getOrDefault(setting.name(), setting.defaultText());
    List<String> words =
        new ArrayList<>(
            setting.hasNone() && current.equals(Setting.NONE) ? List.of() : words(current));
    List<String> given = words(value);
    if (type == OpType.SUBTRACT) {
      words.removeAll(given);
    } else {
      given.stream().filter(word -> !words.contains(word)).forEach(words::add);
    }
    return String.join(",", words);
  }

  private static List<String> words(String list) {
    return Arrays.stream(list.split(","))
        .map(String::trim)
        .filter(word -> !word.isEmpty())
        .toList();
  }

  /** Takes a change out; returns its value, if there was one. */
  public Optional<String> remove(String name) {
    return Optional.ofNullable(changes.remove(name));
  }

  /** The changes as they were asked for, for those who check them themselves. */
  public Map<String, String> unchecked() {
    return Map.copyOf(changes);
  }

  public boolean isEmpty() {
    return changes.isEmpty();
  }

  /**
   * The changes by setting name; an empty string resets a setting to its default.
   *
   * @throws StreamException INVALID_CONFIG if a value is invalid
   */
  public Map<String, String> checked() {
    return now.effective(changes);
  }
}
