package io.millrace.group;

import io.millrace.group.GroupRecord.ConsumerMemberValue;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.TopicPartitions;
import io.millrace.model.limit.StateMemory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The durable state of a KIP-848 group, built by replaying its records. Records may come more than
 * once and in any order that compaction can leave, such as a member's assignment before the member
 * itself.
 *
 * <p>Invariants: {@code targetEpoch <= epoch}; a partition has at most one owner.
 */
final class ConsumerGroupState {
  private int epoch;
  private long sinceMs;
  private String rebalanceCause = "";
  private int targetEpoch;

  private final Map<String, ConsumerMemberValue> memberValues = new TreeMap<>();
  private final Map<String, MemberProgress> progress = new HashMap<>();
  private final Map<String, AssignedPartitions> targets = new HashMap<>();

  /**
   * Derived: the owner of each partition, including members that must revoke it and have not
   * confirmed that yet.
   */
  private final Map<PartitionId, Owner> owners = new HashMap<>();

  /** Derived: the static members. */
  private final Map<String, String> memberIdsByInstance = new HashMap<>();

  private int classicMembers;
  private long membersBytes;

  /**
   * The owner of a partition.
   *
   * @param sinceEpoch the member epoch in which it got the partition; may be a later one if
   *     compaction removed that record
   */
  private record Owner(String memberId, int sinceEpoch) {}

  int epoch() {
    return epoch;
  }

  /** When the epoch began, in milliseconds of wall-clock time. */
  long sinceMs() {
    return sinceMs;
  }

  String rebalanceCause() {
    return rebalanceCause;
  }

  int targetEpoch() {
    return targetEpoch;
  }

  int size() {
    return memberValues.size();
  }

  boolean isEmpty() {
    return memberValues.isEmpty();
  }

  /** The number of members that use the classic protocol. */
  int classicMembers() {
    return classicMembers;
  }

  /** The members' ids in order; a view. */
  Set<String> memberIds() {
    return memberValues.keySet();
  }

  boolean hasMember(String memberId) {
    return memberValues.containsKey(memberId);
  }

  @Nullable ConsumerMember find(String memberId) {
    ConsumerMemberValue value = memberValues.get(memberId);
    return value == null
        ? null
        : new ConsumerMember(memberId, value, progress.getOrDefault(memberId, MemberProgress.NEW));
  }

  @Nullable ConsumerMember findStatic(String instanceId) {
    String memberId = memberIdsByInstance.get(instanceId);
    return memberId == null ? null : find(memberId);
  }

  /** The member with this instance id if there is one, else with this member id. */
  @Nullable ConsumerMember find(GroupRequest.Member who) {
    return who.instanceId().isPresent() ? findStatic(who.instanceId().get()) : find(who.memberId());
  }

  /** All members, ordered by member id. */
  List<ConsumerMember> members() {
    List<ConsumerMember> members = new ArrayList<>(memberValues.size());
    memberValues.forEach(
        (memberId, value) ->
            members.add(
                new ConsumerMember(
                    memberId, value, progress.getOrDefault(memberId, MemberProgress.NEW))));
    return members;
  }

  /** The subscriptions of all members; a view. */
  Collection<ConsumerMemberValue> memberValues() {
    return memberValues.values();
  }

  AssignedPartitions target(String memberId) {
    return targets.getOrDefault(memberId, AssignedPartitions.EMPTY);
  }

  @Nullable String owner(TopicId topicId, int partition) {
    Owner owner = owners.get(new PartitionId(topicId, partition));
    return owner == null ? null : owner.memberId();
  }

  /** Whether the member has owned the partition ever since it was at this epoch. */
  boolean hasOwnedSince(String memberId, int memberEpoch, PartitionId partition) {
    Owner owner = owners.get(partition);
    return owner != null && owner.memberId().equals(memberId) && owner.sinceEpoch() <= memberEpoch;
  }

  GroupState groupState() {
    if (memberValues.isEmpty()) {
      return GroupState.EMPTY;
    }
    if (epoch > targetEpoch) {
      return GroupState.ASSIGNING;
    }
    for (String memberId : memberValues.keySet()) {
      if (!progress.getOrDefault(memberId, MemberProgress.NEW).hasReached(targetEpoch)) {
        return GroupState.RECONCILING;
      }
    }
    return GroupState.STABLE;
  }

  /** Whether the target assignment covers all partitions of exactly these topics. */
  boolean targetCovers(Map<TopicId, Integer> partitionCounts) {
    Map<TopicId, Integer> covered = new HashMap<>();
    targets.values().forEach(target -> target.countInto(covered));
    return covered.equals(partitionCounts);
  }

  void replay(GroupRecord.ConsumerGroupEpoch record) {
    var value = record.value();
    epoch = value == null ? 0 : value.epoch();
    sinceMs = value == null ? 0 : value.sinceMs();
    rebalanceCause = value == null ? "" : value.rebalanceCause();
  }

  void replay(GroupRecord.TargetAssignmentEpoch record) {
    targetEpoch = Objects.requireNonNullElse(record.value(), 0);
  }

  void replay(GroupRecord.ConsumerMemberStored record) {
    String memberId = record.memberId();
    ConsumerMemberValue value = record.value();
    ConsumerMemberValue before =
        value == null ? memberValues.remove(memberId) : memberValues.put(memberId, value);
    membersBytes += GroupSizes.of(memberId, value) - GroupSizes.of(memberId, before);
    if (before != null) {
      before.instanceId().ifPresent(id -> memberIdsByInstance.remove(id, memberId));
      classicMembers -= before.classic().isPresent() ? 1 : 0;
    }
    if (value != null) {
      value.instanceId().ifPresent(id -> memberIdsByInstance.put(id, memberId));
      classicMembers += value.classic().isPresent() ? 1 : 0;
    }
  }

  void replay(GroupRecord.TargetAssignmentStored record) {
    List<TopicPartitions> value = record.value();
    membersBytes -= GroupSizes.of(targets.remove(record.memberId()));
    if (value != null) {
      AssignedPartitions target = AssignedPartitions.of(value);
      targets.put(record.memberId(), target);
      membersBytes += GroupSizes.of(target);
    }
  }

  void replay(GroupRecord.CurrentAssignmentStored record) {
    String memberId = record.memberId();
    var value = record.value();
    MemberProgress before = progress.remove(memberId);
    AssignedPartitions owned = AssignedPartitions.EMPTY;
    if (value != null) {
      MemberProgress now = MemberProgress.of(value);
      progress.put(memberId, now);
      owned = now.owned();
      membersBytes += GroupSizes.of(owned);
      own(new Owner(memberId, now.memberEpoch()), owned);
    }
    if (before != null) {
      membersBytes -= GroupSizes.of(before.owned());
      before.owned().minus(owned).forEach((topic, number) -> release(memberId, topic, number));
    }
  }

  /** Sets the owner of partitions; those that the member owns already keep their epoch. */
  private void own(Owner owner, AssignedPartitions partitions) {
    partitions.forEach(
        (topic, number) ->
            owners.merge(
                new PartitionId(topic, number),
                owner,
                (known, now) -> known.memberId().equals(now.memberId()) ? known : now));
  }

  private void release(String memberId, TopicId topicId, int partition) {
    owners.computeIfPresent(
        new PartitionId(topicId, partition),
        (id, owner) -> owner.memberId().equals(memberId) ? null : owner);
  }

  /** Whether all of its records were deleted, so that the group no longer exists. */
  boolean isDeleted() {
    return epoch == 0
        && targetEpoch == 0
        && memberValues.isEmpty()
        && progress.isEmpty()
        && targets.isEmpty();
  }

  long sizeBytes() {
    return membersBytes
        + GroupSizes.ENTRY_BYTES * owners.size()
        + StateMemory.bytesOf(rebalanceCause);
  }
}
