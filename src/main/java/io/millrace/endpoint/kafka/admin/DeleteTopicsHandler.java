package io.millrace.endpoint.kafka.admin;

import static io.millrace.model.access.Operation.DELETE;
import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.endpoint.BoundedCalls;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaErrors;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.endpoint.kafka.TopicIds;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResultCollection;
import org.jspecify.annotations.Nullable;

/** Deletes topics, by name or by id (KIP-516). */
final class DeleteTopicsHandler extends ApiHandler<DeleteTopicsRequestData> {
  private static final int BY_ID_VERSION = 6;

  DeleteTopicsHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.DELETE_TOPICS,
        DeleteTopicsRequestData::new,
        1,
        6,
        Needs.to(DELETE, TOPIC));
  }

  @Override
  protected void handle(DeleteTopicsRequestData request, KafkaCall call) {
    List<DeleteTopicState> topics =
        call.version() < BY_ID_VERSION
            ? request.topicNames().stream()
                .map(name -> new DeleteTopicState().setName(name))
                .toList()
            : request.topics();
    call.answerWith(
        BoundedCalls.forEach(
            topics,
            BoundedCalls.TOPIC_CHANGES,
            topic -> delete(call.access(), topic.name(), topic.topicId())),
        results -> {
          DeletableTopicResultCollection answers = new DeletableTopicResultCollection();
          answers.addAll(results);
          return new DeleteTopicsResponseData().setResponses(answers);
        });
  }

  private Future<DeletableTopicResult> delete(ClientAccess access, @Nullable String name, Uuid id) {
    DeletableTopicResult result = new DeletableTopicResult().setName(name).setTopicId(id);
    try {
      TopicName found = find(access, name, id, result);
      return access
          .controller()
          .deleteTopic(found)
          .map(result)
          .otherwise(failure -> failed(result, failure));
    } catch (StreamException e) {
      return Future.succeededFuture(failed(result, e));
    }
  }

  /** Finds the topic's name and fills in what is known of the topic in the result. */
  private static TopicName find(
      ClientAccess access, @Nullable String name, Uuid id, DeletableTopicResult result) {
    if (name != null && !id.equals(Uuid.ZERO_UUID)) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "a topic is given by name or by id, not by both");
    }
    if (name != null) {
      access.require(DELETE, TOPIC, name);
      TopicImage known = access.topic(DELETE, name);
      if (known != null) {
        result.setTopicId(TopicIds.uuid(known.id()));
      }
      return new TopicName(name);
    }
    TopicImage described = access.topic(DESCRIBE, TopicIds.of(id));
    if (described != null) {
      result.setName(described.name().value());
    }
    TopicImage topic = access.topic(DELETE, TopicIds.of(id));
    if (topic == null) {
      throw new StreamException(access.whyMissing(TopicIds.of(id)));
    }
    return topic.name();
  }

  private static DeletableTopicResult failed(DeletableTopicResult result, Throwable failure) {
    return result
        .setErrorCode(KafkaErrors.of(failure).code())
        .setErrorMessage(failure.getMessage());
  }
}
