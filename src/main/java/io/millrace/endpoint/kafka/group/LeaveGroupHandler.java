package io.millrace.endpoint.kafka.group;

import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.ResourceType.GROUP;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.CoordinatorCalls;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import java.util.List;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupResponseData.MemberResponse;

/**
 * Removes members from a classic group: the sender or, from version 3 on, the members in the
 * request (KIP-345).
 */
final class LeaveGroupHandler extends ApiHandler<LeaveGroupRequestData> {
  private static final int MANY_MEMBERS_VERSION = 3;

  LeaveGroupHandler(KafkaLoop loop) {
    super(
        loop, ApiMessageType.LEAVE_GROUP, LeaveGroupRequestData::new, 0, 5, Needs.to(READ, GROUP));
  }

  @Override
  protected void handle(LeaveGroupRequestData request, KafkaCall call) {
    boolean many = call.version() >= MANY_MEMBERS_VERSION;
    List<GroupRequest.Leaver> leavers =
        many
            ? request.members().stream()
                .map(
                    one ->
                        new GroupRequest.Leaver(
                            CoordinatorCalls.member(one.memberId(), one.groupInstanceId()),
                            one.reason() == null ? "" : one.reason()))
                .toList()
            : List.of(
                new GroupRequest.Leaver(CoordinatorCalls.member(request.memberId(), null), ""));
    CoordinatorCalls.ask(
        call,
        new GroupRequest.Leave(request.groupId(), leavers),
        left -> call.answer(many ? all(left) : only(left)));
  }

  private static LeaveGroupResponseData all(GroupReply.Left left) {
    return new LeaveGroupResponseData()
        .setErrorCode(CoordinatorCalls.code(left.error()))
        .setMembers(
            left.members().stream()
                .map(
                    one ->
                        new MemberResponse()
                            .setMemberId(one.member().memberId())
                            .setGroupInstanceId(one.member().instanceId().orElse(null))
                            .setErrorCode(CoordinatorCalls.code(one.error())))
                .toList());
  }

  private static LeaveGroupResponseData only(GroupReply.Left left) {
    boolean asWhole = left.error().isError() || left.members().isEmpty();
    return new LeaveGroupResponseData()
        .setErrorCode(
            CoordinatorCalls.code(asWhole ? left.error() : left.members().get(0).error()));
  }
}
