package io.millrace.coordinator;

import io.millrace.model.image.ClusterImage;

/**
 * A state machine whose state is the replay of its log, one partition of an internal topic.
 *
 * <p>Its runtime first replays the log, passes in the cluster image and calls {@link #loaded}. From
 * then on it passes in each event: the requests that the coordinator has methods for, new images
 * and the time. Each of these calls returns a {@link CoordinatorResult}, whose records the runtime
 * replays before the next call and appends on condition that nobody else has appended. If the
 * append fails, the state is ahead of the log: the runtime discards the coordinator and loads a new
 * one.
 *
 * <p>Durable state changes only in {@link #replay} and {@link #replayTransaction}. What waits and
 * what has timeouts is lost with the coordinator; clients then retry.
 *
 * <p>Threading: one thread at a time. No call blocks.
 *
 * @param <R> the records of its log
 * @param <T> its replies
 */
public interface Coordinator<R, T> {
  /** Replays a record: from the log while loading, afterwards from the last result. */
  void replay(R record);

  /** Replays a part of a transaction, for coordinators that write in transactions of producers. */
  default void replayTransaction(TransactionEntry<R> entry) {
    throw new IllegalStateException("no transaction writes to this log, but it has " + entry);
  }

  /** Ends loading: timeouts begin. */
  void loaded(long nowNanos);

  /** Passes in the cluster image: the current one before {@link #loaded}, then each later one. */
  CoordinatorResult<R, T> onImage(ClusterImage image, long nowNanos, long nowMs);

  /** Handles timeouts that are due. May be called at any time. */
  CoordinatorResult<R, T> tick(long nowNanos, long nowMs);

  /** When {@link #tick} is due at the latest, monotonic; {@link Long#MAX_VALUE} for never. */
  long nextDeadlineNanos();

  /** The sender of this request no longer waits, so no reply is needed. */
  void forget(long requestId);

  /** Counts the state against the node's budget; called after records were replayed. */
  default void countMemory() {}

  /** Releases its part of that budget: the coordinator is discarded, loaded or not. */
  default void close() {}
}
