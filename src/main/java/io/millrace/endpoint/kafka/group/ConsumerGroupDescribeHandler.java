package io.millrace.endpoint.kafka.group;

import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.AuthorizedOperations;
import io.millrace.endpoint.kafka.CoordinatorCalls;
import io.millrace.endpoint.kafka.GroupDescriptions;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.endpoint.kafka.TopicIds;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupType;
import io.millrace.model.group.TopicPartitions;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.Member;

/** Describes consumer groups, whose partitions the server assigns (KIP-848). */
final class ConsumerGroupDescribeHandler extends ApiHandler<ConsumerGroupDescribeRequestData> {
  private static final byte CLASSIC_MEMBER = 0;
  private static final byte CONSUMER_MEMBER = 1;

  /** The order in which Kafka returns numbered members; it does not guarantee an order. */
  private static final Comparator<Member> LAST_ID_FIRST =
      Comparator.comparing(Member::memberId).reversed();

  ConsumerGroupDescribeHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.CONSUMER_GROUP_DESCRIBE,
        ConsumerGroupDescribeRequestData::new,
        0,
        1,
        Needs.to(DESCRIBE, GROUP).and(DESCRIBE, TOPIC));
  }

  @Override
  protected void handle(ConsumerGroupDescribeRequestData request, KafkaCall call) {
    CoordinatorCalls.<String, GroupReply.Described, DescribedGroup>askEach(
        call,
        request.groupIds(),
        GroupRequest.Describe::new,
        (id, group) ->
            described(id, group, call.access())
                .setAuthorizedOperations(
                    AuthorizedOperations.ofGroup(
                        request.includeAuthorizedOperations(), call.access(), id)),
        ConsumerGroupDescribeHandler::failed,
        found -> new ConsumerGroupDescribeResponseData().setGroups(found));
  }

  private static DescribedGroup described(
      String id, GroupReply.Described group, ClientAccess access) {
    GroupError error = GroupDescriptions.check(id, group, GroupType.CONSUMER, access);
    if (error.isError()) {
      return failed(id, error);
    }
    return new DescribedGroup()
        .setGroupId(id)
        .setGroupState(group.state().toString())
        .setGroupEpoch(group.epoch())
        .setAssignmentEpoch(group.assignmentEpoch())
        .setAssignorName(group.protocolName())
        .setMembers(
            group.members().stream()
                .map(member -> member(member, access))
                .sorted(LAST_ID_FIRST)
                .toList());
  }

  private static DescribedGroup failed(String id, GroupError error) {
    return new DescribedGroup()
        .setGroupId(id)
        .setErrorCode(CoordinatorCalls.code(error))
        .setErrorMessage(CoordinatorCalls.message(error));
  }

  private static Member member(GroupReply.DescribedMember member, ClientAccess access) {
    return new Member()
        .setMemberId(member.member().memberId())
        .setInstanceId(member.member().instanceId().orElse(null))
        .setRackId(member.rackId().orElse(null))
        .setMemberEpoch(member.memberEpoch())
        .setClientId(member.origin().clientId())
        .setClientHost(member.origin().clientHost())
        .setSubscribedTopicNames(member.subscribedTopicNames())
        .setSubscribedTopicRegex(member.subscribedTopicRegex())
        .setAssignment(assignment(member.assignment(), access))
        .setTargetAssignment(assignment(member.targetAssignment(), access))
        .setMemberType(member.type() == GroupType.CLASSIC ? CLASSIC_MEMBER : CONSUMER_MEMBER);
  }

  private static Assignment assignment(List<TopicPartitions> assigned, ClientAccess access) {
    return new Assignment()
        .setTopicPartitions(
            GroupDescriptions.named(
                assigned,
                access,
                (topic, partitions) ->
                    new ConsumerGroupDescribeResponseData.TopicPartitions()
                        .setTopicId(TopicIds.uuid(topic.id()))
                        .setTopicName(topic.name().value())
                        .setPartitions(partitions)));
  }
}
