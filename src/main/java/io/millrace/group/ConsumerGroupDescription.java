package io.millrace.group;

import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply.Described;
import io.millrace.model.group.GroupReply.DescribedMember;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.GroupType;
import io.millrace.model.group.OpaqueBytes;
import java.util.List;

/** The description of a KIP-848 group, as DescribeGroups requests return it. */
final class ConsumerGroupDescription {
  private ConsumerGroupDescription() {}

  static Described of(ConsumerGroup group) {
    ConsumerGroupState state = group.durable();
    return new Described(
        GroupError.NONE,
        group.groupId(),
        GroupType.CONSUMER,
        state.groupState(),
        state.epoch(),
        // Without members there is nothing to assign.
        group.hasMembers() ? state.targetEpoch() : state.epoch(),
        group.protocolType(),
        group.assignorName(),
        RebalanceReasons.waitingForMembers(state.rebalanceCause(), awaited(state)),
        state.members().stream()
            .map(member -> described(member, state.target(member.memberId())))
            .toList());
  }

  /** The members that have to give up partitions first, or else those that have not got theirs. */
  private static List<ConsumerMember> awaited(ConsumerGroupState state) {
    if (state.groupState() != GroupState.RECONCILING) {
      return List.of();
    }
    List<ConsumerMember> behind =
        state.members().stream()
            .filter(member -> !member.progress().hasReached(state.targetEpoch()))
            .toList();
    List<ConsumerMember> revoking = behind.stream().filter(ConsumerGroup::isRevoking).toList();
    return revoking.isEmpty() ? behind : revoking;
  }

  private static DescribedMember described(ConsumerMember member, AssignedPartitions target) {
    return new DescribedMember(
        new GroupRequest.Member(member.memberId(), member.value().instanceId()),
        member.value().origin(),
        member.isClassic() ? GroupType.CLASSIC : GroupType.CONSUMER,
        member.memberEpoch(),
        member.value().rackId(),
        member
            .classic()
            .map(classic -> classic.protocols().get(0).metadata())
            .orElse(OpaqueBytes.EMPTY),
        OpaqueBytes.EMPTY,
        member.value().subscribedTopicNames(),
        member.value().subscribedTopicRegex(),
        member.progress().owned().toTopicPartitions(),
        target.toTopicPartitions());
  }
}
