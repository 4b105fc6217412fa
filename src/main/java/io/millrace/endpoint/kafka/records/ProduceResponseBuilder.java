package io.millrace.endpoint.kafka.records;

import io.millrace.bus.request.OwnedBuffer;
import io.millrace.bus.request.ProduceReply;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.endpoint.kafka.Brokers;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaErrors;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.AppendOrigin;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.PublicReason;
import io.millrace.model.RecordError;
import io.millrace.model.access.Operation;
import io.millrace.model.config.RequestSizes;
import io.millrace.model.image.TopicImage;
import io.millrace.model.quota.QuotaKey;
import io.millrace.model.transaction.ProducerTransaction;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.BatchIndexAndErrorMessage;
import org.apache.kafka.common.message.ProduceResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The response to one produce request while it is being built.
 *
 * <p>Threading: its connection's event loop.
 */
final class ProduceResponseBuilder {
  private static final int PAUSING_VERSION = 6;
  private static final int CURRENT_LEADER_VERSION = 10;
  private static final int ABORTABLE_VERSION = 11;
  private static final long NO_OFFSET = -1;
  private static final long NO_TIMESTAMP = -1;

  /** The highest Produce version of KafkaJS. */
  private static final int KAFKAJS_VERSION = 7;

  /**
   * The errors that a client without acks finds in new metadata. Only they close its connection,
   * since that discards its later batches too.
   */
  private static final Set<Errors> CLOSING =
      Set.of(
          Errors.NOT_LEADER_OR_FOLLOWER,
          Errors.UNKNOWN_TOPIC_OR_PARTITION,
          Errors.UNKNOWN_TOPIC_ID,
          Errors.TOPIC_AUTHORIZATION_FAILED);

  private final KafkaCall call;
  private final boolean silent;
  private final ProduceResponseData response = new ProduceResponseData();
  private final List<ProduceRequest.Entry> entries = new ArrayList<>(1);
  private final List<Expected> expected = new ArrayList<>(1);
  private final UnacknowledgedBatches unacknowledged;
  private @Nullable Set<PartitionId> partitions;
  private String failure = "";
  private Errors firstError = Errors.NONE;

  private record Expected(
      PartitionProduceResponse slot,
      UnacknowledgedBatches.@Nullable Batch sequenced,
      Runnable whenStored) {}

  /**
   * @param silent whether the client wants no response
   */
  ProduceResponseBuilder(KafkaCall call, boolean silent, UnacknowledgedBatches unacknowledged) {
    this.unacknowledged = unacknowledged;
    this.call = call;
    this.silent = silent;
  }

  TopicProduceResponse topic(TopicProduceResponse topic) {
    response.responses().mustAdd(topic.setPartitionResponses(new ArrayList<>(1)));
    return topic;
  }

  /** The batches to append, by partition. */
  List<ProduceRequest.Entry> entries() {
    return entries;
  }

  /** Adds a batch to append; a request may have one for each partition. */
  void expect(
      PartitionProduceResponse slot,
      PartitionId partition,
      OwnedBuffer batch,
      Optional<ProducerTransaction> transaction,
      UnacknowledgedBatches.@Nullable Batch sequenced,
      Runnable whenStored) {
    KafkaLoop loop = call.connection().loop();
    if (batch.sizeBytes() > loop.maxBatchBytes()) {
      String reason = RequestSizes.batchTooLarge(batch.sizeBytes(), loop.maxBatchBytes());
      batch.cancel();
      refuse(slot, Errors.MESSAGE_TOO_LARGE, reason);
      report(partition, ErrorCode.MESSAGE_TOO_LARGE, new PublicReason(reason));
      return;
    }
    if (isRepeated(partition)) {
      batch.cancel();
      String reason = "the request has the partition twice";
      refuse(slot, Errors.INVALID_REQUEST, reason);
      report(partition, ErrorCode.INVALID_REQUEST, new PublicReason(reason));
      return;
    }
    entries.add(
        new ProduceRequest.Entry(
            partition,
            batch,
            Optional.empty(),
            sequenced == null ? AppendOrigin.CLIENT : origin(sequenced),
            transaction));
    expected.add(new Expected(slot, sequenced, whenStored));
  }

  /** Notes a partition. A request with only one needs no set. */
  private boolean isRepeated(PartitionId partition) {
    if (entries.isEmpty()) {
      return false;
    }
    if (partitions == null) {
      partitions = new HashSet<>(List.of(entries.get(0).partition()));
    }
    return !partitions.add(partition);
  }

  /**
   * The origin of a batch. A new leader demands no resend of a client that may be KafkaJS. After an
   * error for one partition, it gives the sequences of all partitions in the request to other
   * records, which then pass for duplicates.
   */
  private AppendOrigin origin(UnacknowledgedBatches.Batch batch) {
    return batch.origin() == AppendOrigin.RESUMING_CLIENT && call.version() <= KAFKAJS_VERSION
        ? AppendOrigin.RESENDING_CLIENT
        : batch.origin();
  }

  void refuse(PartitionProduceResponse slot, Errors error, String reason) {
    if (CLOSING.contains(error)) {
      failure = error + ": " + reason;
    }
    firstError = firstError == Errors.NONE ? error : firstError;
    slot.setErrorCode(error.code())
        .setErrorMessage(reason)
        .setBaseOffset(NO_OFFSET)
        .setLogAppendTimeMs(NO_TIMESTAMP)
        .setLogStartOffset(NO_OFFSET);
  }

  private void report(PartitionId partition, ErrorCode error, PublicReason reason) {
    if (silent) {
      TopicImage topic = call.access().topic(Operation.WRITE, partition.topicId());
      onDropped(topic == null ? "" : topic.name().value(), reason);
    } else {
      call.connection().loop().onRefusedRecords(call, partition, error, reason);
    }
  }

  /** Tells the operator of a refused batch, if the client gets no response. */
  void onDropped(String topic, PublicReason reason) {
    if (silent) {
      call.connection().onDropped(topic, reason);
    }
  }

  /** Lists the invalid records, so that the client does not blame the others (KIP-467). */
  private void refuse(PartitionProduceResponse slot, Errors error, BatchResult result) {
    refuse(slot, error, result.reason());
    slot.setLogStartOffset(result.logStartOffset());
    for (RecordError wrong : result.recordErrors()) {
      slot.recordErrors()
          .add(
              new BatchIndexAndErrorMessage()
                  .setBatchIndex(wrong.index())
                  .setBatchIndexErrorMessage(wrong.reason()));
    }
  }

  /**
   * Fills in the partitions' results, in the order of the entries.
   *
   * @param isLate whether the client's timeout has passed
   */
  void fill(ProduceReply reply, boolean isLate) {
    for (int i = 0; i < expected.size(); i++) {
      BatchResult result = settle(reply.results().get(i), expected.get(i).sequenced());
      PartitionProduceResponse slot = expected.get(i).slot();
      long expansionBytes = entries.get(i).batch().expansionBytes();
      if (expansionBytes > 0) {
        call.access().quotas().use(QuotaKey.PRODUCER_BYTE_RATE, (double) expansionBytes);
      }
      if (result.error() == ErrorCode.NONE) {
        expected.get(i).whenStored().run();
        slot.setBaseOffset(result.baseOffset())
            .setLogAppendTimeMs(result.logAppendTimeMs())
            .setLogStartOffset(result.logStartOffset());
      } else {
        Errors error = error(result.error(), isLate);
        refuse(slot, error, result);
        report(
            entries.get(i).partition(),
            result.error(),
            PublicReason.ofBatch(result.error(), result.reason()));
        if (error == Errors.NOT_LEADER_OR_FOLLOWER && call.version() >= CURRENT_LEADER_VERSION) {
          addCurrentLeader(slot, entries.get(i).partition());
        }
      }
    }
    send();
  }

  /** Notes an acknowledgement, and replaces the sequence errors that would harm Kafka's clients. */
  private BatchResult settle(BatchResult result, UnacknowledgedBatches.@Nullable Batch sequenced) {
    boolean isOldDuplicate =
        sequenced != null && result.error() == ErrorCode.NONE && result.baseOffset() == NO_OFFSET;
    if (result.error() == ErrorCode.DUPLICATE_SEQUENCE_NUMBER
        || (isOldDuplicate && call.version() <= KAFKAJS_VERSION)) {
      // Clients take that for success, but the producer's first batch here may have been a later
      // one, and KafkaJS gives used sequences to other records.
      return BatchResult.failed(
              ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
              "the batch's sequence is below those of the producer's last batches")
          .withLogStartOffset(result.logStartOffset());
    } else if (sequenced != null && result.error() == ErrorCode.UNKNOWN_PRODUCER_ID) {
      // All clients retry after this error, and know that nothing was written.
      return BatchResult.failed(
              ErrorCode.NOT_ENOUGH_REPLICAS,
              "an earlier batch of this producer may be missing; retry in order")
          .withLogStartOffset(result.logStartOffset());
    } else if (sequenced != null && result.error() == ErrorCode.NONE) {
      unacknowledged.onAcknowledged(sequenced);
    }
    return result;
  }

  /** Older clients know no error after which they must abort (KIP-890). */
  private Errors error(ErrorCode error, boolean isLate) {
    return error == ErrorCode.TRANSACTION_ABORTABLE && call.version() < ABORTABLE_VERSION
        ? Errors.INVALID_TXN_STATE
        : KafkaErrors.ofProduce(error, isLate);
  }

  /** Adds the new leader, which saves the client a metadata request (KIP-951). */
  private void addCurrentLeader(PartitionProduceResponse slot, PartitionId partition) {
    Brokers.of(call).ledElsewhere(partition).ifPresent(leader -> addCurrentLeader(slot, leader));
  }

  private void addCurrentLeader(PartitionProduceResponse slot, Brokers.Leader leader) {
    slot.currentLeader().setLeaderId(leader.id()).setLeaderEpoch(leader.epoch());
    Brokers.Broker broker = leader.broker().orElse(null);
    if (broker != null && response.nodeEndpoints().find(leader.id()) == null) {
      NodeEndpoint endpoint = new NodeEndpoint().setNodeId(leader.id()).setRack(broker.rack());
      response
          .nodeEndpoints()
          .add(endpoint.setHost(broker.address().host()).setPort(broker.address().port()));
    }
  }

  /** Sets the throttle time, if the client takes that for a pause to come (KIP-219); true if so. */
  boolean askForPause(int pauseMs) {
    boolean isAsked = pauseMs > 0 && !silent && call.version() >= PAUSING_VERSION;
    if (isAsked) {
      response.setThrottleTimeMs(pauseMs);
    }
    return isAsked;
  }

  void send() {
    if (!silent) {
      call.answer(response);
    } else if (failure.isEmpty()) {
      call.answerNothing(firstError);
    } else {
      call.close("a produce request without acks failed: " + failure);
    }
  }
}
