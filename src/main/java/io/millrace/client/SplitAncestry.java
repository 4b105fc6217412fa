package io.millrace.client;

import io.millrace.model.TopicPartition;
import io.millrace.protocol.stream.message.PartitionAncestors;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * The ancestors of a consumer's partitions in split topics. The broker sends a child's records
 * after those below its ancestors' boundaries. Whatever lets one partition pass another asks here,
 * so that each key keeps its order.
 *
 * <p>Invariant: an ancestor has a lower number than its child, so no wait is circular.
 *
 * <p>Threading: changed on the loop, read on any thread.
 */
final class SplitAncestry {
  /** The first unfinished offset of a partition that has no unfinished record. */
  static final long NO_RECORD = Long.MAX_VALUE;

  private final Map<TopicPartition, List<Boundary>> byChild = new ConcurrentHashMap<>();

  private record Boundary(TopicPartition ancestor, long offset) {}

  void add(PartitionAncestors message) {
    String topic = message.getTopic();
    byChild.put(
        TopicPartition.of(topic, message.getPartition()),
        message.getAncestors().stream()
            .map(
                each ->
                    new Boundary(TopicPartition.of(topic, each.getPartition()), each.getOffset()))
            .toList());
  }

  void forget(Predicate<TopicPartition> children) {
    byChild.keySet().removeIf(children);
  }

  boolean isEmpty() {
    return byChild.isEmpty();
  }

  Set<TopicPartition> children() {
    return byChild.keySet();
  }

  /** True if the first unfinished offset of an ancestor is below its boundary. */
  boolean waits(TopicPartition child, ToLongFunction<TopicPartition> unfinishedOffset) {
    for (Boundary boundary : byChild.getOrDefault(child, List.of())) {
      if (unfinishedOffset.applyAsLong(boundary.ancestor()) < boundary.offset()) {
        return true;
      }
    }
    return false;
  }

  Set<TopicPartition> ancestorsOf(Set<TopicPartition> partitions) {
    Set<TopicPartition> all = new LinkedHashSet<>();
    for (TopicPartition child : partitions) {
      byChild.getOrDefault(child, List.of()).forEach(each -> all.add(each.ancestor()));
    }
    return all;
  }

  /** Moves the records below a boundary to the front, the oldest generation first. */
  void sort(List<ConsumerRecord> records) {
    if (isEmpty()) {
      return;
    }
    Map<TopicPartition, Long> ends = new HashMap<>();
    byChild.values().stream()
        .flatMap(List::stream)
        .forEach(each -> ends.merge(each.ancestor(), each.offset(), Math::max));
    records.sort(
        Comparator.comparingInt(
            each ->
                each.offset()
                        < ends.getOrDefault(TopicPartition.of(each.topic(), each.partition()), 0L)
                    ? each.partition()
                    : Integer.MAX_VALUE));
  }
}
