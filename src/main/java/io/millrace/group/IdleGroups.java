package io.millrace.group;

import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The memory that unused groups take in all coordinators of a node, by the day of their last use.
 * It lets each coordinator expire only those of its groups that are among the node's oldest.
 *
 * <p>Threading: thread-safe.
 */
public final class IdleGroups {
  private final Map<Object, SortedMap<Long, Long>> byOwner = new HashMap<>();

  /** Replaces the bytes of a coordinator; the caller does not change them afterwards. */
  synchronized void set(Object owner, SortedMap<Long, Long> bytesByDay) {
    byOwner.put(owner, bytesByDay);
  }

  synchronized void remove(Object owner) {
    byOwner.remove(owner);
  }

  /** A coordinator's part of the oldest {@code wantedBytes}. Within a day, its own come first. */
  synchronized long shareOf(Object owner, long wantedBytes) {
    SortedMap<Long, Long> all = new TreeMap<>();
    byOwner
        .values()
        .forEach(days -> days.forEach((day, bytes) -> all.merge(day, bytes, Long::sum)));
    SortedMap<Long, Long> own = byOwner.getOrDefault(owner, new TreeMap<>());
    long shareBytes = 0;
    long leftBytes = wantedBytes;
    for (Map.Entry<Long, Long> day : all.entrySet()) {
      shareBytes += Math.min(Math.max(0, leftBytes), own.getOrDefault(day.getKey(), 0L));
      leftBytes -= day.getValue();
    }
    return shareBytes;
  }
}
