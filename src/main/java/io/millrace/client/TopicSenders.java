package io.millrace.client;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The senders of one topic's partitions, which keep each key's order through splits. A new
 * partition sends nothing while its parent has batches of an older partition count. If the parent's
 * leader refuses those, their records go to the front of their new queues.
 *
 * <p>A topic can be created again with fewer partitions. The remaining ones then send nothing new
 * until the records of the others have moved to the front of their queues.
 *
 * <p>Invariant: the partition counts of a queue's batches decrease only with such a new topic.
 *
 * <p>Threading: the loop.
 */
final class TopicSenders {
  private final List<PartitionSender> partitions = new ArrayList<>();

  /** The partition counts by which records have been placed. */
  private final TreeSet<Integer> counts = new TreeSet<>();

  private final TopicQueues queues;

  TopicSenders(TopicQueues queues) {
    this.queues = queues;
  }

  /** The number of partitions that the topic has now. */
  int count() {
    return queues.count();
  }

  /** See {@link TopicQueues#choose}. */
  int choose(ProducerRecord record) {
    return queues.choose(record);
  }

  /** True if a partition that the topic no longer has still has batches. */
  boolean awaitsGone() {
    for (int gone = count(); gone < partitions.size(); gone++) {
      if (partitions.get(gone).hasBatches()) {
        return true;
      }
    }
    return false;
  }

  /** The senders by partition; the caller adds new ones. */
  List<PartitionSender> partitions() {
    return partitions;
  }

  void onCount(int count) {
    counts.tailSet(count).clear(); // A topic can be created again, with fewer partitions.
    counts.add(count);
  }

  /** True if another partition has unfinished batches with keys that now belong to this one. */
  boolean awaitsParent(int partition) {
    return counts.size() > 1
        && counts.headSet(partition, true).stream()
            .anyMatch(
                count ->
                    counts.last() % count == 0
                        && partitions.get(partition % count).hasPlacedBy(count));
  }

  /**
   * The count after a refused one; null until the metadata has it. A record takes one step at a
   * time, so that it stays ahead of those that were placed later.
   */
  @Nullable Integer countAfter(int refused) {
    return counts.higher(refused);
  }

  /**
   * Queues the pieces of refused batches, oldest first, before all that were placed by their count.
   */
  void putBack(List<ProduceBatch> pieces) {
    pieces.stream()
        .collect(Collectors.groupingBy(ProduceBatch::partition))
        .forEach((partition, own) -> partitions.get(partition).adopt(own));
  }
}
