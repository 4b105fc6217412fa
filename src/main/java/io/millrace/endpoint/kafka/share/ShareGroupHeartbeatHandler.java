package io.millrace.endpoint.kafka.share;

import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.CoordinatorCalls;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.endpoint.kafka.TopicIds;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.TopicPartitions;
import java.util.List;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;

/** Handles heartbeats of the members of share groups. */
final class ShareGroupHeartbeatHandler extends ShareApiHandler<ShareGroupHeartbeatRequestData> {
  ShareGroupHeartbeatHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.SHARE_GROUP_HEARTBEAT,
        ShareGroupHeartbeatRequestData::new,
        1,
        1,
        Needs.to(READ, GROUP).and(DESCRIBE, TOPIC));
  }

  @Override
  protected void handle(ShareGroupHeartbeatRequestData request, KafkaCall call) {
    ClientAccess access = call.access();
    access.require(READ, GROUP, request.groupId());
    SessionRequest.requireMemberId(request.memberId());
    if (request.subscribedTopicNames() != null) {
      request.subscribedTopicNames().forEach(name -> access.require(DESCRIBE, TOPIC, name));
    }
    CoordinatorCalls.ask(
        call,
        new GroupRequest.ShareHeartbeat(
            request.groupId(),
            request.memberId(),
            CoordinatorCalls.origin(call),
            request.memberEpoch(),
            request.rackId(),
            request.subscribedTopicNames()),
        done -> call.answer(response(done)));
  }

  private static ShareGroupHeartbeatResponseData response(GroupReply.ConsumerHeartbeatDone done) {
    List<TopicPartitions> assigned = done.assignment();
    return new ShareGroupHeartbeatResponseData()
        .setErrorCode(CoordinatorCalls.code(done.error()))
        .setErrorMessage(CoordinatorCalls.message(done.error()))
        .setMemberId(done.memberId().isEmpty() ? null : done.memberId())
        .setMemberEpoch(done.memberEpoch())
        .setHeartbeatIntervalMs(done.heartbeatIntervalMs())
        .setAssignment(
            assigned == null
                ? null
                : new ShareGroupHeartbeatResponseData.Assignment()
                    .setTopicPartitions(
                        assigned.stream()
                            .map(
                                one ->
                                    new ShareGroupHeartbeatResponseData.TopicPartitions()
                                        .setTopicId(TopicIds.uuid(one.topicId()))
                                        .setPartitions(one.partitions()))
                            .toList()));
  }
}
