package io.millrace.endpoint.kafka.group;

import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.ResourceType.GROUP;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.CoordinatorCalls;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;

/** Handles heartbeats of classic group members. */
final class HeartbeatHandler extends ApiHandler<HeartbeatRequestData> {
  HeartbeatHandler(KafkaLoop loop) {
    super(loop, ApiMessageType.HEARTBEAT, HeartbeatRequestData::new, 0, 4, Needs.to(READ, GROUP));
  }

  @Override
  protected void handle(HeartbeatRequestData request, KafkaCall call) {
    GroupRequest.Heartbeat heartbeat =
        new GroupRequest.Heartbeat(
            request.groupId(),
            CoordinatorCalls.member(request.memberId(), request.groupInstanceId()),
            request.generationId());
    CoordinatorCalls.ask(
        call,
        heartbeat,
        0,
        new GroupReply.Done(GroupError.NONE),
        done ->
            call.answer(
                new HeartbeatResponseData().setErrorCode(CoordinatorCalls.code(done.error()))));
  }
}
