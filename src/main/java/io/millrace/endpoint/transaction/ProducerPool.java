package io.millrace.endpoint.transaction;

import io.millrace.bus.client.NodeClients;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.transaction.TransactionState;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;

/**
 * The transactional producers of one event loop. Their transactional ids are the same after a
 * restart of the node, which aborts what it had left open ({@link AbandonedTransactions}). A client
 * that names its transactions uses its own transactional id instead.
 *
 * <p>An id cannot begin a transaction while a partition lacks the marker of its last one. Such ids
 * are set aside, so that one partition does not hold up the transactions of all others.
 *
 * <p>Threading: its event loop.
 */
public final class ProducerPool implements TransactionWriter {
  private static final int MAX_WRITING = 1_000;
  private static final int MAX_IDS = 10_000;

  private final Services services;
  private final String idPrefix;
  private final ArrayDeque<String> idle = new ArrayDeque<>();
  private final ArrayDeque<String> incomplete = new ArrayDeque<>();
  private final AtomicInteger producers = new AtomicInteger();
  private int writing;

  /**
   * Creates a pool without producers.
   *
   * @param idPrefix begins the transactional ids of this pool only
   */
  public ProducerPool(Services services, String idPrefix) {
    this.services = services;
    this.idPrefix = idPrefix;
  }

  /**
   * What producers work with.
   *
   * @param later returns a future that completes after this many milliseconds
   * @param transactionTimeoutMs after which a coordinator aborts what a lost node has left open
   */
  public record Services(
      TimeSource time,
      LongFunction<Future<Long>> later,
      NodeClients clients,
      int transactionTimeoutMs) {}

  @Override
  public Future<Outcome> write(TransactionContent content, long deadlineNanos) {
    if (content.commitId().isPresent()) {
      String transactionalId = content.commitId().get().transactionalId();
      return new TransactionalProducer(services, transactionalId, deadlineNanos).write(content);
    }
    if (writing == MAX_WRITING) {
      return throttled(MAX_WRITING + " transactions are being written already");
    }
    writing++;
    recheckOneId(deadlineNanos);
    return takeId(deadlineNanos)
        .compose(id -> write(id, content, deadlineNanos))
        .onComplete(done -> writing--);
  }

  private Future<Outcome> write(String id, TransactionContent content, long deadlineNanos) {
    TransactionalProducer producer = new TransactionalProducer(services, id, deadlineNanos);
    return producer
        .write(content)
        .onComplete(done -> (producer.isComplete() ? idle : incomplete).addLast(id));
  }

  private Future<String> takeId(long deadlineNanos) {
    if (!idle.isEmpty()) {
      return Future.succeededFuture(idle.removeLast());
    } else if (producers.get() == MAX_IDS) {
      return throttled("the markers of too many transactions wait for their partitions");
    }
    // The last process of this node may have used it.
    String id = idPrefix + producers.getAndIncrement();
    return stateOf(id, deadlineNanos)
        .otherwise(TransactionState.EMPTY) // The producer waits for its coordinator.
        .compose(
            state -> {
              if (!state.isPrepared()) {
                return Future.succeededFuture(id);
              }
              incomplete.addLast(id);
              return takeId(deadlineNanos);
            });
  }

  /** Asks about the id that was set aside longest ago; each write does, so no timer is needed. */
  private void recheckOneId(long deadlineNanos) {
    String id = incomplete.pollFirst();
    if (id != null) {
      stateOf(id, deadlineNanos)
          .map(state -> !state.isPrepared() && state != TransactionState.ONGOING)
          .otherwise(false)
          .onSuccess(isComplete -> (isComplete ? idle : incomplete).addLast(id));
    }
  }

  private Future<TransactionState> stateOf(String id, long deadlineNanos) {
    return new TransactionalProducer(services, id, deadlineNanos).state();
  }

  private static <T> Future<T> throttled(String reason) {
    return Future.failedFuture(new StreamException(ErrorCode.THROTTLED, reason + "; retry later"));
  }

  /** Whether this pool has used a transactional id. Any thread. */
  public boolean hasUsed(String transactionalId) {
    return transactionalId.startsWith(idPrefix)
        && Integer.parseInt(transactionalId.substring(idPrefix.length())) < producers.get();
  }

  @Override
  public Future<String> begin(String transactionalId, long deadlineNanos) {
    return new TransactionalProducer(services, transactionalId, deadlineNanos).lastCommitId();
  }
}
