package io.millrace.endpoint.kafka.group;

import static io.millrace.model.access.Operation.DELETE;
import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.CoordinatorCalls;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaErrors;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.TopicPartition;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponsePartition;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/** Deletes a group's committed offsets in topics to which it is not subscribed (KIP-496). */
final class OffsetDeleteHandler extends ApiHandler<OffsetDeleteRequestData> {
  OffsetDeleteHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.OFFSET_DELETE,
        OffsetDeleteRequestData::new,
        0,
        0,
        Needs.to(DELETE, GROUP).and(READ, TOPIC));
  }

  @Override
  protected void handle(OffsetDeleteRequestData request, KafkaCall call) {
    call.access().require(DELETE, GROUP, request.groupId());
    OffsetDeleteResponseData response = new OffsetDeleteResponseData();
    List<TopicPartition> partitions = new ArrayList<>();
    List<OffsetDeleteResponsePartition> expected = new ArrayList<>();
    for (OffsetDeleteRequestTopic asked : request.topics()) {
      TopicImage topic = call.access().topic(READ, asked.name());
      OffsetDeleteResponseTopic answered = new OffsetDeleteResponseTopic().setName(asked.name());
      response.topics().mustAdd(answered);
      for (OffsetDeleteRequestPartition one : asked.partitions()) {
        OffsetDeleteResponsePartition slot =
            new OffsetDeleteResponsePartition().setPartitionIndex(one.partitionIndex());
        answered.partitions().mustAdd(slot);
        if (topic == null) {
          slot.setErrorCode(KafkaErrors.of(call.access().whyMissing(READ, asked.name())).code());
        } else if (!topic.hasPartition(one.partitionIndex())) {
          slot.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        } else {
          partitions.add(new TopicPartition(topic.name(), one.partitionIndex()));
          expected.add(slot);
        }
      }
    }
    CoordinatorCalls.ask(
        call,
        new GroupRequest.DeleteOffsets(request.groupId(), partitions),
        deleted -> {
          fill(response, expected, deleted);
          call.answer(response);
        });
  }

  private static void fill(
      OffsetDeleteResponseData response,
      List<OffsetDeleteResponsePartition> expected,
      GroupReply.OffsetsDeleted deleted) {
    response.setErrorCode(CoordinatorCalls.code(deleted.error()));
    if (deleted.error().isError()) {
      response.topics().clear();
      return;
    }
    for (int i = 0; i < expected.size(); i++) {
      expected.get(i).setErrorCode(CoordinatorCalls.code(deleted.partitions().get(i).error()));
    }
  }
}
