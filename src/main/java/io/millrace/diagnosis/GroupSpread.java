package io.millrace.diagnosis;

import io.millrace.model.ChildPartition;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.group.PartitionProgress;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.TopicSplits;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The facts that keep a group from using all its members.
 *
 * @param idleMembers the number of members without a partition
 * @param partitionCounts of the topics that it reads
 * @param waits the children of splits that stay with their parent's member
 */
public record GroupSpread(
    int idleMembers, Map<TopicName, Integer> partitionCounts, List<Wait> waits) {
  public static final GroupSpread UNKNOWN = new GroupSpread(0, Map.of(), List.of());

  /** A child, and the records that the group has left before the boundaries of its ancestors. */
  public record Wait(TopicName topic, ChildPartition child, long recordsLeft) {}

  /**
   * Finds them.
   *
   * @param followsBoundaries false if the members assign the partitions, as in a classic group
   */
  public static GroupSpread of(
      Collection<String> memberIds,
      List<PartitionProgress> progress,
      boolean followsBoundaries,
      ClusterImage image) {
    Set<String> owners =
        progress.stream().map(PartitionProgress::memberId).collect(Collectors.toSet());
    Map<TopicPartition, PartitionProgress> byPartition = new HashMap<>();
    progress.forEach(each -> byPartition.put(each.partition(), each));
    Map<TopicName, Integer> counts = new HashMap<>();
    List<Wait> waits = new ArrayList<>();
    for (TopicName name : progress.stream().map(at -> at.partition().topic()).distinct().toList()) {
      TopicImage topic = image.topic(name).orElse(null);
      if (topic == null) {
        continue;
      }
      counts.put(name, topic.partitions().size());
      for (ChildPartition child : topic.splits().children()) {
        long left = 0;
        for (TopicSplits.Boundary each : topic.splits().ancestorsOf(child.partition())) {
          PartitionProgress ancestor = byPartition.get(new TopicPartition(name, each.partition()));
          left += ancestor == null ? 0 : Math.max(0, each.offset() - ancestor.firstUnread());
        }
        if (followsBoundaries && left > 0) {
          waits.add(new Wait(name, child, left));
        }
      }
    }
    int idle = (int) memberIds.stream().filter(id -> !owners.contains(id)).count();
    return new GroupSpread(idle, counts, waits);
  }

  /** Whether a partition's records wait for those of an ancestor. */
  boolean isWaiting(TopicPartition partition) {
    return waits.stream()
        .filter(each -> each.topic().equals(partition.topic()))
        .anyMatch(each -> each.child().partition() == partition.partition());
  }
}
