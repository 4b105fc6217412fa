package io.millrace.stories;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The expectations of an application that shows a table object. Its rows end equal to the topic's.
 * No row goes backward, and none vanishes unless a later record or the list of keys removes it.
 */
final class RowsOracle extends Judge implements TableApplication.Listener {
  private final Condition condition;

  /** The committed records of each row, by its name. */
  private final Map<String, List<Written>> histories = new HashMap<>();

  /** The index in its history that each row has reached at least. */
  private final Map<String, Integer> reached = new HashMap<>();

  /** The keys that were missing from a list since the table was last known to be complete. */
  private final Set<String> unlisted = new HashSet<>();

  private List<String> keys = StoryTopics.KEYS;
  private Map<String, String> rows = Map.of();

  /**
   * @param condition that of the table and its ticket together
   */
  RowsOracle(Condition condition) {
    this.condition = condition;
  }

  synchronized void onWriting(Written record) {
    String name = record.partition() + "/" + record.key();
    histories.computeIfAbsent(name, first -> new ArrayList<>()).add(record);
  }

  /** The application is about to ask for these keys, or with null for all. */
  synchronized void onKeys(List<String> next) {
    keys = next == null ? StoryTopics.KEYS : next;
    StoryTopics.KEYS.stream().filter(key -> !keys.contains(key)).forEach(unlisted::add);
  }

  /** The table is complete for the last list. */
  synchronized void onComplete() {
    unlisted.removeAll(keys);
  }

  private boolean isShown(Written record) {
    return record.value() != null && condition.matches(record);
  }

  @Override
  public synchronized void onRows(Supplier<Map<String, String>> valuesByName) {
    Map<String, String> next = new TreeMap<>(valuesByName.get());
    if (!next.equals(rows)) {
      note("    rows " + next);
      next.forEach(this::judgeRow);
      rows.keySet().stream().filter(name -> !next.containsKey(name)).forEach(this::judgeRemoval);
      rows = next;
      notifyAll();
    }
  }

  private void judgeRow(String name, String value) {
    List<Written> history = histories.getOrDefault(name, List.of());
    int at = reached.getOrDefault(name, 0);
    while (at < history.size() && !value.equals(history.get(at).value())) {
      at++;
    }
    require(at < history.size(), name + " has gone backward, or has a value that is not committed");
    require(at == history.size() || isShown(history.get(at)), name + " fails the condition");
    reached.put(name, at);
  }

  private void judgeRemoval(String name) {
    List<Written> history = histories.get(name);
    if (history != null && !unlisted.contains(history.get(0).key())) {
      int at = reached.get(name);
      while (at < history.size() && isShown(history.get(at))) {
        at++;
      }
      require(at < history.size(), name + " has vanished");
      reached.put(name, at);
    }
  }

  /** Whether each listed key has a row that is at least as new as the record with this number. */
  synchronized boolean showsAllSince(int number) {
    return rows.keySet().stream()
        .map(name -> histories.get(name).get(reached.get(name)))
        .filter(record -> record.number() >= number)
        .map(Written::key)
        .toList()
        .containsAll(keys);
  }

  @Override
  String missing() {
    Map<String, String> expected = new TreeMap<>();
    histories.forEach(
        (name, history) -> {
          Written last = history.get(history.size() - 1);
          if (isShown(last) && keys.contains(last.key())) {
            expected.put(name, last.value());
          }
        });
    return expected.equals(rows) ? null : "the rows " + expected + ", and has " + rows;
  }
}
