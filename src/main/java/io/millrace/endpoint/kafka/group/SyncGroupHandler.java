package io.millrace.endpoint.kafka.group;

import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.ResourceType.GROUP;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.CoordinatorCalls;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.OpaqueBytes;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;

/**
 * Returns a classic member's assignment; the group's leader sends the assignments of all members
 * with the request.
 */
final class SyncGroupHandler extends ApiHandler<SyncGroupRequestData> {
  private static final int PROTOCOL_REQUIRED_VERSION = 5;

  /** Longer than any leader may take; the coordinator answers when the generation ends. */
  private static final long WAIT_MS = 1_800_000;

  SyncGroupHandler(KafkaLoop loop) {
    super(loop, ApiMessageType.SYNC_GROUP, SyncGroupRequestData::new, 0, 5, Needs.to(READ, GROUP));
  }

  @Override
  protected void handle(SyncGroupRequestData request, KafkaCall call) {
    boolean missing = request.protocolType() == null || request.protocolName() == null;
    if (call.version() >= PROTOCOL_REQUIRED_VERSION && missing) {
      throw new StreamException(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    }
    Map<String, OpaqueBytes> assignments = new HashMap<>();
    for (SyncGroupRequestAssignment one : request.assignments()) {
      assignments.put(one.memberId(), OpaqueBytes.of(one.assignment()));
    }
    GroupRequest.Sync sync =
        new GroupRequest.Sync(
            request.groupId(),
            CoordinatorCalls.member(request.memberId(), request.groupInstanceId()),
            request.generationId(),
            request.protocolType(),
            request.protocolName(),
            assignments);
    CoordinatorCalls.ask(
        call,
        sync,
        WAIT_MS,
        GroupReply.Synced.refused(GroupError.of(ErrorCode.REBALANCE_IN_PROGRESS)),
        synced ->
            call.answer(
                new SyncGroupResponseData()
                    .setErrorCode(CoordinatorCalls.code(synced.error()))
                    .setProtocolType(synced.protocolType())
                    .setProtocolName(synced.protocolName())
                    .setAssignment(synced.assignment().array())));
  }
}
