package io.millrace.client;

import io.millrace.model.TopicPartition;
import io.vertx.core.Future;
import java.util.Map;
import java.util.Set;

/**
 * A listener that is told which partitions a consumer reads as a member of its group. No record is
 * delivered from a partition that is not assigned, or was revoked or lost.
 *
 * <p>Threading: where the consumer's handlers run, so it must not block if that is an event loop;
 * of a {@link BlockingConsumer} on the thread that polls.
 */
public interface RebalanceListener {
  /**
   * These partitions are read from now on, in addition to those before.
   *
   * @param positions where each begins: the group's committed offset, or what the subscription says
   */
  default void onAssigned(Map<TopicPartition, Long> positions) {}

  /**
   * Other members wait for these partitions; they can still be committed.
   *
   * @return completes when the application has stopped working on their records: then the consumer
   *     commits, if {@code enable.auto.commit} is on, and releases the partitions, which must
   *     happen within {@code max.poll.interval.ms}, else the consumer is removed from the group
   */
  default Future<Void> onRevoked(Set<TopicPartition> partitions) {
    onPartitionsRevoked(partitions);
    return Future.succeededFuture();
  }

  /**
   * As {@link #onRevoked}, for a listener that is done when it returns. Override only one of the
   * two.
   */
  default void onPartitionsRevoked(Set<TopicPartition> partitions) {}

  /**
   * These partitions are lost without notice, for instance with the connection; records of them
   * that were not committed are delivered again, here or to another member.
   */
  default void onLost(Set<TopicPartition> partitions) {}

  /**
   * A broker has refused a result of {@link Consumer#transform}. The partition's results before
   * this offset are committed, and those from it on are discarded, so state that the handler has
   * derived from them is invalid. This is called before the skip policy, and before the handler
   * gets another record of the partition.
   *
   * <p>By default it calls {@link #onLost} and then {@link #onAssigned} with the offset.
   *
   * @param offset of the refused result's input, which is retried or skipped next
   */
  default void onRewound(TopicPartition partition, long offset) {
    onLost(Set.of(partition));
    onAssigned(Map.of(partition, offset));
  }
}
