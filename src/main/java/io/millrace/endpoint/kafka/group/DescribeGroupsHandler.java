package io.millrace.endpoint.kafka.group;

import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.ResourceType.GROUP;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.AuthorizedOperations;
import io.millrace.endpoint.kafka.CoordinatorCalls;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.ErrorCode;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.GroupType;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;

/**
 * Describes classic groups. A group that does not exist, or whose members use the consumer
 * protocol, is returned as "Dead", and with an error from version 6 on (KIP-1043).
 */
final class DescribeGroupsHandler extends ApiHandler<DescribeGroupsRequestData> {
  /** The first version with messages, and with an error for what is no classic group. */
  private static final int MESSAGES_VERSION = 6;

  DescribeGroupsHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.DESCRIBE_GROUPS,
        DescribeGroupsRequestData::new,
        0,
        6,
        Needs.to(DESCRIBE, GROUP));
  }

  @Override
  protected void handle(DescribeGroupsRequestData request, KafkaCall call) {
    CoordinatorCalls.<String, GroupReply.Described, DescribedGroup>askEach(
        call,
        request.groups(),
        GroupRequest.Describe::new,
        (id, described) ->
            described(id, described, call.version())
                .setAuthorizedOperations(
                    AuthorizedOperations.ofGroup(
                        request.includeAuthorizedOperations(), call.access(), id)),
        (id, error) -> failed(id, error, call.version()),
        found -> new DescribeGroupsResponseData().setGroups(found));
  }

  private static DescribedGroup described(String id, GroupReply.Described group, short version) {
    boolean classic = group.type() == GroupType.CLASSIC;
    if (group.state() == GroupState.DEAD || !classic) {
      String what = classic ? "not found" : "is not a classic group";
      String message = "Group " + id + " " + what + ".";
      return version >= MESSAGES_VERSION
          ? failed(id, new GroupError(ErrorCode.GROUP_ID_NOT_FOUND, message), version)
          : dead(id);
    }
    if (group.error().isError()) {
      return failed(id, group.error(), version);
    }
    return new DescribedGroup()
        .setGroupId(id)
        .setGroupState(group.state().toString())
        .setProtocolType(group.protocolType())
        .setProtocolData(group.protocolName())
        .setMembers(group.members().stream().map(DescribeGroupsHandler::member).toList());
  }

  private static DescribedGroup dead(String id) {
    return new DescribedGroup().setGroupId(id).setGroupState(GroupState.DEAD.toString());
  }

  private static DescribedGroup failed(String id, GroupError error, short version) {
    return dead(id)
        .setErrorCode(CoordinatorCalls.code(error))
        .setErrorMessage(version >= MESSAGES_VERSION ? CoordinatorCalls.message(error) : null);
  }

  private static DescribedGroupMember member(GroupReply.DescribedMember member) {
    return new DescribedGroupMember()
        .setMemberId(member.member().memberId())
        .setGroupInstanceId(member.member().instanceId().orElse(null))
        .setClientId(member.origin().clientId())
        .setClientHost(member.origin().clientHost())
        .setMemberMetadata(member.metadata().array())
        .setMemberAssignment(member.classicAssignment().array());
  }
}
