package io.millrace.endpoint.kafka.transaction;

import static io.millrace.model.access.Operation.WRITE;
import static io.millrace.model.access.ResourceType.TOPIC;
import static io.millrace.model.access.ResourceType.TRANSACTIONAL_ID;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.CoordinatorCalls;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaErrors;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.PartitionId;
import io.millrace.model.image.TopicImage;
import io.millrace.model.transaction.ProducerIdAndEpoch;
import io.millrace.model.transaction.TransactionPartition;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.model.transaction.TransactionRequest;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.Errors;

/**
 * Adds partitions to a transaction before the client writes to them: all or, if one does not exist,
 * none. From version 4 on, a request has several transactions, and may only ask whether partitions
 * are in them; clients do not use these versions.
 */
final class AddPartitionsToTxnHandler extends TransactionHandler<AddPartitionsToTxnRequestData> {
  private static final int MANY_TRANSACTIONS_VERSION = 4;
  private static final int FENCED_VERSION = 2;

  /** Older clients abort the transaction after any error that they do not know. */
  private static final int ABORTABLE_VERSION = 0;

  AddPartitionsToTxnHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.ADD_PARTITIONS_TO_TXN,
        AddPartitionsToTxnRequestData::new,
        0,
        5,
        Needs.to(WRITE, TRANSACTIONAL_ID).and(WRITE, TOPIC));
  }

  @Override
  protected void handle(AddPartitionsToTxnRequestData request, KafkaCall call) {
    boolean many = call.version() >= MANY_TRANSACTIONS_VERSION;
    List<AddPartitionsToTxnTransaction> asked =
        many ? List.copyOf(request.transactions()) : List.of(only(request));
    call.answerAll(
        asked.stream().map(one -> add(one, call)).toList(),
        results -> {
          AddPartitionsToTxnResponseData response = new AddPartitionsToTxnResponseData();
          if (many) {
            results.forEach(response.resultsByTransaction()::mustAdd);
            return response;
          }
          return response.setResultsByTopicV3AndBelow(results.get(0).topicResults());
        });
  }

  private static AddPartitionsToTxnTransaction only(AddPartitionsToTxnRequestData request) {
    return new AddPartitionsToTxnTransaction()
        .setTransactionalId(request.v3AndBelowTransactionalId())
        .setProducerId(request.v3AndBelowProducerId())
        .setProducerEpoch(request.v3AndBelowProducerEpoch())
        .setTopics(request.v3AndBelowTopics());
  }

  private Future<AddPartitionsToTxnResult> add(
      AddPartitionsToTxnTransaction asked, KafkaCall call) {
    ClientAccess access = call.access();
    boolean isAllowed = access.allows(WRITE, TRANSACTIONAL_ID, asked.transactionalId());
    List<PartitionId> found = new ArrayList<>();
    List<Errors> errors = new ArrayList<>();
    for (AddPartitionsToTxnTopic topic : asked.topics()) {
      TopicImage known = access.topic(WRITE, topic.name());
      for (int number : topic.partitions()) {
        if (!isAllowed) {
          errors.add(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
        } else if (known == null) {
          errors.add(KafkaErrors.of(access.whyMissing(WRITE, topic.name())));
        } else if (!known.hasPartition(number)) {
          errors.add(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        } else {
          errors.add(Errors.OPERATION_NOT_ATTEMPTED);
          found.add(known.partitionId(number));
        }
      }
    }
    if (found.size() < errors.size()) {
      return Future.succeededFuture(result(asked, errors));
    }
    long version = loop.image().version();
    return ask(
            asked, found.stream().map(id -> new TransactionPartition(id, version)).toList(), call)
        .map(decided -> result(asked, decided));
  }

  /** The coordinator's error for each partition. */
  private Future<List<Errors>> ask(
      AddPartitionsToTxnTransaction asked, List<TransactionPartition> partitions, KafkaCall call) {
    String id = asked.transactionalId();
    ProducerIdAndEpoch producer = producer(asked.producerId(), asked.producerEpoch());
    if (!asked.verifyOnly()) {
      return ask(new TransactionRequest.AddPartitions(id, producer, partitions), call)
          .map(error -> Collections.nCopies(partitions.size(), error));
    }
    List<Future<Errors>> each =
        partitions.stream()
            .map(one -> new TransactionRequest.VerifyPartition(id, producer, one.id()))
            .map(verify -> ask(verify, call))
            .toList();
    return Future.all(each).map(done -> each.stream().map(Future::result).toList());
  }

  private Future<Errors> ask(TransactionRequest<TransactionReply.Done> request, KafkaCall call) {
    return call.transactions()
        .ask(request, loop.deadlineNanos())
        .onSuccess(reply -> call.onRefused(reply.reason()))
        .map(reply -> error(reply.error(), call.version(), FENCED_VERSION, ABORTABLE_VERSION))
        .otherwise(failure -> KafkaErrors.of(CoordinatorCalls.undecided(failure)));
  }

  private static AddPartitionsToTxnResult result(
      AddPartitionsToTxnTransaction asked, List<Errors> errors) {
    AddPartitionsToTxnResult result =
        new AddPartitionsToTxnResult().setTransactionalId(asked.transactionalId());
    int next = 0;
    for (AddPartitionsToTxnTopic topic : asked.topics()) {
      AddPartitionsToTxnTopicResult answered =
          new AddPartitionsToTxnTopicResult().setName(topic.name());
      result.topicResults().mustAdd(answered);
      for (int number : topic.partitions()) {
        answered
            .resultsByPartition()
            .add(
                new AddPartitionsToTxnPartitionResult()
                    .setPartitionIndex(number)
                    .setPartitionErrorCode(errors.get(next++).code()));
      }
    }
    return result;
  }
}
