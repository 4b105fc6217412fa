package io.millrace.group;

import io.millrace.group.GroupRecord.FirstDeliveryStored;
import io.millrace.group.GroupRecord.FirstSubscription;
import io.millrace.group.GroupRecord.FirstSubscriptionStored;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StartRule;
import io.millrace.model.StartRule.Asked;
import io.millrace.model.StartRule.Origin;
import io.millrace.model.StartRule.Position;
import io.millrace.model.StartRule.Start;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest.FindOrigins;
import io.millrace.model.group.GroupRequest.NoteDeliveries;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.TopicSplits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The facts that {@link StartRule} needs of a group or a queue: which partitions and topics are
 * newer than it. They come from its age, its first subscriptions and its commits.
 */
final class PartitionOrigins {
  /**
   * The time for which a group without any commit keeps a stored start that it has used. It
   * outlasts its first rebalances, and the session of a member that crashes before its first
   * commit.
   */
  private static final long FIRST_RUN_MS = 60_000;

  private final Groups groups;
  private final Offsets offsets;
  private final GroupAges ages;
  private final FirstSubscriptions subscriptions;
  private final FirstDeliveries deliveries;
  private final GroupGrowth growth;

  PartitionOrigins(
      Groups groups,
      Offsets offsets,
      GroupAges ages,
      FirstSubscriptions subscriptions,
      FirstDeliveries deliveries,
      GroupGrowth growth) {
    this.groups = groups;
    this.offsets = offsets;
    this.ages = ages;
    this.subscriptions = subscriptions;
    this.deliveries = deliveries;
    this.growth = growth;
  }

  /** The stored past of one group, with what a request says of its subscription. */
  private final class Past {
    private final String groupId;
    private final String pattern;
    private final Predicate<TopicImage> isNewer;
    private final Map<TopicId, Integer> committedCounts = new HashMap<>();

    Past(String groupId, String pattern) {
      this.groupId = groupId;
      this.pattern = pattern;
      this.isNewer = ages.newTopicsOf(groupId);
      offsets
          .of(groupId)
          .forEach(
              (partition, value) -> {
                if (value.initialPartitionCount() > 0) {
                  committedCounts.merge(
                      partition.topicId(), value.initialPartitionCount(), Math::min);
                }
              });
    }

    boolean isAwaited(TopicImage topic) {
      return isNewer.test(topic) && subscriptions.isAwaited(groupId, topic, pattern);
    }

    Origin originOf(TopicImage topic, int partition) {
      if (partition >= committedCounts.getOrDefault(topic.id(), Integer.MAX_VALUE)
          || subscriptions
              .to(groupId, topic)
              .filter(first -> partition >= first.partitionCount())
              .isPresent()) {
        return Origin.ADDED;
      }
      return isAwaited(topic)
          ? Origin.AWAITED_TOPIC
          : isNewer.test(topic) ? Origin.NEWER_TOPIC : Origin.OLD;
    }
  }

  GroupReply.Origins find(GroupBatch batch, FindOrigins request) {
    ClusterImage image = batch.image();
    String groupId = request.groupId();
    if (image.version() < request.imageVersion()) {
      return GroupReply.Origins.refused(
          new GroupError(
              ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
              "the coordinator's metadata is older than the reader's; retry shortly"));
    }
    Past past = new Past(groupId, request.pattern());
    List<GroupReply.PartitionOrigin> found = new ArrayList<>();
    for (PartitionId partition : request.partitions()) {
      TopicImage topic = image.topic(partition.topicId()).orElse(null);
      if (topic == null) {
        return GroupReply.Origins.refused(GroupError.of(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
      }
      found.add(describe(batch, past, topic, partition));
    }
    GroupError unstored = store(batch, request, past);
    // A reader that begins partitions has been accepted, and can go on.
    if (unstored.isError() && request.partitions().isEmpty()) {
      return GroupReply.Origins.refused(new GroupError(ErrorCode.THROTTLED, unstored.reason()));
    }
    boolean wantsEnds = request.partitions().isEmpty() && request.ends().isEmpty();
    return new GroupReply.Origins(
        GroupError.NONE, found, wantsEnds ? withoutEnds(image, request, past) : List.of());
  }

  /**
   * A group with a commit anywhere keeps each stored start until that partition has one. Any other
   * group may never commit, and keeps it only for its first run.
   */
  private GroupReply.PartitionOrigin describe(
      GroupBatch batch, Past past, TopicImage topic, PartitionId partition) {
    String groupId = past.groupId;
    Origin origin = past.originOf(topic, partition.partition());
    if (origin == Origin.AWAITED_TOPIC && subscriptions.isReplaced(groupId, topic)) {
      origin = Origin.REPLACED_TOPIC;
    }
    FirstSubscription first = subscriptions.to(groupId, topic).orElse(null);
    Long deliveredMs = deliveries.find(groupId, partition);
    long start = -1;
    long usedMs = -1;
    if (first != null && partition.partition() < first.endOffsets().size()) {
      start = first.endOffsets().get(partition.partition());
      usedMs = first.begunMs();
    } else if (deliveredMs != null) {
      start = 0;
      usedMs = deliveredMs;
    }
    boolean isKept =
        offsets.hasAny(groupId) || usedMs < 0 || batch.stampMs() - usedMs < FIRST_RUN_MS;
    return new GroupReply.PartitionOrigin(
        origin, offsets.find(groupId, partition) != null, start, isKept);
  }

  /** Stores the first deliveries of a group without commits. */
  GroupReply.Done note(GroupBatch batch, NoteDeliveries request) {
    String groupId = request.groupId();
    if (offsets.hasAny(groupId) || !ages.has(groupId)) {
      return new GroupReply.Done(GroupError.NONE);
    }
    List<PartitionId> first =
        request.partitions().stream().filter(id -> deliveries.find(groupId, id) == null).toList();
    GroupError error = growth.check(groupId, first.size() * GroupSizes.ENTRY_BYTES);
    if (!error.isError()) {
      first.forEach(id -> batch.append(new FirstDeliveryStored(groupId, id, batch.stampMs())));
    }
    return new GroupReply.Done(error);
  }

  /** The partitions in which a member would start at the end. */
  private List<PartitionId> withoutEnds(ClusterImage image, FindOrigins request, Past past) {
    return request.topics().stream()
        .flatMap(name -> image.topic(new TopicName(name)).stream())
        .filter(topic -> !past.isNewer.test(topic) && !past.committedCounts.containsKey(topic.id()))
        .filter(
            topic ->
                subscriptions
                    .to(request.groupId(), topic)
                    .map(first -> !first.isBegun() && first.endOffsets().isEmpty())
                    .orElse(true))
        .flatMap(
            topic -> IntStream.range(0, topic.partitions().size()).mapToObj(topic::partitionId))
        .toList();
  }

  /** Stores what is new in a subscription, or returns why there is no memory for it. */
  private GroupError store(GroupBatch batch, FindOrigins request, Past past) {
    String groupId = request.groupId();
    List<FirstSubscriptionStored> records = subscriptions.changes(batch, request, past::isAwaited);
    long bytes = records.stream().mapToLong(each -> GroupSizes.of(each.to(), each.value())).sum();
    GroupError error = growth.check(groupId, bytes);
    if (!error.isError()) {
      ages.onUse(batch, groupId, request.imageVersion());
      records.forEach(batch::append);
    }
    return error;
  }

  /**
   * True if a group without an offset in the child of a split starts there at offset 0. Kafka's
   * consumers would start at its end by default, and skip records. A consumer may know the child
   * before this node does.
   */
  boolean startsChildAtZero(ClusterImage image, String groupId, TopicPartition name) {
    TopicImage topic = image.topic(name.topic()).orElse(null);
    if (topic == null) {
      return false;
    }
    int child = name.partition();
    for (TopicSplits.Split split : topic.splits().all()) {
      if (child / split.parents() == 1) {
        Origin origin =
            subscriptions.to(groupId, topic).isEmpty() && readsSince(groupId, topic, split, child)
                ? Origin.ADDED
                : new Past(groupId, "").originOf(topic, child);
        return StartRule.decide(Position.NONE, origin, Asked.POLICY) == Start.OFFSET_ZERO;
      }
    }
    return false;
  }

  /** True if a group that stores no subscriptions, as Kafka's, has read since before a split. */
  private boolean readsSince(String groupId, TopicImage topic, TopicSplits.Split split, int child) {
    Group group = groups.find(groupId);
    if (group == null || !group.hasMembers() || !group.isSubscribedTo(topic.name())) {
      return false;
    }
    // One that has committed elsewhere may have taken up the topic when the child existed.
    boolean hasAddedLater =
        group instanceof ConsumerGroup consumers
            && consumers.foundAtSubscription(topic.partitionId(child))
            && offsets.hasAny(groupId);
    return ages.precedes(groupId, topic.id(), split) && !hasAddedLater;
  }
}
