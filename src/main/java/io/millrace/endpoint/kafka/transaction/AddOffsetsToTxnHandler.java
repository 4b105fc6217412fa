package io.millrace.endpoint.kafka.transaction;

import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.Operation.WRITE;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TRANSACTIONAL_ID;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.ErrorCode;
import io.millrace.model.InternalTopics;
import io.millrace.model.StreamException;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.transaction.TransactionPartition;
import io.millrace.model.transaction.TransactionRequest;
import java.util.List;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.ApiMessageType;
import org.jspecify.annotations.Nullable;

/** Adds the committed offsets of a group to a transaction, before the client sends them. */
final class AddOffsetsToTxnHandler extends TransactionHandler<AddOffsetsToTxnRequestData> {
  private static final int FENCED_VERSION = 2;
  private static final int ABORTABLE_VERSION = 4;

  AddOffsetsToTxnHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.ADD_OFFSETS_TO_TXN,
        AddOffsetsToTxnRequestData::new,
        0,
        4,
        Needs.to(WRITE, TRANSACTIONAL_ID).and(READ, GROUP));
  }

  @Override
  protected void handle(AddOffsetsToTxnRequestData request, KafkaCall call) {
    call.access().require(WRITE, TRANSACTIONAL_ID, request.transactionalId());
    call.access().require(READ, GROUP, request.groupId());
    if (offsetsTopic() != null) {
      add(request, call);
    } else {
      // The client looks for the group's coordinator, which creates the topic, only after this.
      call.groups()
          .findCoordinator(READ, request.groupId())
          .onComplete(found -> call.guarded(() -> add(request, call)));
    }
  }

  private @Nullable TopicImage offsetsTopic() {
    return loop.image().topic(InternalTopics.OFFSETS).orElse(null);
  }

  private void add(AddOffsetsToTxnRequestData request, KafkaCall call) {
    ClusterImage image = loop.image();
    TopicImage topic = offsetsTopic();
    if (topic == null) {
      throw new StreamException(
          ErrorCode.COORDINATOR_NOT_AVAILABLE,
          InternalTopics.OFFSETS + " is being created; retry shortly");
    }
    int partition = InternalTopics.partitionOf(request.groupId(), topic.partitions().size());
    TransactionRequest.AddPartitions add =
        new TransactionRequest.AddPartitions(
            request.transactionalId(),
            producer(request.producerId(), request.producerEpoch()),
            List.of(new TransactionPartition(topic.partitionId(partition), image.version())));
    ask(
        call,
        add,
        reply ->
            new AddOffsetsToTxnResponseData()
                .setErrorCode(
                    error(reply.error(), call.version(), FENCED_VERSION, ABORTABLE_VERSION)
                        .code()));
  }
}
