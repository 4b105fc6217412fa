package io.millrace.endpoint.kafka;

import io.millrace.bus.client.CoordinatorLocation;
import io.millrace.bus.client.TransactionClient;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.transaction.ListedTransaction;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.model.transaction.TransactionRequest;
import io.vertx.core.Future;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/** Transaction coordinators that answer what a test tells them, and remember the requests. */
final class ScriptedTransactions implements TransactionClient {
  volatile List<ListedTransaction> listed = List.of();
  final List<TransactionRequest<?>> asked = new CopyOnWriteArrayList<>();

  volatile Function<TransactionRequest<?>, TransactionReply> script =
      request -> {
        throw new StreamException(ErrorCode.NOT_COORDINATOR);
      };

  @Override
  @SuppressWarnings("unchecked") // the test's script answers with what the request asks for
  public <R extends TransactionReply> Future<R> ask(
      TransactionRequest<R> request, long deadlineNanos) {
    asked.add(request);
    try {
      return Future.succeededFuture((R) script.apply(request));
    } catch (StreamException e) {
      return Future.failedFuture(e);
    }
  }

  @Override
  public Future<List<ListedTransaction>> listAll(long deadlineNanos) {
    return list(deadlineNanos);
  }

  @Override
  public Future<List<ListedTransaction>> list(long deadlineNanos) {
    return Future.succeededFuture(listed);
  }

  @Override
  public Future<CoordinatorLocation> findCoordinator(String transactionalId) {
    return Future.succeededFuture(
        new CoordinatorLocation(new NodeId(0), new PartitionId(new TopicId(1, 2), 0)));
  }
}
