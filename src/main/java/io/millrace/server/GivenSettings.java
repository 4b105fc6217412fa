package io.millrace.server;

import io.millrace.model.StreamException;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The settings of a start while they are collected, with the problems and warnings about them. */
final class GivenSettings {
  /**
   * A value as it was written.
   *
   * @param origin where, as text for people
   */
  record Given(String text, String origin) {}

  private final Map<String, String> texts = new LinkedHashMap<>();
  private final Map<String, String> origins = new LinkedHashMap<>();
  private final List<String> problems = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final Set<String> ignored = new TreeSet<>();

  /** Sets a value in place of an earlier one, or notes why it is wrong. */
  void give(String name, Given given) {
    try {
      BrokerSettings.of(Map.of(name, given.text()));
      texts.put(name, given.text());
      origins.put(name, given.origin());
    } catch (StreamException e) {
      refuse(given, String.valueOf(e.getMessage()));
    }
  }

  /** Sets a value that follows from another, unless the setting has one. */
  void imply(String name, String text, Given cause) {
    if (!has(name)) {
      give(name, new Given(text, cause.origin()));
    }
  }

  boolean has(String name) {
    return texts.containsKey(name);
  }

  Optional<Given> find(String name) {
    return Optional.ofNullable(texts.get(name))
        .map(text -> new Given(text, origins.getOrDefault(name, "")));
  }

  SettingValues values() {
    return BrokerSettings.of(texts);
  }

  Map<String, String> origins() {
    return Map.copyOf(origins);
  }

  void refuse(Given given, String reason) {
    problems.add(given.origin() + ": " + reason);
  }

  /** Notes one of Kafka's settings that has no effect. Its value may be secret, and is not kept. */
  void ignore(Given given) {
    ignored.add(given.origin().replaceFirst("^environment ", ""));
  }

  void warn(String sentence) {
    warnings.add(sentence);
  }

  /** The reasons to refuse the start, to which the caller may add. */
  List<String> problems() {
    return problems;
  }

  List<String> warnings() {
    List<String> all = new ArrayList<>(warnings);
    if (!ignored.isEmpty()) {
      all.add("these settings of Kafka have no effect here: " + String.join(", ", ignored));
    }
    return List.copyOf(all);
  }
}
