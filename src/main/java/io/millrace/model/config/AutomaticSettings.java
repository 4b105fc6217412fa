package io.millrace.model.config;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The mark of the values that the server has stored by itself: a setting that lists their names.
 * Such a value is never pruned, and may yield where a user's would not. Whoever sets it takes it
 * over, and an unmarked value is the user's.
 */
public final class AutomaticSettings {
  public static final AutomaticSettings OF_TOPICS = new AutomaticSettings(TopicSettings.AUTOMATIC);
  public static final AutomaticSettings OF_QUEUES =
      new AutomaticSettings(OwnShareSettings.AUTOMATIC);

  private final Setting<List<String>> mark;

  private AutomaticSettings(Setting<List<String>> mark) {
    this.mark = mark;
  }

  /** Whether the server has stored this one of a topic's or a queue's given settings. */
  public boolean has(Map<String, String> given, Setting<?> setting) {
    return names(given).contains(setting.name());
  }

  /** The names of all that it has stored among these given settings, with those of the marks. */
  public Set<String> names(Map<String, String> given) {
    Set<String> names = listed(given);
    names.add(mark.name());
    if (given.entrySet().containsAll(AutomaticIdWindow.REQUEST.entrySet())) {
      // Before metadata version 16, this was a window's only mark.
      names.addAll(AutomaticIdWindow.REQUEST.keySet());
      names.add(TopicSettings.MESSAGE_ID_WINDOW_MS.name());
    }
    names.retainAll(given.keySet());
    return names;
  }

  /**
   * The change of the mark that goes with a request, which may have a mark itself. Its sender's
   * view may be stale, so that adds only the names of values in the request.
   *
   * @param added the settings that the server stores in addition to the requested ones
   */
  public Map<String, String> change(
      SettingValues now, Map<String, String> requested, Collection<String> added) {
    Set<String> names = listed(now.given());
    names.removeAll(requested.keySet());
    if (requested.containsKey(mark.name())) {
      names.addAll(requested.keySet());
      names.retainAll(listed(requested));
    }
    names.addAll(added);
    return Map.of(mark.name(), String.join(",", names));
  }

  /** These changes, with the mark that nobody has asked for their values. */
  public Map<String, String> marked(SettingValues now, Map<String, String> changes) {
    Map<String, String> all = new HashMap<>(changes);
    if (!changes.isEmpty()) {
      List<String> stored =
          changes.keySet().stream().filter(name -> !"".equals(changes.get(name))).toList();
      all.putAll(change(now, changes, stored));
    }
    return all;
  }

  private Set<String> listed(Map<String, String> given) {
    String text = given.getOrDefault(mark.name(), "");
    return new TreeSet<>(text.isEmpty() ? List.of() : mark.parse(text));
  }
}
