package io.millrace.endpoint.access;

import io.millrace.bus.client.CoordinatorLocation;
import io.millrace.bus.client.TransactionClient;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.transaction.ListedTransaction;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.model.transaction.TransactionRequest;
import io.vertx.core.Future;
import java.util.List;

/**
 * A client's access to transaction coordinators: the requests of a {@link TransactionClient}, each
 * after the decision whether the client may send it. Refused ones fail with
 * TRANSACTIONAL_ID_AUTHORIZATION_FAILED.
 *
 * <p>Threading: the client's event loop.
 */
public final class TransactionAccess {
  private final ClientAccess access;
  private final TransactionClient transactions;

  public TransactionAccess(ClientAccess access, TransactionClient transactions) {
    this.access = access;
    this.transactions = transactions;
  }

  /** See {@link TransactionClient#ask}. */
  public <R extends TransactionReply> Future<R> ask(
      TransactionRequest<R> request, long deadlineNanos) {
    Operation operation =
        request instanceof TransactionRequest.Describe ? Operation.DESCRIBE : Operation.WRITE;
    try {
      access.require(operation, ResourceType.TRANSACTIONAL_ID, request.transactionalId());
      return transactions.ask(request, deadlineNanos);
    } catch (StreamException e) {
      return Future.failedFuture(e);
    }
  }

  /** The transactional ids that the client may see; see {@link TransactionClient#list}. */
  public Future<List<ListedTransaction>> list(long deadlineNanos) {
    return transactions.list(deadlineNanos).map(this::visible);
  }

  /** The same, but fails unless every coordinator answers. */
  public Future<List<ListedTransaction>> listAll(long deadlineNanos) {
    return transactions.listAll(deadlineNanos).map(this::visible);
  }

  private List<ListedTransaction> visible(List<ListedTransaction> all) {
    return List.copyOf(
        access.filter(
            Operation.DESCRIBE,
            ResourceType.TRANSACTIONAL_ID,
            all,
            ListedTransaction::transactionalId));
  }

  /** See {@link TransactionClient#findCoordinator}. */
  public Future<CoordinatorLocation> findCoordinator(String transactionalId) {
    try {
      access.require(Operation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, transactionalId);
      return transactions.findCoordinator(transactionalId);
    } catch (StreamException e) {
      return Future.failedFuture(e);
    }
  }
}
