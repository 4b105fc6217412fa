package io.millrace.group;

import io.millrace.model.PartitionId;
import io.millrace.model.config.OwnShareSettings;
import io.millrace.model.limit.StateMemory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The choice of the groups whose offsets expire if nobody has set their retention: none, until the
 * budget for state runs short, and then those that have been unused for longest.
 */
final class AbandonedGroups {
  private static final Logger LOG = LoggerFactory.getLogger(AbandonedGroups.class);

  private final Groups groups;
  private final Offsets offsets;
  private final GroupAges ages;
  private final StateMemory memory;
  private final IdleGroups node;

  /** A group's unused state, with the estimate of what its expiry releases. */
  private record Unused(String groupId, long sinceMs, long sizeBytes) {}

  AbandonedGroups(Groups groups, Offsets offsets, GroupAges ages, GroupDependencies parts) {
    this.groups = groups;
    this.offsets = offsets;
    this.ages = ages;
    this.memory = parts.memory();
    this.node = parts.idleGroups();
  }

  /** Tells the node's other coordinators of the unused ones among these groups. */
  void announce(Set<String> groupIds) {
    node.set(this, bytesByDay(oldestFirst(groupIds)));
  }

  void close() {
    node.remove(this);
  }

  boolean isMemoryShort() {
    return memory.groupBytesToRelease() > 0;
  }

  /** The groups that are to expire now, none of which was used within {@code retentionMs}. */
  Set<String> choose(Set<String> groupIds, long nowMs, long retentionMs) {
    List<Unused> unused = oldestFirst(groupIds);
    node.set(this, bytesByDay(unused));
    long leftBytes = node.shareOf(this, memory.groupBytesToRelease());
    Set<String> chosen = new HashSet<>();
    for (Unused group : unused) {
      if (leftBytes <= 0 || nowMs - group.sinceMs() < retentionMs) {
        break;
      }
      chosen.add(group.groupId());
      leftBytes -= group.sizeBytes();
    }
    if (!chosen.isEmpty()) {
      Unused newest = unused.get(chosen.size() - 1);
      LOG.warn(
          "state.memory.bytes is short, so the offsets of unused groups expire: groups={} newest={}"
              + " lastUse={}",
          chosen.size(),
          newest.groupId(),
          Instant.ofEpochMilli(newest.sinceMs()));
      node.set(this, bytesByDay(unused.subList(chosen.size(), unused.size())));
    }
    return chosen;
  }

  private static SortedMap<Long, Long> bytesByDay(List<Unused> unused) {
    SortedMap<Long, Long> bytes = new TreeMap<>();
    unused.forEach(
        each ->
            bytes.merge(TimeUnit.MILLISECONDS.toDays(each.sinceMs()), each.sizeBytes(), Long::sum));
    return bytes;
  }

  private List<Unused> oldestFirst(Set<String> groupIds) {
    List<Unused> all = new ArrayList<>();
    for (String groupId : groupIds) {
      Unused unused = unused(groupId);
      if (unused != null) {
        all.add(unused);
      }
    }
    all.sort(Comparator.comparingLong(Unused::sinceMs));
    return all;
  }

  /**
   * A group counts with its last commit, so a quiet partition does not expire before the others.
   */
  private @Nullable Unused unused(String groupId) {
    if (groupId.endsWith(OwnShareSettings.REQUEUE_SUFFIX) || !offsets.unstable(groupId).isEmpty()) {
      return null;
    }
    Group group = groups.find(groupId);
    Map<PartitionId, OffsetCommitValue> positions = offsets.of(groupId);
    long sinceMs = positions.isEmpty() ? ages.idleSinceMs(groupId).orElse(-1) : -1;
    long sizeBytes = 0;
    for (OffsetCommitValue position : positions.values()) {
      OptionalLong since = OffsetExpiry.unusedSinceMs(group, position);
      if (since.isPresent()) {
        sinceMs = Math.max(sinceMs, since.getAsLong());
        sizeBytes += GroupSizes.of(position);
      }
    }
    if (sinceMs < 0) {
      return null;
    } else if (group == null || !group.hasMembers()) {
      sizeBytes += GroupSizes.ofOffsets(groupId);
      sizeBytes += group == null ? 0 : GroupSizes.ofGroup(groupId) + group.sizeBytes();
    }
    return new Unused(groupId, sinceMs, sizeBytes);
  }
}
