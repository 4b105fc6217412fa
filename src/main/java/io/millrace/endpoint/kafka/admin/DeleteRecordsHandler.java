package io.millrace.endpoint.kafka.admin;

import static io.millrace.model.access.Operation.DELETE;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaErrors;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResultCollection;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResultCollection;

/** Raises the log start offset of partitions; -1 means the high watermark. */
final class DeleteRecordsHandler extends ApiHandler<DeleteRecordsRequestData> {
  private static final long UP_TO_HIGH_WATERMARK = -1;
  private static final long UNKNOWN = -1;

  DeleteRecordsHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.DELETE_RECORDS,
        DeleteRecordsRequestData::new,
        0,
        2,
        Needs.to(DELETE, TOPIC));
  }

  @Override
  protected void handle(DeleteRecordsRequestData request, KafkaCall call) {
    long deadlineNanos = loop.inMs(request.timeoutMs());
    List<Future<?>> all = new ArrayList<>();
    DeleteRecordsTopicResultCollection topics = new DeleteRecordsTopicResultCollection();
    for (DeleteRecordsTopic topic : request.topics()) {
      DeleteRecordsPartitionResultCollection partitions =
          new DeleteRecordsPartitionResultCollection();
      for (DeleteRecordsPartition partition : topic.partitions()) {
        DeleteRecordsPartitionResult result =
            new DeleteRecordsPartitionResult()
                .setPartitionIndex(partition.partitionIndex())
                .setLowWatermark(UNKNOWN);
        partitions.add(result);
        all.add(
            delete(call.access(), topic.name(), partition, deadlineNanos)
                .map(result::setLowWatermark)
                .otherwise(failure -> result.setErrorCode(KafkaErrors.of(failure).code())));
      }
      topics.add(new DeleteRecordsTopicResult().setName(topic.name()).setPartitions(partitions));
    }
    call.answerWith(Future.all(all), done -> new DeleteRecordsResponseData().setTopics(topics));
  }

  private Future<Long> delete(
      ClientAccess access, String topic, DeleteRecordsPartition partition, long deadlineNanos) {
    TopicImage image = access.topic(DELETE, topic);
    if (image == null) {
      return Future.failedFuture(new StreamException(access.whyMissing(DELETE, topic)));
    }
    if (!image.hasPartition(partition.partitionIndex())) {
      return Future.failedFuture(new StreamException(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
    }
    PartitionId id = image.partitionId(partition.partitionIndex());
    long before = partition.offset();
    return before < UP_TO_HIGH_WATERMARK
        ? Future.failedFuture(new StreamException(ErrorCode.OFFSET_OUT_OF_RANGE))
        : access
            .orders()
            .noteDeletion(
                image.name(),
                id.partition(),
                loop.partitions().deleteRecords(id, before, deadlineNanos));
  }
}
