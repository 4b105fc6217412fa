package io.millrace.endpoint.kafka.transaction;

import static io.millrace.model.access.Operation.WRITE;
import static io.millrace.model.access.ResourceType.TRANSACTIONAL_ID;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.transaction.ProducerIdAndEpoch;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.model.transaction.TransactionRequest;
import io.millrace.model.transaction.TransactionVersion;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;

/**
 * Commits or aborts a transaction. From version 5 on, the producer continues with the id and epoch
 * in the response (KIP-890).
 */
final class EndTxnHandler extends TransactionHandler<EndTxnRequestData> {
  private static final int FENCED_VERSION = 2;
  private static final int ABORTABLE_VERSION = 4;
  private static final int NEW_EPOCH_VERSION = 5;

  EndTxnHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.END_TXN,
        EndTxnRequestData::new,
        0,
        NEW_EPOCH_VERSION,
        Needs.to(WRITE, TRANSACTIONAL_ID));
  }

  @Override
  protected void handle(EndTxnRequestData request, KafkaCall call) {
    TransactionRequest.EndTransaction end =
        new TransactionRequest.EndTransaction(
            request.transactionalId(),
            producer(request.producerId(), request.producerEpoch()),
            request.committed(),
            call.version() >= NEW_EPOCH_VERSION ? TransactionVersion.V2 : TransactionVersion.V1);
    ask(call, end, reply -> response(reply, call.version()));
  }

  private static EndTxnResponseData response(TransactionReply.ProducerGiven reply, short version) {
    EndTxnResponseData response =
        new EndTxnResponseData()
            .setErrorCode(error(reply.error(), version, FENCED_VERSION, ABORTABLE_VERSION).code());
    ProducerIdAndEpoch next = reply.producer();
    return version >= NEW_EPOCH_VERSION
        ? response.setProducerId(next.id()).setProducerEpoch((short) next.epoch())
        : response;
  }
}
