package io.millrace.client;

import io.millrace.model.TopicPartition;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The partitions that one set of pauses keeps from the polls: the paused ones, and the children in
 * split topics that follow their held records. It only grows, so it is replaced when the pauses
 * change or records are dropped.
 *
 * <p>Threading: any.
 */
final class HeldPartitions {
  static final HeldPartitions NONE = new HeldPartitions(Set.of(), new SplitAncestry());

  private final Set<TopicPartition> paused;
  private final SplitAncestry ancestry;
  private final Map<TopicPartition, Long> firstOffsets = new ConcurrentHashMap<>();

  HeldPartitions(Set<TopicPartition> paused, SplitAncestry ancestry) {
    this.paused = paused;
    this.ancestry = ancestry;
  }

  Set<TopicPartition> paused() {
    return paused;
  }

  boolean tryHold(ConsumerRecord record) {
    return !paused.isEmpty()
        && tryHold(TopicPartition.of(record.topic(), record.partition()), record.offset());
  }

  /** Returns whether the records from this offset on have to wait, and notes them if so. */
  boolean tryHold(TopicPartition partition, long offset) {
    boolean isHeld =
        paused.contains(partition)
            || firstOffsets.containsKey(partition)
            || ancestry.waits(
                partition, each -> firstOffsets.getOrDefault(each, SplitAncestry.NO_RECORD));
    if (isHeld) {
      firstOffsets.merge(partition, offset, Math::min);
    }
    return isHeld;
  }
}
