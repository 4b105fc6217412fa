package io.millrace.group;

import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The groups that have, had or are about to have members, by group id. Groups that only commit
 * offsets are not here.
 */
final class Groups {
  private final Map<String, Group> byId = new HashMap<>();
  private final Map<String, Long> countedBytes = new HashMap<>();
  private final Set<String> changed = new LinkedHashSet<>();
  private long sizeBytes;

  @Nullable Group find(String groupId) {
    return byId.get(groupId);
  }

  /** Adds a group, or replaces the one with the same id, whose timers stop. */
  @SuppressWarnings("ReferenceEquality") // The same group, not an equal one.
  void put(Group group) {
    onChanged(group.groupId());
    Group before = byId.put(group.groupId(), group);
    if (before != null && before != group) {
      before.stop();
    }
  }

  void remove(String groupId) {
    onChanged(groupId);
    Group group = byId.remove(groupId);
    if (group != null) {
      group.stop();
    }
  }

  /** A copy, so that groups can come and go meanwhile. */
  Collection<Group> all() {
    return List.copyOf(byId.values());
  }

  /** Called when the size of a group may have changed. */
  void onChanged(String groupId) {
    changed.add(groupId);
  }

  /** An estimate of the heap that all of them take; only those that changed are counted again. */
  long sizeBytes() {
    for (Iterator<String> each = changed.iterator(); each.hasNext(); each.remove()) {
      String groupId = each.next();
      sizeBytes -= Objects.requireNonNullElse(countedBytes.remove(groupId), 0L);
      Group group = byId.get(groupId);
      if (group != null) {
        long bytes = GroupSizes.ofGroup(groupId) + group.sizeBytes();
        countedBytes.put(group.groupId(), bytes);
        sizeBytes += bytes;
      }
    }
    return sizeBytes;
  }
}
