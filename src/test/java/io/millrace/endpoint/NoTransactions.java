package io.millrace.endpoint;

import io.millrace.bus.client.CoordinatorLocation;
import io.millrace.bus.client.TransactionClient;
import io.millrace.model.transaction.ListedTransaction;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.model.transaction.TransactionRequest;
import io.vertx.core.Future;
import java.util.List;

/** A cluster in which no transaction coordinator has been needed yet. */
final class NoTransactions implements TransactionClient {
  @Override
  public <R extends TransactionReply> Future<R> ask(
      TransactionRequest<R> request, long deadlineNanos) {
    return Future.failedFuture("there is no coordinator");
  }

  @Override
  public Future<List<ListedTransaction>> list(long deadlineNanos) {
    return Future.succeededFuture(List.of());
  }

  @Override
  public Future<List<ListedTransaction>> listAll(long deadlineNanos) {
    return list(deadlineNanos);
  }

  @Override
  public Future<CoordinatorLocation> findCoordinator(String transactionalId) {
    return Future.failedFuture("there is no coordinator");
  }
}
