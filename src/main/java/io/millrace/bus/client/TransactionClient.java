package io.millrace.bus.client;

import io.millrace.model.transaction.ListedTransaction;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.model.transaction.TransactionRequest;
import io.vertx.core.Future;
import java.util.List;

/**
 * The interface to the transaction coordinators. A coordinator's decision, including a refusal, is
 * the reply's {@code error()}; a future fails as those of {@link GroupClient} do if no coordinator
 * decided.
 *
 * <p>Threading: one client per event loop; called and completing on that loop.
 */
public interface TransactionClient {
  /**
   * Sends a request to the coordinator of its transactional id. The reply comes once what it says
   * is committed.
   *
   * @param deadlineNanos monotonic
   */
  <R extends TransactionReply> Future<R> ask(TransactionRequest<R> request, long deadlineNanos);

  /**
   * Lists the transactional ids of the coordinators that this client uses.
   *
   * @param deadlineNanos monotonic
   */
  Future<List<ListedTransaction>> list(long deadlineNanos);

  /** As {@link #list}, but fails unless every coordinator answers. */
  Future<List<ListedTransaction>> listAll(long deadlineNanos);

  /**
   * Finds the coordinator of a transactional id; creates {@code __transaction_state} if it does not
   * exist. The future completes when the coordinator is loaded, if it is on this node.
   */
  Future<CoordinatorLocation> findCoordinator(String transactionalId);
}
