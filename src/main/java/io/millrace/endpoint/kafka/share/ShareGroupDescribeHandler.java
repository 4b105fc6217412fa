package io.millrace.endpoint.kafka.share;

import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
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
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.Member;

/** Describes share groups and their members. */
final class ShareGroupDescribeHandler extends ShareApiHandler<ShareGroupDescribeRequestData> {
  ShareGroupDescribeHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.SHARE_GROUP_DESCRIBE,
        ShareGroupDescribeRequestData::new,
        1,
        1,
        Needs.to(DESCRIBE, GROUP).and(DESCRIBE, TOPIC));
  }

  @Override
  protected void handle(ShareGroupDescribeRequestData request, KafkaCall call) {
    CoordinatorCalls.<String, GroupReply.Described, DescribedGroup>askEach(
        call,
        request.groupIds(),
        GroupRequest.Describe::new,
        (id, group) -> {
          GroupError error = GroupDescriptions.check(id, group, GroupType.SHARE, call.access());
          return error.isError()
              ? failed(id, error)
              : described(group, call.access())
                  .setAuthorizedOperations(
                      AuthorizedOperations.ofGroup(
                          request.includeAuthorizedOperations(), call.access(), id));
        },
        ShareGroupDescribeHandler::failed,
        found -> new ShareGroupDescribeResponseData().setGroups(found));
  }

  private static DescribedGroup described(GroupReply.Described group, ClientAccess access) {
    return new DescribedGroup()
        .setGroupId(group.groupId())
        .setGroupState(group.state().toString())
        .setGroupEpoch(group.epoch())
        .setAssignmentEpoch(group.assignmentEpoch())
        .setAssignorName(group.protocolName())
        .setMembers(group.members().stream().map(member -> member(member, access)).toList());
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
        .setRackId(member.rackId().orElse(null))
        .setMemberEpoch(member.memberEpoch())
        .setClientId(member.origin().clientId())
        .setClientHost(member.origin().clientHost())
        .setSubscribedTopicNames(member.subscribedTopicNames())
        .setAssignment(
            new Assignment()
                .setTopicPartitions(
                    GroupDescriptions.named(
                        member.assignment(),
                        access,
                        (topic, partitions) ->
                            new ShareGroupDescribeResponseData.TopicPartitions()
                                .setTopicId(TopicIds.uuid(topic.id()))
                                .setTopicName(topic.name().value())
                                .setPartitions(partitions))));
  }
}
