package io.millrace.endpoint.kafka.transaction;

import static io.millrace.model.access.Operation.ALTER;
import static io.millrace.model.access.ResourceType.CLUSTER;

import io.millrace.bus.request.OwnedBuffer;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.CoordinatorCalls;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaErrors;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.Acks;
import io.millrace.model.AppendOrigin;
import io.millrace.model.InternalTopics;
import io.millrace.model.PartitionId;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.image.TopicImage;
import io.millrace.model.transaction.ProducerIdAndEpoch;
import io.millrace.model.transaction.TransactionVersion;
import io.millrace.record.TransactionMarker;
import io.netty.buffer.Unpooled;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Ends transactions in partitions that this node leads. Only administrators send this, to abort a
 * transaction that its coordinator has forgotten (KIP-664); brokers send markers to each other in
 * another way.
 */
final class WriteTxnMarkersHandler extends TransactionHandler<WriteTxnMarkersRequestData> {
  /** The first protocol in which each transaction has an epoch of its own. */
  private static final int RAISED_EPOCH = 2;

  WriteTxnMarkersHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.WRITE_TXN_MARKERS,
        WriteTxnMarkersRequestData::new,
        1,
        2,
        Needs.to(ALTER, CLUSTER));
  }

  @Override
  protected void handle(WriteTxnMarkersRequestData request, KafkaCall call) {
    call.access().require(ALTER);
    for (WritableTxnMarker marker : request.markers()) {
      if (marker.producerId() < 0 || marker.producerEpoch() < 0 || marker.coordinatorEpoch() < 0) {
        throw new InvalidRequestException(
            "a marker has a producer id, its epoch and that of the coordinator, all 0 or more");
      }
    }
    call.answerAll(
        request.markers().stream().map(marker -> write(marker, call)).toList(),
        results -> new WriteTxnMarkersResponseData().setMarkers(results));
  }

  private Future<WritableTxnMarkerResult> write(WritableTxnMarker marker, KafkaCall call) {
    WritableTxnMarkerResult result =
        new WritableTxnMarkerResult().setProducerId(marker.producerId());
    List<Future<?>> written = new ArrayList<>();
    for (WritableTxnMarkerTopic asked : marker.topics()) {
      TopicImage topic = call.access().topic(ALTER, asked.name());
      WritableTxnMarkerTopicResult answered =
          new WritableTxnMarkerTopicResult().setName(asked.name());
      result.topics().add(answered);
      for (int number : asked.partitionIndexes()) {
        WritableTxnMarkerPartitionResult slot =
            new WritableTxnMarkerPartitionResult().setPartitionIndex(number);
        answered.partitions().add(slot);
        written.add(
            write(marker, topic, number, call).onSuccess(error -> slot.setErrorCode(error.code())));
      }
    }
    return Future.all(written).map(result);
  }

  private Future<Errors> write(
      WritableTxnMarker marker, @Nullable TopicImage topic, int number, KafkaCall call) {
    if (topic == null || !topic.hasPartition(number)) {
      return Future.succeededFuture(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    } else if (topic.readOnlyMirror().isPresent()) {
      return Future.succeededFuture(Errors.POLICY_VIOLATION);
    }
    return topic.name().equals(InternalTopics.OFFSETS)
        ? writeToGroups(marker, number, call)
        : append(marker, topic.partitionId(number));
  }

  private Future<Errors> writeToGroups(WritableTxnMarker marker, int partition, KafkaCall call) {
    GroupRequest.WriteMarker request =
        new GroupRequest.WriteMarker(
            new ProducerIdAndEpoch(marker.producerId(), marker.producerEpoch()),
            marker.transactionResult(),
            marker.coordinatorEpoch(),
            raisesEpoch(marker) ? TransactionVersion.V2 : TransactionVersion.V1);
    return call.groups()
        .writeMarker(partition, request, loop.deadlineNanos())
        .map(reply -> KafkaErrors.of(reply.error().code()))
        .otherwise(failure -> KafkaErrors.of(CoordinatorCalls.undecided(failure)));
  }

  private Future<Errors> append(WritableTxnMarker marker, PartitionId partition) {
    TransactionMarker content =
        new TransactionMarker(
            marker.producerId(),
            marker.producerEpoch(),
            marker.transactionResult(),
            marker.coordinatorEpoch());
    ProduceRequest.Entry entry =
        new ProduceRequest.Entry(
            partition,
            new OwnedBuffer(Unpooled.wrappedBuffer(content.toBatch(loop.wallClockMs()))),
            Optional.empty(),
            raisesEpoch(marker) ? AppendOrigin.MARKER : AppendOrigin.OLD_MARKER);
    Promise<Errors> written = Promise.promise();
    loop.partitions()
        .produce(
            new ProduceRequest(
                List.of(entry), Acks.ALL, loop.image().version(), loop.deadlineNanos()),
            reply -> written.complete(KafkaErrors.of(reply.results().get(0).error())));
    return written.future();
  }

  private static boolean raisesEpoch(WritableTxnMarker marker) {
    return marker.transactionVersion() >= RAISED_EPOCH;
  }
}
