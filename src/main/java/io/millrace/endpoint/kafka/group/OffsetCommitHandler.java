package io.millrace.endpoint.kafka.group;

import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.CoordinatorCalls;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaErrors;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.endpoint.kafka.OffsetCommits;
import io.millrace.model.ErrorCode;
import io.millrace.model.group.GroupRequest;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/** Commits offsets for a group, or for a consumer that is not a member of a group. */
final class OffsetCommitHandler extends ApiHandler<OffsetCommitRequestData> {
  private static final int GROUP_NOT_FOUND_VERSION = 9;
  private static final int TOPIC_ID_VERSION = 10;

  OffsetCommitHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.OFFSET_COMMIT,
        OffsetCommitRequestData::new,
        2,
        10,
        Needs.to(READ, GROUP).and(READ, TOPIC));
  }

  @Override
  protected void handle(OffsetCommitRequestData request, KafkaCall call) {
    call.access().require(READ, GROUP, request.groupId());
    OffsetCommits commits = new OffsetCommits(call, TOPIC_ID_VERSION);
    OffsetCommitResponseData response = new OffsetCommitResponseData();
    for (OffsetCommitRequestTopic requested : request.topics()) {
      OffsetCommitResponseTopic results =
          new OffsetCommitResponseTopic().setName(requested.name()).setTopicId(requested.topicId());
      response.topics().add(results);
      for (OffsetCommitRequestPartition one : requested.partitions()) {
        OffsetCommitResponsePartition result =
            new OffsetCommitResponsePartition().setPartitionIndex(one.partitionIndex());
        results.partitions().add(result);
        commits.add(
            requested.name(),
            requested.topicId(),
            one.partitionIndex(),
            one.committedOffset(),
            one.committedLeaderEpoch(),
            one.committedMetadata(),
            result::setErrorCode);
      }
    }
    commits.send(
        offsets ->
            new GroupRequest.CommitOffsets(
                request.groupId(),
                CoordinatorCalls.member(request.memberId(), request.groupInstanceId()),
                request.generationIdOrMemberEpoch(),
                offsets),
        error ->
            error == ErrorCode.GROUP_ID_NOT_FOUND && call.version() < GROUP_NOT_FOUND_VERSION
                ? Errors.ILLEGAL_GENERATION
                : KafkaErrors.of(error),
        response);
  }
}
