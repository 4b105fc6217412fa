package io.millrace.model.config;

import static io.millrace.model.config.TopicSettings.MESSAGE_ID_WINDOW_AUTOMATIC;
import static io.millrace.model.config.TopicSettings.MESSAGE_ID_WINDOW_MS;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The window that a topic without one gets from its first write with a message id. Topics whose
 * writers send no ids have none, and pay nothing.
 */
public final class AutomaticIdWindow {
  /** The change by which a node asks for it. It has no effect on a topic that has a window. */
  public static final Map<String, String> REQUEST =
      Map.of(MESSAGE_ID_WINDOW_AUTOMATIC.name(), "true");

  public static final long WINDOW_MS = 300_000;

  private AutomaticIdWindow() {}

  /** Whether a write with an id gives this window to a topic with these settings of its own. */
  public static boolean isDue(SettingValues own) {
    return !own.isGiven(MESSAGE_ID_WINDOW_MS);
  }

  /** Whether a topic with these settings has a window that nobody has set. */
  public static boolean isIn(SettingValues settings) {
    return AutomaticSettings.OF_TOPICS.has(settings.given(), MESSAGE_ID_WINDOW_MS);
  }

  /** The requested changes, with those that keep the window and its mark together. */
  public static Map<String, String> completed(SettingValues now, Map<String, String> requested) {
    String mark = MESSAGE_ID_WINDOW_AUTOMATIC.name();
    Map<String, String> all = new LinkedHashMap<>(requested);
    if (requested.containsKey(MESSAGE_ID_WINDOW_MS.name())) {
      all.putIfAbsent(mark, "");
    } else if (requested.equals(REQUEST)) {
      if (now.isGiven(MESSAGE_ID_WINDOW_MS)) {
        all.remove(mark);
      } else {
        all.put(MESSAGE_ID_WINDOW_MS.name(), Long.toString(WINDOW_MS));
      }
    }
    return all;
  }
}
