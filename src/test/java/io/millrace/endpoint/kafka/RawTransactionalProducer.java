package io.millrace.endpoint.kafka;

import io.millrace.model.transaction.ProducerIdAndEpoch;
import io.millrace.model.transaction.TransactionVersion;
import io.millrace.testing.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * A transactional producer that sends just what a test says, in the versions of librdkafka or in
 * those in which each transaction has an epoch of its own.
 */
final class RawTransactionalProducer implements AutoCloseable {
  static final String TOPIC = "payments";

  static final String ID = "x";
  private static final byte GROUP = 0;
  private static final byte TRANSACTION = 1;
  private static final SimpleRecord RECORD =
      new SimpleRecord(1, "value".getBytes(StandardCharsets.UTF_8));

  private final RawKafkaClient client;
  private final boolean isOld;
  private int correlationId;
  private ProducerIdAndEpoch session = ProducerIdAndEpoch.NONE;

  /** Connects, and begins a session, which fences the one before. */
  RawTransactionalProducer(int port, TransactionVersion version) throws Exception {
    client = new RawKafkaClient("127.0.0.1", port);
    isOld = version == TransactionVersion.V1;
    for (byte type : new byte[] {GROUP, TRANSACTION}) {
      var find = new FindCoordinatorRequestData().setKey(ID).setKeyType(type);
      ask(ApiMessageType.FIND_COORDINATOR, 2, find);
    }
    KafkaCluster.until("the producer has its id", () -> init(60_000) == Errors.NONE);
  }

  @Override
  public void close() throws IOException {
    client.close();
  }

  /** Repeats a request while the last transaction's markers are being written, as clients do. */
  private ApiMessage ask(ApiMessageType api, int version, ApiMessage request) throws IOException {
    long deadlineNanos = System.nanoTime() + Await.LIMIT.toNanos();
    ApiMessage answer;
    do {
      client.send(api, version, ++correlationId, request);
      answer = client.receive(api, version, correlationId);
    } while (awaitsMarkers(answer) && System.nanoTime() - deadlineNanos < 0);
    return answer;
  }

  /** The coordinator answers so after a wait of its own. */
  private static boolean awaitsMarkers(ApiMessage answer) {
    short concurrent = Errors.CONCURRENT_TRANSACTIONS.code();
    return switch (answer) {
      case EndTxnResponseData end -> end.errorCode() == concurrent;
      case AddPartitionsToTxnResponseData added ->
          added.resultsByTopicV3AndBelow().find(TOPIC).resultsByPartition().stream()
              .anyMatch(one -> one.partitionErrorCode() == concurrent);
      case ProduceResponseData produced ->
          produced.responses().iterator().next().partitionResponses().stream()
              .anyMatch(one -> String.valueOf(one.errorMessage()).contains("still being written"));
      default -> false;
    };
  }

  private short epoch() {
    return (short) session.epoch();
  }

  Errors init(int timeoutMs) throws IOException {
    var request = new InitProducerIdRequestData().setTransactionalId(ID);
    var answer =
        (InitProducerIdResponseData)
            ask(
                ApiMessageType.INIT_PRODUCER_ID,
                isOld ? 1 : 5,
                request.setTransactionTimeoutMs(timeoutMs));
    if (answer.errorCode() == 0) {
      session = new ProducerIdAndEpoch(answer.producerId(), answer.producerEpoch());
    }
    return Errors.forCode(answer.errorCode());
  }

  /** Adds partitions to the transaction, as only old clients do. */
  List<Errors> add(Integer... partitions) throws IOException {
    var request = new AddPartitionsToTxnRequestData().setV3AndBelowTransactionalId(ID);
    request.setV3AndBelowProducerId(session.id()).setV3AndBelowProducerEpoch(epoch());
    request
        .v3AndBelowTopics()
        .add(new AddPartitionsToTxnTopic().setName(TOPIC).setPartitions(List.of(partitions)));
    var answer =
        (AddPartitionsToTxnResponseData) ask(ApiMessageType.ADD_PARTITIONS_TO_TXN, 0, request);
    return answer.resultsByTopicV3AndBelow().find(TOPIC).resultsByPartition().stream()
        .map(one -> Errors.forCode(one.partitionErrorCode()))
        .toList();
  }

  /** Adds a group's offsets to the transaction, as only old clients do. */
  Errors addGroup(String group) throws IOException {
    var request = new AddOffsetsToTxnRequestData().setTransactionalId(ID).setGroupId(group);
    request.setProducerId(session.id()).setProducerEpoch(epoch());
    return Errors.forCode(
        ((AddOffsetsToTxnResponseData) ask(ApiMessageType.ADD_OFFSETS_TO_TXN, 0, request))
            .errorCode());
  }

  PartitionProduceResponse produce(int partition, int sequence, int acks) throws IOException {
    return produce(
        ID,
        partition,
        acks,
        MemoryRecords.withTransactionalRecords(
            Compression.NONE, session.id(), epoch(), sequence, RECORD));
  }

  Errors produce(int sequence) throws IOException {
    return Errors.forCode(produce(0, sequence, -1).errorCode());
  }

  /** Sends a batch that belongs to no transaction. */
  Errors producePlain(int sequence) throws IOException {
    MemoryRecords batch =
        MemoryRecords.withIdempotentRecords(
            Compression.NONE, session.id(), epoch(), sequence, RECORD);
    return Errors.forCode(produce(null, 0, -1, batch).errorCode());
  }

  private PartitionProduceResponse produce(
      String transactionalId, int partition, int acks, MemoryRecords batch) throws IOException {
    var request = new ProduceRequestData().setTransactionalId(transactionalId);
    request.setAcks((short) acks).setTimeoutMs(10_000);
    var data = new PartitionProduceData().setIndex(partition).setRecords(batch);
    request.topicData().add(new TopicProduceData().setName(TOPIC).setPartitionData(List.of(data)));
    var answer = (ProduceResponseData) ask(ApiMessageType.PRODUCE, isOld ? 7 : 12, request);
    return answer.responses().iterator().next().partitionResponses().get(0);
  }

  /** Commits an offset, as soon as the coordinators are loaded. */
  Errors commitOffset(String group, String member, int generation) throws Exception {
    Errors[] answer = new Errors[1];
    KafkaCluster.until(
        "the group's coordinator has decided",
        () -> {
          answer[0] = tryToCommit(group, member, generation);
          return !(answer[0].exception() instanceof RetriableException);
        });
    return answer[0];
  }

  private Errors tryToCommit(String group, String member, int generation) throws IOException {
    var request = new TxnOffsetCommitRequestData().setTransactionalId(ID).setGroupId(group);
    request.setProducerId(session.id()).setProducerEpoch(epoch());
    request.setMemberId(member).setGenerationIdOrMemberEpoch(generation);
    var offset = new TxnOffsetCommitRequestPartition().setCommittedOffset(9);
    request
        .topics()
        .add(new TxnOffsetCommitRequestTopic().setName(TOPIC).setPartitions(List.of(offset)));
    var answer =
        (TxnOffsetCommitResponseData) ask(ApiMessageType.TXN_OFFSET_COMMIT, isOld ? 3 : 5, request);
    return Errors.forCode(answer.topics().get(0).partitions().get(0).errorCode());
  }

  Errors end(boolean isCommit) throws IOException {
    var request = new EndTxnRequestData().setTransactionalId(ID).setCommitted(isCommit);
    request.setProducerId(session.id()).setProducerEpoch(epoch());
    var answer = (EndTxnResponseData) ask(ApiMessageType.END_TXN, isOld ? 1 : 5, request);
    if (answer.errorCode() == 0 && !isOld) {
      session = new ProducerIdAndEpoch(answer.producerId(), answer.producerEpoch());
    }
    return Errors.forCode(answer.errorCode());
  }
}
