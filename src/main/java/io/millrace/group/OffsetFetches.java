package io.millrace.group;

import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicPartition;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupReply.CommittedOffset;
import io.millrace.model.group.GroupRequest.FetchOffsets;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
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
  private final PartitionOrigins origins;

  OffsetFetches(Groups groups, Offsets offsets, PartitionOrigins origins) {
    this.origins = origins;
    this.groups = groups;
    this.offsets = offsets;
  }

  void fetch(GroupBatch batch, long requestId, FetchOffsets request) {
    Group group = groups.find(request.groupId());
    GroupError refusal = group == null ? GroupError.NONE : group.offsetRules().checkFetch(request);
    List<CommittedOffset> found = refusal.isError() ? List.of() : found(batch.image(), request);
    batch.reply(requestId, new GroupReply.OffsetsFetched(refusal, found));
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
              && origins.startsChildAtZero(image, request.groupId(), one);
      found.add(startsAtZero ? atZero(one) : stored);
    }
    return found;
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
            && origins.startsChildAtZero(image, groupId, name)) {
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
