package io.millrace.verticle.shard;

import io.millrace.bus.client.CoordinatorLocation;
import io.millrace.bus.client.TransactionClient;
import io.millrace.model.ErrorCode;
import io.millrace.model.transaction.ListedTransaction;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.model.transaction.TransactionRequest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Transaction coordinators that answer when a test says so. */
final class SlowTransactions implements TransactionClient {
  private final BlockingQueue<Asked> asked = new LinkedBlockingQueue<>();

  /** A question, answered on the loop that asked. */
  record Asked(
      TransactionRequest<?> request, long deadlineNanos, Promise<TransactionReply> promise) {
    void answer(ErrorCode error) {
      promise.complete(new TransactionReply.Done(error, ""));
    }
  }

  /** Waits for the next question. */
  Asked next() throws InterruptedException {
    Asked next = asked.poll(20, TimeUnit.SECONDS);
    if (next == null) {
      throw new AssertionError("nobody asked the coordinator");
    }
    return next;
  }

  boolean isIdle() {
    return asked.isEmpty();
  }

  @Override
  public <R extends TransactionReply> Future<R> ask(
      TransactionRequest<R> request, long deadlineNanos) {
    Promise<TransactionReply> promise = ((ContextInternal) Vertx.currentContext()).promise();
    asked.add(new Asked(request, deadlineNanos, promise));
    @SuppressWarnings("unchecked") // the shard asks only what is answered so
    Future<R> answer = promise.future().map(reply -> (R) reply);
    return answer;
  }

  @Override
  public Future<List<ListedTransaction>> listAll(long deadlineNanos) {
    return list(deadlineNanos);
  }

  @Override
  public Future<List<ListedTransaction>> list(long deadlineNanos) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<CoordinatorLocation> findCoordinator(String transactionalId) {
    throw new UnsupportedOperationException();
  }
}
