package io.millrace.cli.apply;

import io.millrace.model.StreamException;
import io.millrace.model.config.SettingValues;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The changes that make a cluster as a file says, in the order in which they are made. */
public final class Plan {
  /**
   * The order of changes. ACLs are added before others go, and before links bring records. The
   * caller's own password is last, since its change ends the connection.
   */
  enum Stage {
    /** New ACLs of a caller whom they cannot lock out, so that no new user or topic lacks them. */
    FIRST_ACLS,
    TOPICS_BEFORE_DEFAULTS,
    SETTINGS,
    TOPICS,
    REMOVED_SETTINGS,
    QUEUES,
    SCHEMAS,
    USERS,
    QUOTAS,
    ACLS,
    LINKS,
    OWN_PASSWORD
  }

  private record Change(Stage stage, YamlValue source, List<String> lines, Runnable action) {}

  private final boolean prunes;
  private final List<Change> changes = new ArrayList<>();
  private final List<String> deletions = new ArrayList<>();
  private final Map<String, SettingValues> topics = new HashMap<>();

  Plan(boolean prunes) {
    this.prunes = prunes;
  }

  boolean prunes() {
    return prunes;
  }

  void add(Stage stage, YamlValue source, String title, List<String> values, Runnable action) {
    List<String> lines = new ArrayList<>(List.of(title));
    values.forEach(value -> lines.add("    " + value));
    changes.add(new Change(stage, source, lines, action));
  }

  void addDeletion(String sentence) {
    deletions.add("! " + sentence);
  }

  void noteTopic(String name, SettingValues afterwards) {
    topics.put(name, afterwards);
  }

  /** A topic's settings after the changes; empty if the caller will see no such topic. */
  Optional<SettingValues> topic(String name) {
    return Optional.ofNullable(topics.get(name));
  }

  public int size() {
    return changes.size();
  }

  /** A line for each way in which the changes delete records, at once or later. */
  public List<String> deletions() {
    return List.copyOf(deletions);
  }

  /** The changes with their old and new values, and then the deletions. */
  public List<String> lines() {
    return Stream.concat(
            inOrder().stream().flatMap(change -> change.lines.stream()), deletions.stream())
        .toList();
  }

  /**
   * Makes the changes, and stops at the first that fails.
   *
   * @throws StreamException with the line in the file, and the number of changes that were made
   */
  public void execute() {
    int made = 0;
    for (Change change : inOrder()) {
      try {
        change.source.run(change.action);
      } catch (StreamException e) {
        throw new StreamException(
            e.code(),
            "%s; the first %s of %s changes were made; remove the cause, and apply again for the rest"
                .formatted(e.getMessage(), made, size()),
            e);
      }
      made++;
    }
  }

  private List<Change> inOrder() {
    return changes.stream().sorted(Comparator.comparing(Change::stage)).toList();
  }
}
