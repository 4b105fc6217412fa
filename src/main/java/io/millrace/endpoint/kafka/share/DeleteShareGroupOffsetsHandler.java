package io.millrace.endpoint.kafka.share;

import static io.millrace.model.access.Operation.DELETE;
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
import io.millrace.model.TopicId;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.image.TopicImage;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic;

/** Deletes the progress of a share group without members in some topics. */
final class DeleteShareGroupOffsetsHandler
    extends ShareApiHandler<DeleteShareGroupOffsetsRequestData> {
  DeleteShareGroupOffsetsHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.DELETE_SHARE_GROUP_OFFSETS,
        DeleteShareGroupOffsetsRequestData::new,
        0,
        0,
        Needs.to(DELETE, GROUP).and(READ, TOPIC));
  }

  @Override
  protected void handle(DeleteShareGroupOffsetsRequestData request, KafkaCall call) {
    ClientAccess access = call.access();
    access.require(DELETE, GROUP, request.groupId());
    Map<String, Optional<TopicId>> topics = new LinkedHashMap<>();
    request
        .topics()
        .forEach(
            asked ->
                topics.put(
                    asked.topicName(),
                    Optional.ofNullable(access.topic(READ, asked.topicName()))
                        .map(TopicImage::id)));
    Set<TopicId> ids =
        topics.values().stream().flatMap(Optional::stream).collect(Collectors.toSet());
    change(
        call,
        new GroupRequest.DeleteShareOffsets(request.groupId(), ids),
        deleted -> {
          DeleteShareGroupOffsetsResponseData response = new DeleteShareGroupOffsetsResponseData();
          topics.forEach(
              (name, id) -> {
                GroupError error =
                    id.isEmpty()
                        ? GroupError.of(access.whyMissing(READ, name))
                        : deleted.stream()
                                .anyMatch(each -> each.partition().topicId().equals(id.get()))
                            ? GroupError.NONE
                            : new GroupError(
                                ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                                "the group has no offsets in this topic");
                response
                    .responses()
                    .add(
                        new DeleteShareGroupOffsetsResponseTopic()
                            .setTopicName(name)
                            .setTopicId(id.map(TopicIds::uuid).orElse(Uuid.ZERO_UUID))
                            .setErrorCode(CoordinatorCalls.code(error))
                            .setErrorMessage(CoordinatorCalls.message(error)));
              });
          return response;
        });
  }
}
