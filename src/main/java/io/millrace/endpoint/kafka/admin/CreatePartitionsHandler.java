package io.millrace.endpoint.kafka.admin;

import static io.millrace.model.access.Operation.ALTER;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.endpoint.BoundedCalls;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaErrors;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsAssignment;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.protocol.Errors;

/** Adds partitions to topics. */
final class CreatePartitionsHandler extends ApiHandler<CreatePartitionsRequestData> {
  CreatePartitionsHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.CREATE_PARTITIONS,
        CreatePartitionsRequestData::new,
        0,
        3,
        Needs.to(ALTER, TOPIC));
  }

  @Override
  protected void handle(CreatePartitionsRequestData request, KafkaCall call) {
    call.answerWith(
        BoundedCalls.forEach(
            List.copyOf(request.topics()),
            BoundedCalls.TOPIC_CHANGES,
            topic ->
                add(call.access(), topic, request.validateOnly())
                    .map(done -> result(topic.name(), Errors.NONE, null))
                    .otherwise(
                        failure ->
                            result(topic.name(), KafkaErrors.of(failure), failure.getMessage()))),
        results -> new CreatePartitionsResponseData().setResults(results));
  }

  private Future<?> add(ClientAccess access, CreatePartitionsTopic topic, boolean validateOnly) {
    try {
      TopicImage image = access.requireTopic(ALTER, topic.name());
      Optional<ChosenReplicas> chosen = checked(topic, image);
      if (validateOnly) {
        return Future.succeededFuture();
      }
      Future<TopicImage> added = access.controller().createPartitions(image.name(), topic.count());
      return chosen
          .map(replicas -> added.compose(grown -> replicas.place(access.controller(), grown)))
          .orElse(added);
    } catch (StreamException | InvalidReplicaAssignmentException e) {
      return Future.failedFuture(e);
    }
  }

  private Optional<ChosenReplicas> checked(CreatePartitionsTopic topic, TopicImage image) {
    int now = image.partitions().size();
    if (topic.count() <= now) {
      throw new StreamException(
          ErrorCode.INVALID_PARTITIONS,
          "topic '"
              + topic.name()
              + "' has "
              + now
              + " partitions; the new number must be higher, not "
              + topic.count());
    }
    List<CreatePartitionsAssignment> assignments = topic.assignments();
    if (assignments == null) {
      return Optional.empty();
    }
    if (assignments.size() != topic.count() - now) {
      throw new InvalidReplicaAssignmentException(
          "replicas are given for "
              + assignments.size()
              + " new partitions, expected "
              + (topic.count() - now));
    }
    ChosenReplicas chosen =
        ChosenReplicas.of(
            assignments.stream().map(CreatePartitionsAssignment::brokerIds).toList(), loop.image());
    int replicas = image.partitions().get(0).targetReplicas().size();
    if (chosen.replicationFactor() != replicas) {
      throw new InvalidReplicaAssignmentException(
          chosen.replicationFactor()
              + " replicas of each partition, expected "
              + replicas
              + " as the topic has");
    }
    return Optional.of(chosen);
  }

  private static CreatePartitionsTopicResult result(
      String topic, Errors error, @org.jspecify.annotations.Nullable String reason) {
    return new CreatePartitionsTopicResult()
        .setName(topic)
        .setErrorCode(error.code())
        .setErrorMessage(reason);
  }
}
