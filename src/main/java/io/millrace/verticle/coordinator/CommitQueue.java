package io.millrace.verticle.coordinator;

import io.millrace.coordinator.CoordinatorResult;
import io.millrace.coordinator.Effect;
import io.millrace.coordinator.RecordCodec;
import io.millrace.coordinator.Reply;
import io.millrace.coordinator.TransactionEntry;
import io.millrace.model.AppendCondition;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.record.BatchHeader;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The queue of a coordinator's results: appends their records in order, and releases the replies
 * and effects of each once its records and all earlier ones are committed. While appends are in
 * flight, further records are collected, so that under load one batch has the records of many
 * decisions. Each transaction has batches of its own, as its markers need their producer.
 *
 * <p>Invariants: batches are appended in the order of the decisions, each on the condition that the
 * log ends with the batch before it; {@code appends in flight <= MAX_SMALL_IN_FLIGHT}; the records
 * of one outcome are in one batch, apart from those of transactions.
 *
 * <p>Threading: its coordinator's thread.
 */
final class CommitQueue<R, T> {
  /** One in flight and one behind it: more would only make the batches smaller. */
  private static final int MAX_IN_FLIGHT = 2;

  /**
   * The limit for a small batch that does not grow by waiting, since one of another kind follows.
   */
  private static final int MAX_SMALL_IN_FLIGHT = 32;

  private final CoordinatorLog<R> log;
  private final RecordCodec<R> codec;
  private final Listener<T> listener;
  private final int leaderEpoch;
  private final CoordinatorType.Limits limits;
  private final ArrayDeque<QueuedBatch<T>> unsent = new ArrayDeque<>();
  private final ArrayDeque<Sent<T>> inFlight = new ArrayDeque<>();
  private long endOffset;
  private boolean ended;

  /** Creates a queue for a log that was read to its end. */
  CommitQueue(
      CoordinatorLog<R> log,
      RecordCodec<R> codec,
      CoordinatorLog.End<R> end,
      CoordinatorType.Limits limits,
      Listener<T> listener) {
    this.log = log;
    this.codec = codec;
    this.leaderEpoch = end.leaderEpoch();
    this.endOffset = end.endOffset();
    this.limits = limits;
    this.listener = listener;
  }

  /** The receiver of the outcome of decisions. */
  interface Listener<T> {
    /** Called when all records that the reply depends on are committed. */
    void onCommitted(Reply<T> reply);

    /** Called when all records that the effect depends on are committed. */
    void onCommitted(Effect effect);

    /**
     * Called once, when an append was refused or its outcome is unknown; nothing is committed after
     * it.
     */
    void onRefused(ErrorCode error, String reason);
  }

  /** Adds a result; {@link #flush} appends its records. */
  void add(CoordinatorResult<R, T> result, long nowMs) {
    if (ended) {
      return;
    }
    if (!result.records().isEmpty()) {
      QueuedBatch<T> batch =
          batchOf(
              BatchHeader.NO_PRODUCER_ID,
              BatchHeader.NO_PRODUCER_EPOCH,
              () -> QueuedBatch.plain(limits.compression()));
      append(batch, result.records(), nowMs);
    }
    for (TransactionEntry<R> entry : result.transactions()) {
      switch (entry) {
        case TransactionEntry.Pending<R> pending when pending.records().isEmpty() -> {}
        case TransactionEntry.Pending<R> pending -> {
          QueuedBatch<T> batch =
              batchOf(
                  entry.producerId(),
                  entry.producerEpoch(),
                  () -> QueuedBatch.of(pending, limits.compression()));
          append(batch, pending.records(), nowMs);
        }
        case TransactionEntry.End<R> end -> unsent.add(QueuedBatch.of(end, nowMs));
      }
    }
    releaseWithLast(result);
  }

  /** The last batch if it takes records of this producer, or a new one. */
  private QueuedBatch<T> batchOf(
      long producerId, short producerEpoch, Supplier<QueuedBatch<T>> newBatch) {
    QueuedBatch<T> last = unsent.peekLast();
    if (last == null || !last.takes(producerId, producerEpoch, limits.batchBytes())) {
      last = newBatch.get();
      unsent.add(last);
    }
    return last;
  }

  private void append(QueuedBatch<T> batch, List<R> records, long nowMs) {
    for (R record : records) {
      batch.append(nowMs, codec.key(record), codec.value(record));
    }
  }

  /** A result without records waits for the records of earlier ones. */
  private void releaseWithLast(CoordinatorResult<R, T> result) {
    if (!unsent.isEmpty()) {
      unsent.getLast().add(result);
    } else if (!inFlight.isEmpty()) {
      inFlight.getLast().batch.add(result);
    } else {
      result.replies().forEach(listener::onCommitted);
      result.effects().forEach(listener::onCommitted);
    }
  }

  /** Whether {@link #flush} has something to do now. */
  boolean isFlushDue() {
    QueuedBatch<T> next = unsent.peek();
    if (ended || next == null) {
      return false;
    }
    boolean staysSmall = unsent.size() > 1 && !next.isFull(limits.batchBytes());
    return inFlight.size() < (staysSmall ? MAX_SMALL_IN_FLIGHT : MAX_IN_FLIGHT);
  }

  /** Appends the collected batches, up to the limit of appends in flight. */
  void flush() {
    while (isFlushDue()) {
      Sent<T> sent = new Sent<>(unsent.remove(), endOffset);
      endOffset += sent.batch.recordCount();
      inFlight.add(sent);
      log.append(
          sent.batch.build(),
          sent.batch.origin(),
          new AppendCondition(leaderEpoch, sent.baseOffset),
          result -> onAppended(sent, result));
    }
  }

  private void onAppended(Sent<T> sent, BatchResult result) {
    if (ended) {
      return;
    }
    if (result.error() != ErrorCode.NONE) {
      refused(result.error(), result.reason());
    } else if (result.baseOffset() != sent.baseOffset) {
      refused(
          ErrorCode.UNKNOWN_SERVER_ERROR,
          "a batch was appended at offset %s, expected %s"
              .formatted(result.baseOffset(), sent.baseOffset));
    } else {
      sent.committed = true;
      release();
      flush();
    }
  }

  private void release() {
    @Nullable Sent<T> first = inFlight.peek();
    while (first != null && first.committed) {
      inFlight.remove();
      first.batch.replies().forEach(listener::onCommitted);
      first.batch.effects().forEach(listener::onCommitted);
      first = inFlight.peek();
    }
  }

  private void refused(ErrorCode error, String reason) {
    end();
    listener.onRefused(error, reason);
  }

  /** Stops appending and answering. */
  void end() {
    ended = true;
    unsent.forEach(QueuedBatch::close);
    unsent.clear();
    inFlight.clear();
  }

  private static final class Sent<T> {
    private final QueuedBatch<T> batch;
    private final long baseOffset;
    private boolean committed;

    Sent(QueuedBatch<T> batch, long baseOffset) {
      this.batch = batch;
      this.baseOffset = baseOffset;
    }
  }
}
