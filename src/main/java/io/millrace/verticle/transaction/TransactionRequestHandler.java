package io.millrace.verticle.transaction;

import io.millrace.bus.request.Caller;
import io.millrace.bus.request.CoordinatorReply;
import io.millrace.bus.request.CoordinatorRequest;
import io.millrace.model.ErrorCode;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.model.transaction.TransactionRequest;
import io.millrace.transaction.TransactionCoordinator;
import io.millrace.transaction.TransactionRecord;
import io.millrace.verticle.coordinator.CoordinatorRuntime;

/**
 * The handler of requests to this node's transaction coordinators.
 *
 * <p>Threading: the verticle's context.
 */
final class TransactionRequestHandler {
  private final CoordinatorRuntime<TransactionCoordinator, TransactionRecord, TransactionReply>
      runtime;
  private final SpareProducerIds producerIds;

  TransactionRequestHandler(
      CoordinatorRuntime<TransactionCoordinator, TransactionRecord, TransactionReply> runtime,
      SpareProducerIds producerIds) {
    this.runtime = runtime;
    this.producerIds = producerIds;
  }

  void onRequest(CoordinatorRequest request) {
    if (request instanceof CoordinatorRequest.Ask ask
        && ask.request() instanceof TransactionRequest<?> asked) {
      ask(ask, asked);
    } else {
      runtime.onRequest(request);
    }
  }

  private void ask(CoordinatorRequest.Ask ask, TransactionRequest<?> request) {
    Caller caller = Caller.of(ask);
    if (producerIds.isEmpty()) {
      producerIds.fill();
      runtime.reply(
          caller,
          new CoordinatorReply.Failed(
              caller.correlationId(),
              ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
              "the controller has not given this node producer ids yet; retry shortly"));
      return;
    }
    runtime.call(
        caller,
        ask.partition(),
        ask.deadlineNanos(),
        (coordinator, id, nowNanos, nowMs) -> coordinator.handle(id, request, nowNanos, nowMs));
  }
}
