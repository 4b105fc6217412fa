package io.millrace.cli.apply;

import io.millrace.model.config.AutomaticSettings;
import io.millrace.model.config.LogSettings;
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

  /**
   * The settings that have no mark, although a file need not have them: a queue of any file may
   * need the first, and an upgrade stores the second.
   */
  private static final Map<String, String> NEVER_PRUNED =
      Map.of(
          TopicSettings.DEAD_LETTERS.name(),
          "true",
          LogSettings.QUEUE_AUTO_RETENTION_MS.name(),
          "0");

  static SettingChanges between(
      Map<String, String> before, Map<String, String> wanted, boolean prunes) {
    Set<String> ofTopic = AutomaticSettings.OF_TOPICS.names(before);
    Map<String, String> changes = new TreeMap<>(wanted);
    if (prunes) {
      Set<String> ofQueue = AutomaticSettings.OF_QUEUES.names(before);
      before.entrySet().stream()
          .filter(each -> !NEVER_PRUNED.entrySet().contains(each))
          .map(Map.Entry::getKey)
          .filter(name -> !ofTopic.contains(name) && !ofQueue.contains(name))
          .forEach(name -> changes.putIfAbsent(name, ""));
    }
    // A topic's automatic value yields, so a file that has the same one must take it over.
    ofTopic.removeAll(AutomaticSettings.OF_TOPICS.names(wanted));
    changes
        .entrySet()
        .removeIf(
            each ->
                each.getValue().equals(before.getOrDefault(each.getKey(), ""))
                    && !ofTopic.contains(each.getKey()));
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
        .map(each -> line(each.getKey(), oldValue(each.getKey()), each.getValue()))
        .toList();
  }

  private String oldValue(String name) {
    boolean isAutomatic = AutomaticSettings.OF_TOPICS.names(before).contains(name);
    return before.getOrDefault(name, "") + (isAutomatic ? " (automatic)" : "");
  }

  static String line(String name, Object before, Object after) {
    return name + ": " + shown(before) + " -> " + shown(after);
  }

  private static Object shown(Object value) {
    return value.equals("") ? "(not set)" : value;
  }
}
