package io.millrace.endpoint.kafka.records;

import static io.millrace.model.access.Operation.WRITE;
import static io.millrace.model.access.ResourceType.TOPIC;
import static io.millrace.model.access.ResourceType.TRANSACTIONAL_ID;

import io.millrace.bus.client.OrderedProduce;
import io.millrace.bus.request.OwnedBuffer;
import io.millrace.bus.request.ProduceReply;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.Brokers;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.endpoint.kafka.ProducerBacklog;
import io.millrace.endpoint.kafka.TopicLookup;
import io.millrace.model.Acks;
import io.millrace.model.Metrics;
import io.millrace.model.PartitionId;
import io.millrace.model.PublicReason;
import io.millrace.model.TopicName;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.model.quota.QuotaKey;
import io.millrace.model.transaction.ProducerTransaction;
import io.millrace.model.transaction.TransactionVersion;
import io.millrace.protocol.kafka.RecordRange;
import io.millrace.quota.ClientQuotas;
import io.millrace.record.BatchHeader;
import io.millrace.record.CompressionType;
import io.netty.buffer.ByteBuf;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Appends record batches without copying them: the shard gets views of the frame, checks them and
 * writes them. With acks=0 there is no response; an error such as another leader then closes the
 * connection, so that the client refreshes its metadata.
 */
final class ProduceHandler extends ApiHandler<ProduceRequestData> {
  /** With a higher version librdkafka assumes a broker without record batches (KAFKA-18659). */
  private static final short ADVERTISED_MIN_VERSION = 0;

  private static final int TOPIC_ID_VERSION = 13;
  private static final int ADDING_VERSION = 12;
  private static final int ZSTD_VERSION = 7;
  private static final short ALL = -1;

  /** With a shorter timeout, batches would be refused whenever the node is busy. */
  private static final int MIN_TIMEOUT_MS = 1_000;

  /** Nobody resends a batch without acks, so it outwaits a stalled disk. */
  private static final int SILENT_TIMEOUT_MS = 86_400_000;

  /** The protocol has no error for a write beyond a quota. All clients retry after this one. */
  private static final Errors OVERDRAWN = Errors.NOT_ENOUGH_REPLICAS;

  private final UnacknowledgedBatches unacknowledged = new UnacknowledgedBatches();
  private final Metrics.Counter pauses;

  ProduceHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.PRODUCE,
        ProduceRequestData::new,
        3,
        13,
        Needs.to(WRITE, TOPIC).and(WRITE, TRANSACTIONAL_ID));
    this.pauses =
        loop.metrics()
            .counter(
                "millrace.producer.pauses",
                "Responses that asked a Kafka producer to pause and fill its batches, without a quota.");
  }

  @Override
  protected short advertisedMinVersion() {
    return ADVERTISED_MIN_VERSION;
  }

  @Override
  protected boolean overlaps() {
    return true;
  }

  @Override
  protected void handle(ProduceRequestData request, KafkaCall call) {
    if (request.acks() != 0 && call.connection().isDisconnected()) {
      call.answerNothing(Errors.NONE); // The client sends it again, on another connection.
      return;
    }
    ProduceResponseBuilder answer =
        new ProduceResponseBuilder(call, request.acks() == 0, unacknowledged);
    Errors whole = refusal(request, call);
    ClientQuotas quotas = call.access().quotas();
    if (whole != OVERDRAWN) {
      quotas.use(QuotaKey.PRODUCER_BYTE_RATE, call.sizeBytes());
    }
    Optional<ProducerTransaction> transaction = transaction(request, call.version());
    Iterator<RecordRange> ranges = call.recordRanges().iterator();
    TopicLookup topics = new TopicLookup(call.access(), WRITE, call.version() >= TOPIC_ID_VERSION);
    boolean isResentHere = false;
    long records = 0;
    for (TopicProduceData asked : request.topicData()) {
      TopicImage topic = topics.find(asked.name(), asked.topicId());
      Errors missing = topic == null ? topics.error(asked.name(), asked.topicId()) : Errors.NONE;
      TopicProduceResponse answered =
          answer.topic(
              new TopicProduceResponse().setName(asked.name()).setTopicId(asked.topicId()));
      for (PartitionProduceData data : asked.partitionData()) {
        RecordRange range = data.records() == null ? null : ranges.next();
        PartitionProduceResponse slot = new PartitionProduceResponse().setIndex(data.index());
        answered.partitionResponses().add(slot);
        UnacknowledgedBatches.Batch sequenced =
            range == null || transaction.isPresent()
                ? null
                : note(call, asked, data.index(), range);
        Errors error = whole == Errors.NONE ? refusal(topic, missing, data, range, call) : whole;
        if (error == Errors.NONE && topic != null && request.acks() == 0) {
          error = unlessLed(topic.partitionId(data.index()), call);
        }
        if (error == Errors.NONE && topic != null && range != null) {
          isResentHere |= couldBeOvertaken(call, topic, data.index(), range);
          records += BatchHeader.recordCount(KafkaCall.bytes(call.frame()), range.offset());
          call.connection().loop().onWrite(call, topic);
          long newestMs =
              BatchHeader.claimedNewestMs(KafkaCall.bytes(call.frame()), range.offset());
          answer.expect(
              slot,
              topic.partitionId(data.index()),
              batch(call.frame(), range),
              transaction,
              sequenced,
              () -> call.connection().loop().onStored(call, topic, newestMs));
        } else {
          answer.refuse(slot, error, reason(error));
          answer.onDropped(
              topic == null ? asked.name() : topic.name().value(), new PublicReason(reason(error)));
        }
      }
    }
    send(request, answer, call.connection().backlog(), records, isResentHere);
    for (ProduceRequest.Entry entry : answer.entries()) {
      if (isResentHere
          || loop.partitions().isCrowded(entry.partition())
          || quotas.hasLowWriteRate()) {
        call.connection().pauseUntilAnswered(call);
        break;
      }
    }
  }

  private UnacknowledgedBatches.@Nullable Batch note(
      KafkaCall call, TopicProduceData topic, int partition, RecordRange range) {
    if (range.sizeBytes() < BatchHeader.SIZE_BYTES
        || topic.name().length() > TopicName.MAX_LENGTH) {
      return null;
    }
    return unacknowledged.onArrived(
        System.identityHashCode(call.connection()),
        call.version() >= TOPIC_ID_VERSION ? topic.topicId() : topic.name(),
        partition,
        call.frame()
            .nioBuffer(call.frame().readerIndex() + range.offset(), BatchHeader.SIZE_BYTES)
            .slice(),
        loop.nowNanos());
  }

  private boolean couldBeOvertaken(
      KafkaCall call, TopicImage topic, int partition, RecordRange range) {
    return BatchHeader.producerId(KafkaCall.bytes(call.frame()), range.offset()) < 0
        && loop.partitions().isCrowded(topic.partitionId(partition));
  }

  private void send(
      ProduceRequestData request,
      ProduceResponseBuilder answer,
      ProducerBacklog backlog,
      long records,
      boolean isResentHere) {
    if (answer.entries().isEmpty()) {
      answer.send();
      return;
    }
    Acks acks = Acks.ofWire(request.acks());
    int timeoutMs =
        switch (acks) {
          case ALL -> Math.max(request.timeoutMs(), MIN_TIMEOUT_MS);
          case LEADER -> loop.settings().get(ServerSettings.REQUEST_TIMEOUT_MS);
          case NONE -> SILENT_TIMEOUT_MS;
        };
    long deadlineNanos = loop.inMs(timeoutMs);
    ProduceRequest produce =
        new ProduceRequest(answer.entries(), acks, loop.image().version(), deadlineNanos);
    int batches = answer.entries().size();
    if (answer.askForPause(backlog.onReceived(batches, records, loop.nowNanos()))) {
      pauses.add(1);
    }
    Consumer<ProduceReply> whenDone =
        reply -> {
          backlog.onAnswered(batches);
          answer.fill(reply, loop.nowNanos() - deadlineNanos >= 0);
        };
    if (isResentHere) {
      new OrderedProduce(loop.partitions(), produce).send(loop::nowNanos, loop::later, whenDone);
    } else {
      loop.partitions().produce(produce, whenDone);
    }
  }

  private static OwnedBuffer batch(ByteBuf frame, RecordRange range) {
    return new OwnedBuffer(
        frame.retainedSlice(frame.readerIndex() + range.offset(), range.sizeBytes()));
  }

  /** The error if the whole request is refused, otherwise NONE. */
  private Errors refusal(ProduceRequestData request, KafkaCall call) {
    if (request.acks() < -1 || request.acks() > 1) {
      return Errors.INVALID_REQUIRED_ACKS;
    } else if (call.connection().refusesWrite(request.acks() == 0)) {
      return OVERDRAWN;
    } else if (request.transactionalId() == null) {
      return Errors.NONE;
    } else if (!call.access().allows(WRITE, TRANSACTIONAL_ID, request.transactionalId())) {
      return Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
    }
    // A batch that is lost after the commit would tear the transaction.
    return request.acks() == ALL ? Errors.NONE : Errors.INVALID_REQUIRED_ACKS;
  }

  /** From version 12 on, the client leaves it to the server to add partitions (KIP-890). */
  private static Optional<ProducerTransaction> transaction(
      ProduceRequestData request, short version) {
    return Optional.ofNullable(request.transactionalId())
        .map(
            id ->
                new ProducerTransaction(
                    id, version >= ADDING_VERSION ? TransactionVersion.V2 : TransactionVersion.V1));
  }

  private static Errors refusal(
      @Nullable TopicImage topic,
      Errors missing,
      PartitionProduceData data,
      @Nullable RecordRange range,
      KafkaCall call) {
    if (topic == null) {
      return missing;
    }
    if (!topic.hasPartition(data.index())) {
      return Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }
    if (range == null || range.sizeBytes() < BatchHeader.SIZE_BYTES) {
      return Errors.INVALID_RECORD;
    }
    if (topic.settings().get(TopicSettings.PRESENCE_ENABLE)) {
      return Errors.TOPIC_AUTHORIZATION_FAILED;
    }
    if (topic.settings().get(TopicSettings.OUTPUT_ENABLE)) {
      return Errors.INVALID_RECORD;
    }
    if (call.access().identity().scope() != null
        && !call.access()
            .maySendBatch(
                topic, BatchHeader.producerId(KafkaCall.bytes(call.frame()), range.offset()))) {
      return Errors.TOPIC_AUTHORIZATION_FAILED;
    }
    return call.version() < ZSTD_VERSION && isZstd(call.frame(), range)
        ? Errors.UNSUPPORTED_COMPRESSION_TYPE
        : Errors.NONE;
  }

  /**
   * A client without acks that is not told of a new leader would lose all its records until it next
   * refreshes its metadata.
   */
  private static Errors unlessLed(PartitionId partition, KafkaCall call) {
    return Brokers.of(call).ledElsewhere(partition).isPresent()
        ? Errors.NOT_LEADER_OR_FOLLOWER
        : Errors.NONE;
  }

  /** Clients with older versions could not read these records (KIP-110). */
  private static boolean isZstd(ByteBuf frame, RecordRange range) {
    return BatchHeader.compressionId(KafkaCall.bytes(frame), range.offset())
        == CompressionType.ZSTD.id();
  }

  private static String reason(Errors error) {
    return switch (error) {
      case INVALID_REQUEST -> "this broker does not support transactions";
      case INVALID_RECORD -> "expected exactly one record batch in format v2";
      default -> error == OVERDRAWN ? ClientQuotas.OVERDRAWN : error.message();
    };
  }
}
