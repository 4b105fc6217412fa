package io.millrace.bus.client;

import io.millrace.bus.Admission;
import io.millrace.bus.LoopBus;
import io.millrace.bus.request.CoordinatorReply;
import io.millrace.model.ErrorCode;
import io.millrace.model.InternalTopics;
import io.millrace.model.StreamException;
import io.millrace.model.config.SettingValues;
import io.millrace.model.transaction.ListedTransaction;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.model.transaction.TransactionRequest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The implementation of {@link TransactionClient} on the event bus.
 *
 * <p>Threading: the loop of its {@link LoopBus}.
 */
public final class BusTransactionClient implements TransactionClient {
  private static final long OBJECT_BYTES = 64;

  private final MetadataClient metadata;
  private final CoordinatorClient coordinators;
  private final boolean localOnly;

  /**
   * A client for one loop.
   *
   * @param admission shared by the clients of all loops
   * @param settings the broker's
   * @param localOnly whether to use only this node's coordinators, for a protocol whose clients
   *     find the others themselves
   */
  public BusTransactionClient(
      LoopBus loop,
      MetadataClient metadata,
      Admission admission,
      SettingValues settings,
      boolean localOnly) {
    this.metadata = metadata;
    this.localOnly = localOnly;
    this.coordinators =
        new CoordinatorClient(
            loop,
            metadata,
            admission,
            CoordinatorTopic.ofTransactions(settings),
            settings,
            localOnly);
  }

  @Override
  public <R extends TransactionReply> Future<R> ask(
      TransactionRequest<R> request, long deadlineNanos) {
    Promise<CoordinatorReply> promise = Promise.promise();
    coordinators.ask(
        request.transactionalId(), request, sizeBytes(request), deadlineNanos, promise);
    return response(promise);
  }

  @SuppressWarnings("unchecked") // each request names the kind of its reply
  private static <R extends TransactionReply> Future<R> response(
      Promise<CoordinatorReply> promise) {
    return promise.future().map(reply -> (R) ((CoordinatorReply.Answered) reply).response());
  }

  @Override
  public Future<List<ListedTransaction>> list(long deadlineNanos) {
    return list(deadlineNanos, this::noneElsewhere);
  }

  @Override
  public Future<List<ListedTransaction>> listAll(long deadlineNanos) {
    return list(deadlineNanos, Future::failedFuture);
  }

  private Future<List<ListedTransaction>> list(
      long deadlineNanos, Function<Throwable, Future<List<ListedTransaction>>> onFailure) {
    int partitions =
        metadata
            .image()
            .topic(InternalTopics.TRANSACTIONS)
            .map(topic -> topic.partitions().size())
            .orElse(0);
    List<Future<List<ListedTransaction>>> lists = new ArrayList<>(partitions);
    for (int partition = 0; partition < partitions; partition++) {
      Promise<CoordinatorReply> promise = Promise.promise();
      coordinators.ask(
          partition,
          new TransactionRequest.ListTransactions(),
          OBJECT_BYTES,
          deadlineNanos,
          promise);
      lists.add(
          BusTransactionClient.<TransactionReply.Listed>response(promise)
              .map(TransactionReply.Listed::transactions)
              .recover(onFailure));
    }
    return Future.all(lists)
        .map(done -> lists.stream().flatMap(one -> one.result().stream()).toList());
  }

  /**
   * A client of this node's coordinators leaves out the others, and one of all coordinators those
   * that do not answer.
   */
  private Future<List<ListedTransaction>> noneElsewhere(Throwable failure) {
    return !localOnly
            || (failure instanceof StreamException refused
                && refused.code() == ErrorCode.NOT_COORDINATOR)
        ? Future.succeededFuture(List.of())
        : Future.failedFuture(failure);
  }

  private static long sizeBytes(TransactionRequest<?> request) {
    int partitions =
        request instanceof TransactionRequest.AddPartitions add ? add.partitions().size() : 0;
    return OBJECT_BYTES * (1 + partitions) + request.transactionalId().length();
  }

  @Override
  public Future<CoordinatorLocation> findCoordinator(String transactionalId) {
    return coordinators.find(transactionalId);
  }
}
