package io.millrace.endpoint.kafka.admin;

import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.bus.request.LogsReply;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaErrors;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.image.TopicImage;
import io.millrace.model.status.LogDescription.ActiveProducer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;

/** Returns the producers of partitions, with their open transactions (KIP-664). */
final class DescribeProducersHandler extends ApiHandler<DescribeProducersRequestData> {
  DescribeProducersHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.DESCRIBE_PRODUCERS,
        DescribeProducersRequestData::new,
        0,
        0,
        Needs.to(READ, TOPIC));
  }

  @Override
  protected void handle(DescribeProducersRequestData request, KafkaCall call) {
    List<TopicResponse> topics = new ArrayList<>();
    List<PartitionId> known = new ArrayList<>();
    List<PartitionResponse> answers = new ArrayList<>();
    for (TopicRequest topic : request.topics()) {
      TopicImage image = call.access().topic(READ, topic.name());
      TopicResponse response = new TopicResponse().setName(topic.name());
      for (int number : topic.partitionIndexes()) {
        PartitionResponse partition = new PartitionResponse().setPartitionIndex(number);
        response.partitions().add(partition);
        if (image != null && image.hasPartition(number)) {
          known.add(image.partitionId(number));
          answers.add(partition);
        } else {
          partition.setErrorCode(
              KafkaErrors.of(call.access().whyMissing(READ, topic.name())).code());
        }
      }
      topics.add(response);
    }
    call.answerWith(
        loop.partitions().describeLogs(known, loop.deadlineNanos()),
        reply -> {
          for (int i = 0; i < answers.size(); i++) {
            fill(answers.get(i), reply.results().get(i));
          }
          return new DescribeProducersResponseData().setTopics(topics);
        });
  }

  private static void fill(PartitionResponse partition, LogsReply.Result result) {
    if (result.error() != ErrorCode.NONE) {
      partition
          .setErrorCode(KafkaErrors.of(result.error()).code())
          .setErrorMessage(result.reason());
      return;
    }
    List<ProducerState> producers = new ArrayList<>();
    for (ActiveProducer producer : result.log().producers()) {
      producers.add(
          new ProducerState()
              .setProducerId(producer.producerId())
              .setProducerEpoch(producer.producerEpoch())
              .setLastSequence(producer.lastSequence())
              .setLastTimestamp(producer.lastTimestampMs())
              .setCoordinatorEpoch(producer.coordinatorEpoch())
              .setCurrentTxnStartOffset(producer.transactionStart()));
    }
    partition.setActiveProducers(producers);
  }
}
