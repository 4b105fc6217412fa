package io.millrace.partition;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A log as a plain list, with one entry for each offset, and the latest record of each key. */
final class KeyModel {
  static final long NO_PRODUCER = -1;

  enum Kind {
    VALUE,
    TOMBSTONE,
    ERASURE,
    COMMIT,
    ABORT
  }

  /**
   * @param producer has one transaction in its life
   */
  record Entry(long offset, Kind kind, @Nullable String key, long producer) {}

  private final List<Entry> entries = new ArrayList<>();
  long startOffset;

  void add(Kind kind, @Nullable String key, long producer) {
    entries.add(new Entry(entries.size(), kind, key, producer));
  }

  long endOffset() {
    return entries.size();
  }

  void truncateTo(long offset) {
    entries.subList((int) offset, entries.size()).clear();
  }

  private Map<Long, Kind> outcomes() {
    Map<Long, Kind> outcomes = new HashMap<>();
    entries.stream()
        .filter(entry -> entry.kind() == Kind.COMMIT || entry.kind() == Kind.ABORT)
        .forEach(marker -> outcomes.put(marker.producer(), marker.kind()));
    return outcomes;
  }

  /** The records of open transactions. */
  List<Entry> undecided() {
    Map<Long, Kind> outcomes = outcomes();
    return entries.stream()
        .filter(entry -> entry.producer() != NO_PRODUCER && !outcomes.containsKey(entry.producer()))
        .toList();
  }

  long stableOffset() {
    return undecided().stream().mapToLong(Entry::offset).findFirst().orElse(endOffset());
  }

  /** Each key's latest record below an offset that is neither aborted nor deleted. */
  NavigableMap<String, Entry> latestBelow(long offset) {
    Map<Long, Kind> outcomes = outcomes();
    NavigableMap<String, Entry> latest = new TreeMap<>();
    for (Entry entry : entries.subList((int) startOffset, (int) offset)) {
      if (entry.key() != null && outcomes.get(entry.producer()) != Kind.ABORT) {
        latest.put(entry.key(), entry);
      }
    }
    return latest;
  }

  /** The keys that have an erasure behind an open transaction, which lookups must obey. */
  Set<String> erasedAboveStable() {
    return entries.stream()
        .skip(stableOffset())
        .filter(entry -> entry.kind() == Kind.ERASURE)
        .map(Entry::key)
        .collect(Collectors.toSet());
  }
}
