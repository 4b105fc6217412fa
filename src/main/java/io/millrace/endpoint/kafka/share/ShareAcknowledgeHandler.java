package io.millrace.endpoint.kafka.share;

import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.AskedPartition;
import io.millrace.endpoint.kafka.Brokers;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.endpoint.kafka.ShareSessions;
import io.millrace.endpoint.kafka.TopicIds;
import io.millrace.endpoint.kafka.share.SessionRequest.Outcome;
import io.millrace.model.share.ShareLimits;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartition;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgeTopic;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.PartitionData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse;
import org.apache.kafka.common.protocol.Errors;

/** Applies the acknowledgements of a worker, and answers when they are committed. */
final class ShareAcknowledgeHandler extends ShareApiHandler<ShareAcknowledgeRequestData> {
  ShareAcknowledgeHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.SHARE_ACKNOWLEDGE,
        ShareAcknowledgeRequestData::new,
        1,
        2,
        Needs.to(READ, GROUP).and(READ, TOPIC));
  }

  @Override
  protected void handle(ShareAcknowledgeRequestData request, KafkaCall call) {
    SessionRequest asked =
        SessionRequest.of(
            call,
            request.groupId(),
            request.memberId(),
            request.shareSessionEpoch(),
            request.isRenewAck(),
            () -> validate(request));
    for (AcknowledgeTopic topic : request.topics()) {
      for (AcknowledgePartition partition : topic.partitions()) {
        AcknowledgementBatches batches =
            asked.list(AskedPartition.of(topic.topicId(), partition.partitionIndex()));
        partition
            .acknowledgementBatches()
            .forEach(
                each ->
                    batches.add(each.firstOffset(), each.lastOffset(), each.acknowledgeTypes()));
      }
    }
    asked.send(
        ShareLimits.NONE,
        0,
        outcomes -> call.answer(response(outcomes).setAcquisitionLockTimeoutMs(asked.lockMs())));
  }

  private static void validate(ShareAcknowledgeRequestData request) {
    if (request.shareSessionEpoch() == ShareSessions.OPENING_EPOCH) {
      throw Errors.INVALID_SHARE_SESSION_EPOCH.exception();
    }
  }

  private static ShareAcknowledgeResponseData response(List<Outcome> outcomes) {
    ShareAcknowledgeResponseData response = new ShareAcknowledgeResponseData();
    outcomes.stream()
        .filter(Outcome::isListed)
        .collect(
            Collectors.groupingBy(
                outcome -> outcome.partition().topicId(),
                LinkedHashMap::new,
                Collectors.mapping(ShareAcknowledgeHandler::partition, Collectors.toList())))
        .forEach(
            (topic, partitions) ->
                response
                    .responses()
                    .add(
                        new ShareAcknowledgeTopicResponse()
                            .setTopicId(TopicIds.uuid(topic))
                            .setPartitions(partitions)));
    SessionRequest.leaders(outcomes)
        .forEach(
            broker ->
                response
                    .nodeEndpoints()
                    .add(
                        new NodeEndpoint()
                            .setNodeId(broker.id())
                            .setHost(broker.address().host())
                            .setPort(broker.address().port())
                            .setRack(broker.rack())));
    return response;
  }

  private static PartitionData partition(Outcome outcome) {
    PartitionData data =
        new PartitionData()
            .setPartitionIndex(outcome.partition().partition())
            .setErrorCode(outcome.acknowledgeError().code())
            .setErrorMessage(outcome.acknowledgeReason());
    if (outcome.acknowledgeError() == Errors.NOT_LEADER_OR_FOLLOWER) {
      data.currentLeader()
          .setLeaderId(outcome.leader().map(Brokers.Leader::id).orElse(-1))
          .setLeaderEpoch(outcome.leader().map(Brokers.Leader::epoch).orElse(-1));
    }
    return data;
  }
}
