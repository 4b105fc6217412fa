package io.millrace.group;

import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicPartition;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupReply.CommittedOffset;
import io.millrace.model.group.GroupRequest.FetchOffsets;
import io.millrace.model.group.GroupRequest.FindAddedPartitions;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.TopicSplits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Handler of requests that fetch committed offsets. A member that begins to read a partition must
 * not begin at an offset that an open transaction is about to replace: it would read again what
 * that transaction has processed (KIP-447).
 */
final class OffsetFetches {
  private static final int NONE = -1;

  private final Groups groups;
  private final Offsets offsets;
  private final GroupAges ages;

  OffsetFetches(Groups groups, Offsets offsets, GroupAges ages) {
    this.ages = ages;
    this.groups = groups;
    this.offsets = offsets;
  }

  void fetch(GroupBatch batch, long requestId, FetchOffsets request) {
    Group group = groups.find(request.groupId());
    GroupError refusal = group == null ? GroupError.NONE : group.offsetRules().checkFetch(request);
    List<CommittedOffset> found = refusal.isError() ? List.of() : found(batch.image(), request);
    batch.reply(requestId, new GroupReply.OffsetsFetched(refusal, found));
  }

  /** The partitions that are newer than the group's first commit in their topic, or the group. */
  GroupReply.AddedPartitions findAdded(ClusterImage image, FindAddedPartitions request) {
    Map<TopicId, Integer> initialCounts = new HashMap<>();
    offsets
        .of(request.groupId())
        .forEach(
            (partition, value) -> {
              if (value.initialPartitionCount() > 0) {
                initialCounts.merge(partition.topicId(), value.initialPartitionCount(), Math::min);
              }
            });
    List<TopicPartition> added = new ArrayList<>();
    Predicate<TopicImage> isNew = ages.newTopicsOf(request.groupId());
    for (TopicPartition asked : request.partitions()) {
      TopicImage topic = image.topic(asked.topic()).orElse(null);
      if (topic == null) {
        // The member's node has a newer image, and the member asks again.
        return new GroupReply.AddedPartitions(
            GroupError.of(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION), List.of());
      }
      if (isNew.test(topic)
          || asked.partition() >= initialCounts.getOrDefault(topic.id(), Integer.MAX_VALUE)) {
        added.add(asked);
      }
    }
    return new GroupReply.AddedPartitions(GroupError.NONE, added);
  }

  private List<CommittedOffset> found(ClusterImage image, FetchOffsets request) {
    List<TopicPartition> wanted = request.partitions();
    if (wanted == null) {
      return all(image, request);
    }
    List<CommittedOffset> found = new ArrayList<>(wanted.size());
    for (TopicPartition one : wanted) {
      CommittedOffset stored = find(request, one, OffsetRequests.existing(image, one));
      boolean startsAtZero =
          stored.offset() == NONE
              && !stored.error().isError()
              && isNewChild(image, request.groupId(), one);
      found.add(startsAtZero ? atZero(one) : stored);
    }
    return found;
  }

  /**
   * True if a split has created a partition after the group began. Kafka's consumers would start at
   * its end by default, and skip records. A consumer may know the child before this node does.
   */
  private boolean isNewChild(ClusterImage image, String groupId, TopicPartition name) {
    TopicImage topic = image.topic(name.topic()).orElse(null);
    if (topic == null) {
      return false;
    }
    int child = name.partition();
    for (TopicSplits.Split split : topic.splits().all()) {
      if (child / split.parents() == 1) {
        Group group = groups.find(groupId);
        return (group != null
                && group.hasMembers()
                && group.isSubscribedTo(topic.name())
                && ages.precedes(groupId, topic.id(), split)
                && !hasAddedLater(group, topic.partitionId(child)))
            || offsets.of(groupId).entrySet().stream()
                .anyMatch(
                    each ->
                        each.getKey().topicId().equals(topic.id())
                            && each.getValue().initialPartitionCount() > 0
                            && each.getValue().initialPartitionCount() <= child);
      }
    }
    return false;
  }

  /** True if a group that has committed elsewhere took up the topic when the child existed. */
  private boolean hasAddedLater(Group group, PartitionId child) {
    return group instanceof ConsumerGroup consumers
        && consumers.foundAtSubscription(child)
        && offsets.hasAny(group.groupId());
  }

  private List<CommittedOffset> all(ClusterImage image, FetchOffsets request) {
    Set<PartitionId> partitions = new LinkedHashSet<>(offsets.of(request.groupId()).keySet());
    if (request.requireStable()) {
      partitions.addAll(offsets.unstable(request.groupId()));
    }
    List<CommittedOffset> found = new ArrayList<>(partitions.size());
    for (PartitionId partition : partitions) {
      // Offsets of a deleted topic may still be stored until their tombstones are written; they are
      // left out.
      image
          .topic(partition.topicId())
          .map(topic -> new TopicPartition(topic.name(), partition.partition()))
          .ifPresent(name -> found.add(find(request, name, partition)));
    }
    found.addAll(unreadChildren(image, request.groupId(), partitions));
    return found;
  }

  /**
   * The starts of the children that splits have added to a group's partitions. Its lag and its
   * backup need them while it is stopped.
   */
  private List<CommittedOffset> unreadChildren(
      ClusterImage image, String groupId, Set<PartitionId> stored) {
    List<TopicImage> splitTopics =
        stored.stream()
            .map(PartitionId::topicId)
            .distinct()
            .flatMap(id -> image.topic(id).stream())
            .filter(topic -> !topic.splits().isEmpty())
            .toList();
    List<CommittedOffset> starts = new ArrayList<>();
    for (TopicImage topic : splitTopics) {
      for (int child = 0; child < topic.partitions().size(); child++) {
        TopicPartition name = new TopicPartition(topic.name(), child);
        if (!stored.contains(topic.partitionId(child))
            && topic.splits().ancestorsOf(child).stream()
                .anyMatch(each -> stored.contains(topic.partitionId(each.partition())))
            && isNewChild(image, groupId, name)) {
          starts.add(atZero(name));
        }
      }
    }
    return starts;
  }

  private CommittedOffset find(
      FetchOffsets request, TopicPartition name, @Nullable PartitionId partition) {
    if (partition == null) {
      return none(name, GroupError.NONE);
    }
    if (request.requireStable() && offsets.unstable(request.groupId()).contains(partition)) {
      return none(name, GroupError.of(ErrorCode.UNSTABLE_OFFSET_COMMIT));
    }
    OffsetCommitValue value = offsets.find(request.groupId(), partition);
    return value == null
        ? none(name, GroupError.NONE)
        : new CommittedOffset(
            name, value.offset(), value.leaderEpoch(), value.metadata(), GroupError.NONE);
  }

  private static CommittedOffset atZero(TopicPartition name) {
    return new CommittedOffset(name, 0, NONE, "", GroupError.NONE);
  }

  private static CommittedOffset none(TopicPartition name, GroupError error) {
    return new CommittedOffset(name, NONE, NONE, "", error);
  }
}
