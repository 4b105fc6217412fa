package io.millrace.endpoint.kafka.group;

import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.CoordinatorCalls;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.endpoint.kafka.TopicLookup;
import io.millrace.model.group.GroupReply;
import java.util.List;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopic;

/**
 * Returns the committed offsets of groups, for some partitions or all; several groups from version
 * 8 on (KIP-709). Requests in the older form are converted to the newer one, and their responses
 * back.
 */
final class OffsetFetchHandler extends ApiHandler<OffsetFetchRequestData> {
  private static final int GROUP_ERROR_VERSION = 2;
  private static final int MANY_GROUPS_VERSION = 8;
  private static final int TOPIC_ID_VERSION = 10;

  OffsetFetchHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.OFFSET_FETCH,
        OffsetFetchRequestData::new,
        1,
        10,
        Needs.to(DESCRIBE, GROUP).and(DESCRIBE, TOPIC));
  }

  @Override
  protected void handle(OffsetFetchRequestData request, KafkaCall call) {
    boolean many = call.version() >= MANY_GROUPS_VERSION;
    boolean byId = call.version() >= TOPIC_ID_VERSION;
    TopicLookup topics = new TopicLookup(call.access(), DESCRIBE, byId);
    List<OffsetFetchRequestGroup> asked = many ? request.groups() : List.of(onlyGroup(request));
    List<OffsetQuery> questions =
        asked.stream().map(group -> new OffsetQuery(topics, group)).toList();
    CoordinatorCalls.<OffsetQuery, GroupReply.OffsetsFetched, OffsetFetchResponseGroup>askEach(
        call,
        questions,
        question -> question.request(request.requireStable()),
        OffsetQuery::answered,
        OffsetQuery::refused,
        answers -> response(call.version(), answers));
  }

  private static OffsetFetchRequestGroup onlyGroup(OffsetFetchRequestData request) {
    List<OffsetFetchRequestTopic> topics = request.topics();
    return new OffsetFetchRequestGroup()
        .setGroupId(request.groupId())
        .setTopics(
            topics == null
                ? null
                : topics.stream()
                    .map(
                        one ->
                            new OffsetFetchRequestTopics()
                                .setName(one.name())
                                .setPartitionIndexes(one.partitionIndexes()))
                    .toList());
  }

  private static OffsetFetchResponseData response(
      short version, List<OffsetFetchResponseGroup> found) {
    OffsetFetchResponseData response = new OffsetFetchResponseData();
    if (version >= MANY_GROUPS_VERSION) {
      return response.setGroups(found);
    }
    OffsetFetchResponseGroup only = found.get(0);
    if (version >= GROUP_ERROR_VERSION) {
      response.setErrorCode(only.errorCode());
    }
    return response.setTopics(
        only.topics().stream()
            .map(
                topic ->
                    new OffsetFetchResponseTopic()
                        .setName(topic.name())
                        .setPartitions(
                            topic.partitions().stream()
                                .map(
                                    one ->
                                        new OffsetFetchResponsePartition()
                                            .setPartitionIndex(one.partitionIndex())
                                            .setCommittedOffset(one.committedOffset())
                                            .setCommittedLeaderEpoch(one.committedLeaderEpoch())
                                            .setMetadata(one.metadata())
                                            .setErrorCode(one.errorCode()))
                                .toList()))
            .toList());
  }
}
