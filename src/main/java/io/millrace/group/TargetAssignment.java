package io.millrace.group;

import io.millrace.group.AssignmentSpec.MemberSpec;
import io.millrace.group.GroupRecord.ConsumerMemberValue;
import io.millrace.model.TopicId;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The computation of a group's target assignment; appends the records that change it. */
final class TargetAssignment {
  private final String groupId;
  private final ConsumerGroupState state;
  private final TopicSubscriptions subscriptions;
  private final Assignors assignors;
  private final SplitAnchors anchors;

  TargetAssignment(
      String groupId,
      ConsumerGroupState state,
      TopicSubscriptions subscriptions,
      Assignors assignors,
      SplitAnchors anchors) {
    this.anchors = anchors;
    this.groupId = groupId;
    this.state = state;
    this.subscriptions = subscriptions;
    this.assignors = assignors;
  }

  /**
   * The replacement of a static member's id.
   *
   * @param from the old member id, which has the target
   * @param to the new member id, which gets it
   */
  record HandOver(String from, String to) {}

  /** The target of one member after this batch. */
  AssignedPartitions currentOf(String memberId, @Nullable HandOver handOver) {
    return state.target(
        handOver != null && handOver.to().equals(memberId) ? handOver.from() : memberId);
  }

  /**
   * Appends a new target assignment for all members.
   *
   * @param members as they are after this batch
   * @param handOver null if no static member was replaced
   * @return by member id
   */
  Map<String, AssignedPartitions> compute(
      GroupBatch batch,
      int epoch,
      Map<String, ConsumerMemberValue> members,
      @Nullable HandOver handOver) {
    Map<String, AssignedPartitions> targets = assign(batch, members, handOver);
    anchors.onTarget(
        topic ->
            state.memberIds().stream().anyMatch(id -> state.target(id).topics().contains(topic)));
    for (String memberId : members.keySet()) {
      AssignedPartitions target = targets.getOrDefault(memberId, AssignedPartitions.EMPTY);
      if (!target.equals(state.target(memberId))) {
        batch.append(
            new GroupRecord.TargetAssignmentStored(groupId, memberId, target.toTopicPartitions()));
      }
    }
    batch.append(new GroupRecord.TargetAssignmentEpoch(groupId, epoch));
    return targets;
  }

  /**
   * True if commits in a member's split topics have freed a child for another member, or bound it
   * again.
   */
  boolean isOutdatedByCommits(GroupBatch batch, ConsumerMemberValue member) {
    if (!anchors.haveChanged(subscriptions.topicsOf(member, batch.image()))) {
      return false;
    }
    Map<String, ConsumerMemberValue> members = new TreeMap<>();
    state.members().forEach(each -> members.put(each.memberId(), each.value()));
    return assign(batch, members, null).entrySet().stream()
        .anyMatch(each -> !each.getValue().equals(state.target(each.getKey())));
  }

  private Map<String, AssignedPartitions> assign(
      GroupBatch batch, Map<String, ConsumerMemberValue> members, @Nullable HandOver handOver) {
    Map<TopicId, Integer> partitionCounts =
        subscriptions.partitionCounts(members.values(), batch.image());
    TopicConditions conditions =
        new TopicConditions(state, members, value -> subscriptions.topicsOf(value, batch.image()));
    Map<String, MemberSpec> specs = new HashMap<>();
    members.forEach(
        (memberId, value) ->
            specs.put(
                memberId,
                new MemberSpec(
                    value.instanceId(),
                    conditions.topicsOf(value),
                    currentOf(memberId, handOver))));
    return anchors.assign(
        assignors.chosenBy(members.values()), new AssignmentSpec(specs, partitionCounts));
  }
}
