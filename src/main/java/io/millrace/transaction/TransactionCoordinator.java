package io.millrace.transaction;

import io.millrace.coordinator.CommitClock;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.CoordinatorResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.limit.StateMemory;
import io.millrace.model.transaction.ListedTransaction;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.model.transaction.TransactionRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * The transaction coordinator of one partition of {@code __transaction_state}: decides for each
 * transactional id which producer owns it, which partitions its transaction has, and whether that
 * is committed or aborted.
 *
 * <p>A transaction is decided once the record with its outcome is committed. Nothing reverses that:
 * the {@link WriteMarkers markers} are sent until every partition has its own, also by the next
 * coordinator.
 *
 * <p>Threading: one thread at a time. No call blocks.
 */
public final class TransactionCoordinator
    implements Coordinator<TransactionRecord, TransactionReply> {
  private final Map<String, TransactionValue> values = new HashMap<>();
  private final PendingMarkers markers = new PendingMarkers();
  private final WaitingRequests waiting = new WaitingRequests();
  private final OpenTransactions open;
  private final TransactionRequests requests;
  private final IdExpiry expiry;
  private final IdAdmission admission;
  private final TransactionMemory memory;
  private final CommitClock clock = new CommitClock();
  private boolean isLoaded;
  private boolean isResumeDue;
  private long lastNanos;

  /**
   * A coordinator without transactional ids.
   *
   * @param producerIds returns a producer id that was never given before, without waiting
   */
  public TransactionCoordinator(
      TransactionConfig config, LongSupplier producerIds, StateMemory budget) {
    this.memory = new TransactionMemory(budget);
    this.admission = new IdAdmission(values, budget, config.maxIds());
    this.open = new OpenTransactions(markers, producerIds);
    this.requests =
        new TransactionRequests(
            config, producerIds, open, waiting, () -> values.size(), memory, admission);
    this.expiry = new IdExpiry(config);
  }

  /** One that shares the default budget with no other state. */
  public TransactionCoordinator(TransactionConfig config, LongSupplier producerIds) {
    this(config, producerIds, new StateMemory(0));
  }

  /**
   * Handles a request. Its reply may be in this result or, if it waits for markers, in a later one.
   *
   * @param requestId chosen by the driver; must differ from those of waiting requests
   * @param nowNanos monotonic time
   * @param nowMs wall-clock time, for timestamps and expiry only
   */
  public CoordinatorResult<TransactionRecord, TransactionReply> handle(
      long requestId, TransactionRequest<?> request, long nowNanos, long nowMs) {
    TransactionBatch batch = begin(nowNanos, nowMs);
    if (request instanceof TransactionRequest.ListTransactions) {
      batch.reply(requestId, list());
    } else {
      requests.handle(batch, requestId, request);
    }
    return end(batch);
  }

  private TransactionReply.Listed list() {
    List<ListedTransaction> all = new ArrayList<>(values.size());
    values.forEach(
        (id, value) ->
            all.add(
                new ListedTransaction(id, value.state(), value.producer(), value.openSinceMs())));
    return new TransactionReply.Listed(ErrorCode.NONE, "", all);
  }

  /**
   * Takes the outcome of an effect of this coordinator.
   *
   * @param errors one for each partition, in the order of the markers
   */
  public CoordinatorResult<TransactionRecord, TransactionReply> onMarkersWritten(
      WriteMarkers written, List<ErrorCode> errors, long nowNanos, long nowMs) {
    TransactionBatch batch = begin(nowNanos, nowMs);
    markers.onWritten(written, errors, nowNanos);
    return end(batch);
  }

  @Override
  public CoordinatorResult<TransactionRecord, TransactionReply> onImage(
      ClusterImage image, long nowNanos, long nowMs) {
    markers.onImage(image);
    expiry.onImage(image, nowNanos);
    admission.onImage(image);
    return isLoaded ? end(begin(nowNanos, nowMs)) : CoordinatorResult.nothing();
  }

  /** Handles timeouts that are due: transactions, waiting requests, markers, expired ids. */
  @Override
  public CoordinatorResult<TransactionRecord, TransactionReply> tick(long nowNanos, long nowMs) {
    TransactionBatch batch = begin(nowNanos, nowMs);
    open.abortPassed(batch);
    markers.retry(batch);
    for (WaitingRequests.Waiting passed : waiting.takePassed(nowNanos)) {
      TransactionRequests.refuse(
          batch,
          passed.requestId(),
          passed.request(),
          ErrorCode.CONCURRENT_TRANSACTIONS,
          "the markers of the last transaction are still being written; retry shortly");
    }
    expiry.check(batch, values);
    return end(batch);
  }

  @Override
  public long nextDeadlineNanos() {
    if (isResumeDue || markers.hasWritten()) {
      return lastNanos;
    }
    long next = earlier(open.nextNanos(), markers.nextNanos());
    return earlier(earlier(next, waiting.nextNanos()), expiry.nextNanos());
  }

  private static long earlier(long leftNanos, long rightNanos) {
    if (leftNanos == Long.MAX_VALUE || rightNanos == Long.MAX_VALUE) {
      return Math.min(leftNanos, rightNanos);
    }
    return leftNanos - rightNanos < 0 ? leftNanos : rightNanos;
  }

  @Override
  public void replay(TransactionRecord record) {
    TransactionValue value = record.value();
    String id = record.transactionalId();
    memory.onChanged(id, value == null ? values.remove(id) : values.put(id, value), value);
  }

  @Override
  public void close() {
    memory.account().close();
  }

  /** Ends loading: timeouts begin anew, and the markers of decided transactions are sent again. */
  @Override
  public void loaded(long nowNanos) {
    isLoaded = true;
    memory.account().loaded();
    isResumeDue = true;
    lastNanos = nowNanos;
    expiry.start(nowNanos);
    values.forEach(
        (transactionalId, value) -> {
          if (value.isOngoing()) {
            open.begin(transactionalId, value, nowNanos);
          }
        });
  }

  @Override
  public void forget(long requestId) {
    waiting.remove(requestId);
  }

  private TransactionBatch begin(long nowNanos, long nowMs) {
    lastNanos = nowNanos;
    TransactionBatch batch = new TransactionBatch(clock, nowNanos, nowMs, values);
    if (isResumeDue) {
      isResumeDue = false;
      values.forEach(
          (transactionalId, value) -> {
            if (value.state().isPrepared()) {
              markers.send(batch, transactionalId, value);
            }
          });
    }
    return batch;
  }

  /** Completes the transactions whose markers are all written, and handles what waited for that. */
  private CoordinatorResult<TransactionRecord, TransactionReply> end(TransactionBatch batch) {
    while (!batch.isFull() && markers.hasWritten()) {
      String transactionalId = markers.pollWritten();
      TransactionValue value = batch.find(transactionalId);
      if (value != null && value.state().isPrepared()) {
        batch.put(transactionalId, value.completed(batch.stampMs()));
      }
      waiting
          .take(transactionalId)
          .forEach(next -> requests.handle(batch, next.requestId(), next.request()));
    }
    return batch.result();
  }
}
