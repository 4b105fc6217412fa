package io.millrace.model.image;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The facts about a node that decide what it would delete. A node that starts with a default that
 * keeps less is <em>held</em> at the stored one, until somebody confirms the change.
 *
 * @param settings the stored values; see {@link io.millrace.model.config.RetentionSettings}.
 *     Unconfirmed ones stand beside them under prefixed names, which earlier releases ignore
 * @param clockAhead whether its clock is more than an hour ahead of the cluster's
 */
public record NodeRetention(Map<String, String> settings, boolean clockAhead) {
  private static final String UNCONFIRMED = "unconfirmed.";

  public NodeRetention {
    settings = Map.copyOf(settings);
  }

  /** The values that the node was started with, and that wait for their confirmation. */
  public SortedMap<String, String> unconfirmed() {
    SortedMap<String, String> values = new TreeMap<>();
    settings.forEach(
        (name, text) -> {
          if (name.startsWith(UNCONFIRMED)) {
            values.put(name.substring(UNCONFIRMED.length()), text);
          }
        });
    return values;
  }

  /** All values that the node was started with. */
  public Map<String, String> started() {
    return confirming(unconfirmed().keySet()).settings;
  }

  /** A copy in which the value of a setting is unconfirmed, and another one is stored. */
  public NodeRetention holding(String name, String stored) {
    Map<String, String> next = new HashMap<>(settings);
    next.computeIfAbsent(UNCONFIRMED + name, absent -> settings.get(name));
    next.put(name, stored);
    return new NodeRetention(next, clockAhead);
  }

  /** A copy in which the unconfirmed values of these settings are the stored ones. */
  public NodeRetention confirming(Collection<String> names) {
    Map<String, String> next = new HashMap<>(settings);
    for (String name : names) {
      String started = next.remove(UNCONFIRMED + name);
      if (started != null) {
        next.put(name, started);
      }
    }
    return new NodeRetention(next, clockAhead);
  }
}
