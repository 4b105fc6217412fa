package io.millrace.cli.apply;

import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.config.SettingValues;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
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
    /** After the ACLs, since the caller must be allowed to read. */
    QUEUE_TOPICS,
    LINKS,
    OWN_PASSWORD
  }

  private record Change(Stage stage, YamlValue source, List<String> lines, Runnable action) {}

  private final boolean prunes;
  private final boolean isDryRun;
  private final Set<String> warnings = new TreeSet<>();
  private final Set<String> notes = new TreeSet<>();
  private final List<Change> changes = new ArrayList<>();
  private final List<String> deletions = new ArrayList<>();
  private final List<TopicName> movedKeys = new ArrayList<>();
  private final Map<String, SettingValues> topics = new HashMap<>();

  Plan(boolean prunes, boolean isDryRun) {
    this.isDryRun = isDryRun;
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

  void warn(String sentence) {
    warnings.add(sentence);
  }

  /** Warns of something that the file lacks and that stays, unless it is pruned. */
  void onUnpruned(String thing) {
    if (!prunes) {
      warn("only the cluster has " + thing + "; --prune removes it");
    }
  }

  /** The changes of some owner's settings, with a warning for each that only the cluster has. */
  SettingChanges settings(String owner, Map<String, String> before, Map<String, String> wanted) {
    SettingChanges.between(before, wanted, true).changes().keySet().stream()
        .filter(name -> !wanted.containsKey(name))
        .forEach(name -> onUnpruned("%s: %s in %s".formatted(name, before.get(name), owner)));
    return SettingChanges.between(before, wanted, prunes);
  }

  /**
   * Notes the things of a kind that the file does not name, and that applications or other files
   * may own.
   */
  void onUnnamed(String kind, Collection<String> present, Collection<String> named) {
    Set<String> others = new TreeSet<>(present);
    named.forEach(others::remove);
    if (!others.isEmpty()) {
      notes.add("only the cluster has these " + kind + ": " + String.join(", ", others));
    }
  }

  /** Runs a check that needs the right to make a change; a dry run goes on without it. */
  <T> Optional<T> check(Supplier<T> request) {
    return isDryRun
        ? Replies.ifAllowed(
            request, refusal -> warn("the broker has not checked a change: " + refusal))
        : Optional.of(request.get());
  }

  /** Sentences on likely mistakes, and on differences that the changes leave. */
  public List<String> warnings() {
    return List.copyOf(warnings);
  }

  /** Sentences on the parts of the cluster that the file is not about. */
  public List<String> notes() {
    return List.copyOf(notes);
  }

  void addDeletion(String sentence) {
    deletions.add("! " + sentence);
  }

  void onMovedKeys(TopicName topic) {
    movedKeys.add(topic);
  }

  /** The compacted topics that get more partitions. */
  public List<TopicName> movedKeys() {
    return List.copyOf(movedKeys);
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
