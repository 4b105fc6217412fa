package io.millrace.endpoint.kafka.transaction;

import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.ResourceType.TOPIC;
import static io.millrace.model.access.ResourceType.TRANSACTIONAL_ID;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.CoordinatorCalls;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaErrors;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.image.TopicImage;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.model.transaction.TransactionRequest;
import io.vertx.core.Future;
import java.util.List;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;

/** Describes transactional ids and their open transactions (KIP-664). */
final class DescribeTransactionsHandler
    extends TransactionHandler<DescribeTransactionsRequestData> {
  DescribeTransactionsHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.DESCRIBE_TRANSACTIONS,
        DescribeTransactionsRequestData::new,
        0,
        0,
        Needs.to(DESCRIBE, TRANSACTIONAL_ID).and(DESCRIBE, TOPIC));
  }

  @Override
  protected void handle(DescribeTransactionsRequestData request, KafkaCall call) {
    List<Future<TransactionState>> states =
        request.transactionalIds().stream().map(id -> describe(call, id)).toList();
    call.answerAll(states, all -> new DescribeTransactionsResponseData().setTransactionStates(all));
  }

  private Future<TransactionState> describe(KafkaCall call, String id) {
    return call.transactions()
        .ask(new TransactionRequest.Describe(id), loop.deadlineNanos())
        .map(reply -> state(id, reply, call.access()))
        .otherwise(
            failure ->
                new TransactionState()
                    .setTransactionalId(id)
                    .setErrorCode(KafkaErrors.of(CoordinatorCalls.undecided(failure)).code()));
  }

  private TransactionState state(String id, TransactionReply.Described reply, ClientAccess access) {
    TransactionState state = new TransactionState().setTransactionalId(id);
    if (reply.error() != ErrorCode.NONE) {
      return state.setErrorCode(KafkaErrors.of(reply.error()).code());
    }
    reply.partitions().forEach(partition -> add(state, access, partition));
    return state
        .setTransactionState(reply.state().toString())
        .setTransactionTimeoutMs(reply.timeoutMs())
        .setTransactionStartTimeMs(reply.startMs())
        .setProducerId(reply.producer().id())
        .setProducerEpoch((short) reply.producer().epoch());
  }

  /** Partitions of topics that are deleted, or that the client may not describe, are left out. */
  private static void add(TransactionState state, ClientAccess access, PartitionId partition) {
    TopicImage topic = access.topic(DESCRIBE, partition.topicId());
    if (topic == null) {
      return;
    }
    TopicData named = state.topics().find(topic.name().value());
    if (named == null) {
      named = new TopicData().setTopic(topic.name().value());
      state.topics().add(named);
    }
    named.partitions().add(partition.partition());
  }
}
