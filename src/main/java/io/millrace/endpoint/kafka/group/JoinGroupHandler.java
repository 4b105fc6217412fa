package io.millrace.endpoint.kafka.group;

import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.ResourceType.GROUP;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.CoordinatorCalls;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.ErrorCode;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.OpaqueBytes;
import java.util.List;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData.JoinGroupResponseMember;

/**
 * Adds a classic member to its group; the request is answered when all members have joined or the
 * time for it is over.
 */
final class JoinGroupHandler extends ApiHandler<JoinGroupRequestData> {
  private static final int REBALANCE_TIMEOUT_VERSION = 1;
  private static final int MEMBER_ID_REQUIRED_VERSION = 4;
  private static final int NULLABLE_PROTOCOL_VERSION = 7;
  private static final int SKIP_ASSIGNMENT_VERSION = 9;

  JoinGroupHandler(KafkaLoop loop) {
    super(loop, ApiMessageType.JOIN_GROUP, JoinGroupRequestData::new, 0, 9, Needs.to(READ, GROUP));
  }

  @Override
  protected void handle(JoinGroupRequestData request, KafkaCall call) {
    int rebalanceTimeoutMs =
        call.version() < REBALANCE_TIMEOUT_VERSION
            ? request.sessionTimeoutMs()
            : request.rebalanceTimeoutMs();
    List<GroupRequest.Protocol> protocols =
        request.protocols().stream()
            .map(one -> new GroupRequest.Protocol(one.name(), OpaqueBytes.of(one.metadata())))
            .toList();
    GroupRequest.Join join =
        new GroupRequest.Join(
            request.groupId(),
            CoordinatorCalls.member(request.memberId(), request.groupInstanceId()),
            CoordinatorCalls.origin(call),
            request.sessionTimeoutMs(),
            rebalanceTimeoutMs,
            request.protocolType(),
            protocols,
            call.version() >= MEMBER_ID_REQUIRED_VERSION && request.groupInstanceId() == null,
            call.version() >= SKIP_ASSIGNMENT_VERSION,
            request.reason() == null ? "" : request.reason());
    long waitMs = (long) rebalanceTimeoutMs + request.sessionTimeoutMs();
    CoordinatorCalls.ask(call, join, waitMs, null, joined -> answer(call, joined));
  }

  private static void answer(KafkaCall call, GroupReply.Joined joined) {
    call.onRefused(joined.error().reason());
    String protocolName = joined.protocolName();
    boolean nullable = call.version() >= NULLABLE_PROTOCOL_VERSION;
    call.answer(
        new JoinGroupResponseData()
            .setErrorCode(CoordinatorCalls.code(joined.error()))
            .setGenerationId(joined.generation())
            .setProtocolType(joined.protocolType())
            .setProtocolName(protocolName == null && !nullable ? "" : protocolName)
            .setLeader(joined.leaderId())
            .setSkipAssignment(joined.skipAssignment())
            .setMemberId(isTurnedAway(joined) ? "" : joined.memberId())
            .setMembers(joined.members().stream().map(JoinGroupHandler::member).toList()));
  }

  /** A refused member gets no id, so that it does not return with it. */
  private static boolean isTurnedAway(GroupReply.Joined joined) {
    ErrorCode code = joined.error().code();
    return code == ErrorCode.INCONSISTENT_GROUP_PROTOCOL
        || code == ErrorCode.GROUP_MAX_SIZE_REACHED;
  }

  private static JoinGroupResponseMember member(GroupReply.JoinedMember member) {
    return new JoinGroupResponseMember()
        .setMemberId(member.memberId())
        .setGroupInstanceId(member.instanceId().orElse(null))
        .setMetadata(member.metadata().array());
  }
}
