package io.millrace.verticle.diagnosis;

import io.millrace.model.PartitionId;
import io.millrace.model.group.FirstRecord;
import io.millrace.model.group.PartitionProgress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The times since when groups have had unread records at their committed offsets, and the first of
 * those records, so that each is searched for once.
 *
 * <p>Threading: one event loop.
 */
final class BacklogTimes {
  /** Beyond this, the groups that were examined longest ago are forgotten. */
  private static final int MAX_ARRIVALS = 50_000;

  private final Map<String, Map<PartitionId, Arrival>> arrivals =
      new LinkedHashMap<>(16, 0.75f, true);
  private int count;

  /**
   * A group at a committed offset.
   *
   * @param seenMs when it was first found waiting there; empty while it has nothing to read
   */
  private record Arrival(long committed, OptionalLong seenMs, FirstRecord first) {}

  private Optional<Arrival> arrival(String groupId, PartitionProgress at) {
    return Optional.ofNullable(arrivals.getOrDefault(groupId, Map.of()).get(at.id()))
        .filter(known -> known.committed() == at.committed());
  }

  /**
   * Adds what earlier examinations have found of the first unread record, unless it was deleted.
   */
  PartitionProgress recall(String groupId, PartitionProgress at) {
    return arrival(groupId, at)
        .map(Arrival::first)
        .filter(first -> first.offset() >= at.firstUnread())
        .map(at::with)
        .orElse(at);
  }

  /** For how long the group has been waiting here; 0 in the examination that found it. */
  long standstillMs(String groupId, PartitionProgress at, long nowMs) {
    return arrival(groupId, at)
        .map(known -> Math.max(0, nowMs - known.seenMs().orElse(nowMs)))
        .orElse(0L);
  }

  /**
   * Replaces what is known of a group.
   *
   * @param isWaiting whether the group has something to read in a partition
   * @param nowMs the beginning of its examination
   */
  void remember(
      String groupId,
      List<PartitionProgress> all,
      Predicate<PartitionProgress> isWaiting,
      long nowMs) {
    Map<PartitionId, Arrival> now = new HashMap<>();
    for (PartitionProgress at : all) {
      if (isWaiting.test(at)) {
        now.put(
            at.id(),
            new Arrival(
                at.committed(),
                OptionalLong.of(nowMs - standstillMs(groupId, at, nowMs)),
                at.first()));
      } else if (!at.first().equals(FirstRecord.UNKNOWN)) {
        now.put(at.id(), new Arrival(at.committed(), OptionalLong.empty(), at.first()));
      }
    }
    forget(groupId);
    while (!arrivals.isEmpty() && count + now.size() > MAX_ARRIVALS) {
      forget(arrivals.keySet().iterator().next());
    }
    if (!now.isEmpty()) {
      arrivals.put(groupId, now);
      count += now.size();
    }
  }

  /** Forgets all but these groups. */
  void retainGroups(Set<String> groupIds) {
    List.copyOf(arrivals.keySet()).stream()
        .filter(id -> !groupIds.contains(id))
        .forEach(this::forget);
  }

  private void forget(String groupId) {
    Map<PartitionId, Arrival> known = arrivals.remove(groupId);
    count -= known == null ? 0 : known.size();
  }
}
