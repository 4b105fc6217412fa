package io.millrace.endpoint.kafka.share;

import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.CoordinatorCalls;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.endpoint.kafka.TopicIds;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.image.TopicImage;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.ApiMessageType;

/** Makes a share group without members begin anew at given offsets. */
final class AlterShareGroupOffsetsHandler
    extends ShareApiHandler<AlterShareGroupOffsetsRequestData> {
  AlterShareGroupOffsetsHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.ALTER_SHARE_GROUP_OFFSETS,
        AlterShareGroupOffsetsRequestData::new,
        0,
        0,
        Needs.to(READ, GROUP).and(READ, TOPIC));
  }

  @Override
  protected void handle(AlterShareGroupOffsetsRequestData request, KafkaCall call) {
    ClientAccess access = call.access();
    access.require(READ, GROUP, request.groupId());
    Map<PartitionId, Long> offsets = new LinkedHashMap<>();
    AlterShareGroupOffsetsResponseData response = new AlterShareGroupOffsetsResponseData();
    for (AlterShareGroupOffsetsRequestTopic asked : request.topics()) {
      TopicImage topic = access.topic(READ, asked.topicName());
      AlterShareGroupOffsetsResponseTopic result =
          new AlterShareGroupOffsetsResponseTopic()
              .setTopicName(asked.topicName())
              .setTopicId(topic == null ? Uuid.ZERO_UUID : TopicIds.uuid(topic.id()));
      for (AlterShareGroupOffsetsRequestPartition partition : asked.partitions()) {
        GroupError error = GroupError.NONE;
        if (topic == null || !topic.hasPartition(partition.partitionIndex())) {
          error = GroupError.of(access.whyMissing(READ, asked.topicName()));
        } else if (partition.startOffset() < 0) {
          error =
              new GroupError(
                  ErrorCode.INVALID_REQUEST,
                  "the start offset is %s, expected 0 or more".formatted(partition.startOffset()));
        } else {
          offsets.put(topic.partitionId(partition.partitionIndex()), partition.startOffset());
        }
        result
            .partitions()
            .add(
                new AlterShareGroupOffsetsResponsePartition()
                    .setPartitionIndex(partition.partitionIndex())
                    .setErrorCode(CoordinatorCalls.code(error))
                    .setErrorMessage(CoordinatorCalls.message(error)));
      }
      response.responses().add(result);
    }
    change(
        call, new GroupRequest.ResetShareOffsets(request.groupId(), offsets), changed -> response);
  }
}
