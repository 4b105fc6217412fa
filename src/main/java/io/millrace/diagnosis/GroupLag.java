package io.millrace.diagnosis;

import io.millrace.model.group.FirstRecord;
import io.millrace.model.group.PartitionProgress;
import io.millrace.model.share.QueueDescription;
import io.millrace.model.share.QueuePartition;
import io.millrace.model.share.ShareCounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * The lag of a group in a topic in which it has committed.
 *
 * @param behindMs the age of the oldest unread record that was looked up; 0 without unread records,
 *     empty if none of them was found
 * @param behindTransaction the records behind open transactions, which are not among the others
 * @param queue the parts of the lag, if the group is a queue
 */
public record GroupLag(
    String groupId,
    String topic,
    long records,
    OptionalLong behindMs,
    long behindTransaction,
    Optional<ShareCounts> queue) {
  public GroupLag(
      String groupId, String topic, long records, OptionalLong behindMs, long behindTransaction) {
    this(groupId, topic, records, behindMs, behindTransaction, Optional.empty());
  }

  /** The lags of a queue whose partitions have all answered. */
  public static List<GroupLag> ofQueue(String groupId, List<QueuePartition> partitions) {
    List<GroupLag> lags = new ArrayList<>();
    partitions.stream()
        .collect(Collectors.groupingBy(each -> each.partition().topic().value()))
        .forEach(
            (topic, some) -> {
              ShareCounts counts = QueueDescription.countsOf(some);
              long behindMs = QueueDescription.behindMsOf(some);
              lags.add(
                  new GroupLag(
                      groupId,
                      topic,
                      counts.lag(),
                      behindMs < 0 ? OptionalLong.empty() : OptionalLong.of(behindMs),
                      0,
                      Optional.of(counts)));
            });
    return lags;
  }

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
