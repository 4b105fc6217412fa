package io.millrace.endpoint.kafka.transaction;

import static io.millrace.model.access.Operation.IDEMPOTENT_WRITE;
import static io.millrace.model.access.Operation.WRITE;
import static io.millrace.model.access.ResourceType.CLUSTER;
import static io.millrace.model.access.ResourceType.TOPIC;
import static io.millrace.model.access.ResourceType.TRANSACTIONAL_ID;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaErrors;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.ErrorCode;
import io.millrace.model.transaction.ProducerIdAndEpoch;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.model.transaction.TransactionRequest;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Gives a producer its id and epoch (KIP-98, KIP-360): a new id for each request of an idempotent
 * producer; for a transactional id its next epoch, which fences the producer before.
 */
final class InitProducerIdHandler extends ApiHandler<InitProducerIdRequestData> {
  private static final int FENCED_VERSION = 4;
  private static final int ABORTABLE_VERSION = 5;

  InitProducerIdHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.INIT_PRODUCER_ID,
        InitProducerIdRequestData::new,
        0,
        5,
        Needs.to(WRITE, TRANSACTIONAL_ID).and(WRITE, TOPIC).or(IDEMPOTENT_WRITE, CLUSTER));
  }

  @Override
  protected void handle(InitProducerIdRequestData request, KafkaCall call) {
    if (request.transactionalId() != null) {
      beginSession(request, request.transactionalId(), call);
      return;
    }
    call.access()
        .controller()
        .allocateProducerId()
        .onSuccess(id -> call.answer(response(new ProducerIdAndEpoch(id, 0))))
        .onFailure(failure -> fail(call, failure));
  }

  private static InitProducerIdResponseData response(ProducerIdAndEpoch producer) {
    return new InitProducerIdResponseData()
        .setProducerId(producer.id())
        .setProducerEpoch((short) producer.epoch());
  }

  private static void fail(KafkaCall call, Throwable failure) {
    Errors error = KafkaErrors.ofProducerId(failure);
    if (error == Errors.COORDINATOR_LOAD_IN_PROGRESS) {
      call.answer(new InitProducerIdResponseData().setErrorCode(error.code()));
    } else {
      call.fail(failure);
    }
  }

  private void beginSession(
      InitProducerIdRequestData request, String transactionalId, KafkaCall call) {
    call.access().require(WRITE, TRANSACTIONAL_ID, transactionalId);
    ProducerIdAndEpoch current =
        new ProducerIdAndEpoch(request.producerId(), request.producerEpoch());
    if (transactionalId.isEmpty() || (current.id() < 0) != (current.epoch() < 0)) {
      throw new InvalidRequestException(
          "expected a transactional id that is not empty, and both a producer id and an epoch or"
              + " neither");
    }
    TransactionHandler.ask(
        call,
        new TransactionRequest.InitProducerId(
            transactionalId,
            request.transactionTimeoutMs(),
            current.id() < 0 ? ProducerIdAndEpoch.NONE : current),
        reply -> {
          if (reply.error()
              == ErrorCode.POLICY_VIOLATION) { // The response has no room for the reason.
            loop.logins()
                .journal()
                .refusals()
                .onTransactionalId(call.connection().peer(), reply.reason());
          }
          return response(reply, call.version());
        });
  }

  private static InitProducerIdResponseData response(
      TransactionReply.ProducerGiven reply, short version) {
    Errors error =
        TransactionHandler.error(reply.error(), version, FENCED_VERSION, ABORTABLE_VERSION);
    return response(reply.producer()).setErrorCode(error.code());
  }
}
