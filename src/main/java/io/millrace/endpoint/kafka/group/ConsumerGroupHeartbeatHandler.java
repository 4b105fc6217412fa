package io.millrace.endpoint.kafka.group;

import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.CoordinatorCalls;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.endpoint.kafka.TopicIds;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.TopicPartitions;
import java.util.List;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.Assignment;
import org.jspecify.annotations.Nullable;

/**
 * Handles heartbeats of consumer group members: joining, staying alive, and the exchange of owned
 * and assigned partitions (KIP-848).
 */
final class ConsumerGroupHeartbeatHandler extends ApiHandler<ConsumerGroupHeartbeatRequestData> {
  private static final int MEMBER_ID_REQUIRED_VERSION = 1;

  ConsumerGroupHeartbeatHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.CONSUMER_GROUP_HEARTBEAT,
        ConsumerGroupHeartbeatRequestData::new,
        0,
        1,
        Needs.to(READ, GROUP).and(DESCRIBE, TOPIC));
  }

  @Override
  protected void handle(ConsumerGroupHeartbeatRequestData request, KafkaCall call) {
    if (call.version() >= MEMBER_ID_REQUIRED_VERSION && request.memberId().isEmpty()) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the member id is empty; from version 1 on clients must generate one");
    }
    ClientAccess access = call.access();
    access.require(READ, GROUP, request.groupId());
    if (request.subscribedTopicNames() != null) {
      request.subscribedTopicNames().forEach(name -> access.require(DESCRIBE, TOPIC, name));
    }
    GroupRequest.ConsumerHeartbeat heartbeat =
        new GroupRequest.ConsumerHeartbeat(
            request.groupId(),
            CoordinatorCalls.member(request.memberId(), request.instanceId()),
            CoordinatorCalls.origin(call),
            request.memberEpoch(),
            request.rackId(),
            request.rebalanceTimeoutMs(),
            possibleNames(request.subscribedTopicNames()),
            request.subscribedTopicRegex(),
            request.serverAssignor(),
            owned(request));
    CoordinatorCalls.ask(call, heartbeat, done -> answer(call, done));
  }

  /**
   * Removes names that are not valid topic names, since Kafka's coordinator accepts any name: the
   * consumer learns from its metadata that they are invalid, and stays a member that can subscribe
   * to others.
   */
  private static @Nullable List<String> possibleNames(@Nullable List<String> names) {
    return names == null ? null : names.stream().filter(TopicName::isValid).toList();
  }

  private static @Nullable List<TopicPartitions> owned(ConsumerGroupHeartbeatRequestData request) {
    List<ConsumerGroupHeartbeatRequestData.TopicPartitions> owned = request.topicPartitions();
    return owned == null
        ? null
        : owned.stream()
            .map(
                one ->
                    new TopicPartitions(
                        TopicIds.of(one.topicId()),
                        one.partitions().stream().distinct().sorted().toList()))
            .toList();
  }

  private static void answer(KafkaCall call, GroupReply.ConsumerHeartbeatDone done) {
    List<TopicPartitions> assigned = done.assignment();
    call.answer(
        new ConsumerGroupHeartbeatResponseData()
            .setErrorCode(CoordinatorCalls.code(done.error()))
            .setErrorMessage(CoordinatorCalls.message(done.error()))
            .setMemberId(done.memberId().isEmpty() ? null : done.memberId())
            .setMemberEpoch(done.memberEpoch())
            .setHeartbeatIntervalMs(done.heartbeatIntervalMs())
            .setAssignment(assigned == null ? null : assignment(assigned)));
  }

  private static Assignment assignment(List<TopicPartitions> assigned) {
    return new Assignment()
        .setTopicPartitions(
            assigned.stream()
                .map(
                    one ->
                        new ConsumerGroupHeartbeatResponseData.TopicPartitions()
                            .setTopicId(TopicIds.uuid(one.topicId()))
                            .setPartitions(one.partitions()))
                .toList());
  }
}
