package io.millrace.diagnosis;

import io.millrace.model.group.FirstRecord;
import io.millrace.model.group.PartitionProgress;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * The lag of a group in a topic in which it has committed.
 *
 * @param behindMs the age of the oldest unread record that was looked up; 0 without unread records,
 *     empty if none of them was found
 * @param behindTransaction the records behind open transactions, which are not among the others
 */
public record GroupLag(
    String groupId, String topic, long records, OptionalLong behindMs, long behindTransaction) {

  /** The lags of a group whose partitions have all answered. */
  public static List<GroupLag> of(String groupId, List<PartitionProgress> partitions, long nowMs) {
    return partitions.stream()
        .collect(Collectors.groupingBy(each -> each.partition().topic().value()))
        .entrySet()
        .stream()
        .filter(topic -> topic.getValue().stream().anyMatch(PartitionProgress::hasCommitted))
        .map(topic -> inTopic(groupId, topic.getKey(), topic.getValue(), nowMs))
        .toList();
  }

  private static GroupLag inTopic(
      String groupId, String topic, List<PartitionProgress> partitions, long nowMs) {
    long records = partitions.stream().mapToLong(PartitionProgress::lag).sum();
    return new GroupLag(
        groupId,
        topic,
        records,
        records == 0
            ? OptionalLong.of(0)
            : partitions.stream()
                .map(PartitionProgress::first)
                .filter(FirstRecord::isFound)
                .mapToLong(first -> Math.max(0, nowMs - first.timestampMs()))
                .max(),
        partitions.stream().mapToLong(PartitionProgress::behindTransaction).sum());
  }
}
