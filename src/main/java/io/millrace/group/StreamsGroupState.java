package io.millrace.group;

import io.millrace.group.GroupRecord.StreamsGroupValue;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.StreamsTask;
import io.millrace.model.group.StreamsTopology;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The durable state of a Streams group, built by replaying its records. They may come in any order
 * that compaction can leave.
 *
 * <p>Invariants: {@code targetEpoch <= epoch}; a task is active in at most one member.
 */
final class StreamsGroupState {
  /** A group that has had no members; the first one's epoch is 2, as in Kafka. */
  private static final StreamsGroupValue NEW = new StreamsGroupValue(1, 1, 0, 0, "");

  private @Nullable StreamsGroupValue group;
  private @Nullable StreamsTopology topology;
  private long sizeBytes;
  private final Map<String, StreamsMember> members = new TreeMap<>();

  /**
   * Derived: for each member its active tasks, and the member epoch in which it got them. That may
   * be a later one if compaction removed the record.
   */
  private final Map<String, Map<StreamsTask, Integer>> activeSince = new HashMap<>();

  StreamsGroupValue group() {
    return Objects.requireNonNullElse(group, NEW);
  }

  @Nullable StreamsTopology topology() {
    return topology;
  }

  /** All members by id, in order; a view. */
  Map<String, StreamsMember> members() {
    return Collections.unmodifiableMap(members);
  }

  @Nullable StreamsMember find(String memberId) {
    return members.get(memberId);
  }

  /** Whether the member has processed the task ever since it was at this epoch. */
  boolean hasProcessedSince(String memberId, int memberEpoch, StreamsTask task) {
    Integer since = activeSince.getOrDefault(memberId, Map.of()).get(task);
    return since != null && since <= memberEpoch;
  }

  /** Whether the targets of all members are exactly these active tasks. */
  boolean targetsCover(Set<StreamsTask> tasks) {
    Set<StreamsTask> covered = new HashSet<>();
    members.values().forEach(member -> covered.addAll(member.target().active()));
    return covered.equals(tasks);
  }

  /**
   * @param isReady whether all topics are as the topology needs them
   */
  GroupState groupState(boolean isReady) {
    if (members.isEmpty()) {
      return GroupState.EMPTY;
    } else if (!isReady) {
      return GroupState.NOT_READY;
    } else if (group().epoch() > group().targetEpoch()) {
      return GroupState.ASSIGNING;
    }
    return members.values().stream().allMatch(each -> each.hasReached(group().targetEpoch()))
        ? GroupState.STABLE
        : GroupState.RECONCILING;
  }

  /** Replays a record of this group; those of other kinds are ignored. */
  void replay(GroupRecord record) {
    if (record instanceof GroupRecord.StreamsGroupStored stored) {
      group = stored.value();
    } else if (record instanceof GroupRecord.StreamsTopologyStored stored) {
      sizeBytes += GroupSizes.of(stored.value()) - GroupSizes.of(topology);
      topology = stored.value();
    } else if (record instanceof GroupRecord.StreamsMemberStored stored) {
      replayMember(stored);
    }
  }

  private void replayMember(GroupRecord.StreamsMemberStored record) {
    String memberId = record.memberId();
    StreamsMember member = record.value();
    sizeBytes += GroupSizes.of(memberId, member) - GroupSizes.of(memberId, members.get(memberId));
    if (member == null) {
      members.remove(memberId);
      activeSince.remove(memberId);
      return;
    }
    members.put(memberId, member);
    Map<StreamsTask, Integer> before = activeSince.getOrDefault(memberId, Map.of());
    Map<StreamsTask, Integer> now = new HashMap<>();
    Stream.of(member.assigned(), member.pendingRevocation())
        .flatMap(tasks -> tasks.active().stream())
        .forEach(task -> now.put(task, before.getOrDefault(task, member.epoch())));
    activeSince.put(memberId, now);
  }

  /** Whether all of its records were deleted, so that the group no longer exists. */
  boolean isDeleted() {
    return group == null && topology == null && members.isEmpty();
  }

  long sizeBytes() {
    return sizeBytes;
  }
}
