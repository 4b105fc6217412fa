package io.millrace.endpoint.transaction;

import io.millrace.endpoint.transaction.ProducerPool.Services;
import io.millrace.model.transaction.ListedTransaction;
import io.millrace.model.transaction.TransactionRequest.EndTransaction;
import io.millrace.model.transaction.TransactionState;
import io.millrace.model.transaction.TransactionVersion;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Aborts the transactions that this node had left open when it was killed, so that readers do not
 * wait for their timeout. Some coordinators may not answer while the cluster starts, so it looks
 * again until that timeout has passed.
 *
 * <p>Threading: its event loop.
 */
public final class AbandonedTransactions {
  private static final int INTERVAL_MS = 1_000;

  private final Services services;
  private final Predicate<String> isAbandoned;
  private final long endNanos;

  /**
   * @param isAbandoned whether a transactional id is this node's, and was not used since its start
   */
  public AbandonedTransactions(Services services, Predicate<String> isAbandoned) {
    this.services = services;
    this.isAbandoned = isAbandoned;
    this.endNanos = deadlineNanos();
  }

  private long deadlineNanos() {
    return services.time().monotonicNanos()
        + TimeUnit.MILLISECONDS.toNanos(services.transactionTimeoutMs());
  }

  /** Begins to look for them. */
  public void abort() {
    services
        .clients()
        .transactions()
        .list(deadlineNanos())
        .onSuccess(
            listed ->
                listed.stream()
                    .filter(one -> one.state() == TransactionState.ONGOING)
                    .filter(one -> isAbandoned.test(one.transactionalId()))
                    .forEach(this::abort))
        .onComplete(
            done -> {
              if (services.time().monotonicNanos() - endNanos < 0) {
                services.later().apply(INTERVAL_MS).onSuccess(later -> abort());
              }
            });
  }

  /** Without effect if the transactional id is used again in the meantime, by a later epoch. */
  private void abort(ListedTransaction left) {
    services
        .clients()
        .transactions()
        .ask(
            new EndTransaction(
                left.transactionalId(), left.producer(), false, TransactionVersion.V2),
            deadlineNanos());
  }
}
