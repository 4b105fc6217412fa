package io.millrace.client;

import io.millrace.model.TopicPartition;
import java.util.Set;

/**
 * The place where a consumer's records end: a handler or pipe ({@link HandlerTarget}), the polls of
 * a blocking consumer ({@link PollBuffer}), or a handler with retries ({@link GroupRunner}). Only
 * the target knows which records are finished, so commits and the lag follow {@link
 * #finishedOffset}.
 *
 * <p>Threading: the loop, unless a method says otherwise.
 */
interface RecordTarget extends FinishedOffsets {
  /**
   * Takes what it has room for of the first chunk in the {@link ConsumerDelivery}. The rest is
   * offered again.
   *
   * @throws io.millrace.model.StreamException if this client cannot read the chunk
   */
  void offer(RecordChunk chunk);

  /** The credit that the broker gets now. */
  CreditWindow.Grant moreCredit();

  /** These partitions begin at their delivered positions. */
  default void onAssigned(Set<TopicPartition> partitions) {}

  /** A seek has moved the delivered position of a partition. */
  default void onSought(TopicPartition partition) {}

  /**
   * Drops the delivered records of a partition that still wait here, since they will come again.
   *
   * @return the offset of the first, or {@link SplitAncestry#NO_RECORD}
   */
  default long dropWaiting(TopicPartition partition) {
    return SplitAncestry.NO_RECORD;
  }

  /** Ends the work on revoked partitions, and runs the task when they can be given up. */
  void whenIdle(Set<TopicPartition> revoked, Runnable task);

  /** Forgets the unfinished records of partitions that the member no longer has. */
  default void drop(Set<TopicPartition> partitions) {}

  /** The time for which the oldest running handler call has lasted; 0 without one. */
  default long busyMs() {
    return 0;
  }

  /** Whether the application was active since the last call. */
  default boolean isAlive() {
    return true;
  }

  /** The progress that the calling thread is to see in positions and tokens. Any thread. */
  default FinishedOffsets seenByCaller() {
    return this;
  }

  /** Stops or continues the calls of the application. Any thread. */
  void pause(boolean isOn);

  /**
   * Begins no call for the records that it buffers, until the returned task has run. Any thread.
   */
  default Runnable hold() {
    return () -> {};
  }
}
