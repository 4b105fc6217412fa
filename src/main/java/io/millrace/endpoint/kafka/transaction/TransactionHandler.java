package io.millrace.endpoint.kafka.transaction;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.CoordinatorCalls;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaErrors;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.ErrorCode;
import io.millrace.model.transaction.ProducerIdAndEpoch;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.model.transaction.TransactionRequest;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * The handler of an API that exists only for transactions (KIP-98). It is supported once all
 * brokers of the cluster support them.
 */
abstract class TransactionHandler<T extends ApiMessage> extends ApiHandler<T> {
  TransactionHandler(
      KafkaLoop loop,
      ApiMessageType api,
      Supplier<T> empty,
      int minVersion,
      int maxVersion,
      Needs needs) {
    super(loop, api, empty, minVersion, maxVersion, needs);
  }

  /**
   * Sends a request to the coordinator of its transactional id. If no coordinator decides, the
   * response is an error after which producers look for the coordinator and retry.
   */
  static <R extends TransactionReply> void ask(
      KafkaCall call, TransactionRequest<R> request, Function<R, ApiMessage> response) {
    KafkaLoop loop = call.connection().loop();
    call.answerWith(
        CoordinatorCalls.decided(call.transactions().ask(request, loop.deadlineNanos())), response);
  }

  static ProducerIdAndEpoch producer(long id, short epoch) {
    return new ProducerIdAndEpoch(id, epoch);
  }

  /**
   * The error of a coordinator as a version of an API knows it. For clients that do not know them,
   * INVALID_PRODUCER_EPOCH stands for PRODUCER_FENCED, and INVALID_TXN_STATE for
   * TRANSACTION_ABORTABLE.
   *
   * @param fencedVersion the first version with PRODUCER_FENCED (KIP-588)
   * @param abortableVersion the first version with TRANSACTION_ABORTABLE (KIP-890)
   */
  static Errors error(ErrorCode error, short version, int fencedVersion, int abortableVersion) {
    if (error == ErrorCode.PRODUCER_FENCED && version < fencedVersion) {
      return Errors.INVALID_PRODUCER_EPOCH;
    } else if (error == ErrorCode.TRANSACTION_ABORTABLE && version < abortableVersion) {
      return Errors.INVALID_TXN_STATE;
    }
    return KafkaErrors.of(error);
  }
}
