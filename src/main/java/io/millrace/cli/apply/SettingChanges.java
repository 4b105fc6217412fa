package io.millrace.cli.apply;

import io.millrace.model.config.LogSettings;
import io.millrace.model.config.OwnShareSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The difference between the settings that something has and those in the file.
 *
 * @param changes as admin requests take them: an empty text removes a value
 */
record SettingChanges(Map<String, String> before, Map<String, String> changes) {
  private static final Pattern DELETING =
      Pattern.compile("retention\\.(ms|bytes)|cleanup|compaction|remote\\.(storage|log)");

  /** Settings that the server stores by itself, so their absence from a file is no wish. */
  private static final Set<String> NEVER_PRUNED =
      Set.of(
          TopicSettings.DEAD_LETTERS.name(),
          TopicSettings.QUEUE_RETENTION_MS.name(),
          LogSettings.QUEUE_AUTO_RETENTION_MS.name(),
          OwnShareSettings.AUTOMATIC.name(),
          OwnShareSettings.AUTO_OFFSET_RESET.name(),
          OwnShareSettings.ISOLATION_LEVEL.name(),
          OwnShareSettings.SCHEDULE_ENABLE.name());

  static SettingChanges between(
      Map<String, String> before, Map<String, String> wanted, boolean prunes) {
    Map<String, String> changes = new TreeMap<>(wanted);
    if (prunes) {
      before.keySet().stream()
          .filter(name -> !NEVER_PRUNED.contains(name))
          .forEach(name -> changes.putIfAbsent(name, ""));
    }
    changes
        .entrySet()
        .removeIf(each -> each.getValue().equals(before.getOrDefault(each.getKey(), "")));
    return new SettingChanges(before, changes);
  }

  /** Reads settings of a known list, each in its canonical form. */
  static Map<String, String> read(List<YamlValue> entries, SettingValues known) {
    Map<String, String> values = new TreeMap<>();
    for (YamlValue entry : entries) {
      values.put(
          entry.name(),
          entry.check(() -> known.effective(given(entry))).getOrDefault(entry.name(), ""));
    }
    return values;
  }

  /** One setting as users write it: a list becomes words with commas between them. */
  static Map<String, String> given(YamlValue entry) {
    return Map.of(
        entry.name(),
        entry.oneOrMore().stream().map(YamlValue::text).collect(Collectors.joining(",")));
  }

  /** Settings for an export: in order, and typed so that numbers and booleans get no quotes. */
  static Map<String, Object> exported(Map<String, String> values) {
    Map<String, Object> typed = new TreeMap<>(values);
    values.forEach(
        (name, text) -> {
          if (text.matches("0|-?[1-9][0-9]{0,14}")) {
            typed.put(name, Long.valueOf(text));
          } else if (text.matches("true|false")) {
            typed.put(name, Boolean.valueOf(text));
          }
        });
    return typed;
  }

  boolean isEmpty() {
    return changes.isEmpty();
  }

  Map<String, String> after() {
    Map<String, String> after = new TreeMap<>(before);
    after.putAll(changes);
    after.values().removeIf(String::isEmpty);
    return after;
  }

  /** The changed settings that decide which records are kept. */
  List<String> ofRetention() {
    return changes.keySet().stream().filter(DELETING.asPredicate()).toList();
  }

  /** Whether a change lifts or raises a limit of retention, whatever the defaults are. */
  boolean keepsMore(String name) {
    String old = before.getOrDefault(name, "");
    String next = changes.getOrDefault(name, "");
    return name.matches("retention\\.(ms|bytes)")
        && (next.equals("-1")
            || (old.matches("\\d+")
                && next.matches("\\d+")
                && Long.parseLong(next) > Long.parseLong(old)));
  }

  List<String> lines() {
    return changes.entrySet().stream()
        .map(each -> line(each.getKey(), before.getOrDefault(each.getKey(), ""), each.getValue()))
        .toList();
  }

  static String line(String name, Object before, Object after) {
    return name + ": " + shown(before) + " -> " + shown(after);
  }

  private static Object shown(Object value) {
    return value.equals("") ? "(not set)" : value;
  }
}
