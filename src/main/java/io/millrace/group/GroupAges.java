package io.millrace.group;

import io.millrace.group.GroupRecord.GroupAge;
import io.millrace.group.GroupRecord.GroupAgeStored;
import io.millrace.model.TopicId;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.TopicSplits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The ages of groups, which tell the topics that were created after a group began. Such a topic has
 * no history for the group, so a queue or a member of the stream protocol reads all of it.
 *
 * <p>A group whose only topic is deleted loses its offsets, and then its other records. It would
 * take a new topic of that name for an old one. So its age is kept for the offsets' retention.
 */
final class GroupAges {
  private static final long IN_USE = -1;

  private final Offsets offsets;
  private final Map<String, GroupAge> byGroup = new HashMap<>();
  private final FirstSubscriptions subscriptions;
  private final FirstDeliveries deliveries;
  private long sizeBytes;

  GroupAges(Offsets offsets, FirstSubscriptions subscriptions, FirstDeliveries deliveries) {
    this.deliveries = deliveries;
    this.offsets = offsets;
    this.subscriptions = subscriptions;
  }

  void replay(GroupAgeStored record) {
    String groupId = record.groupId();
    GroupAge age = record.value();
    GroupAge before = age == null ? byGroup.remove(groupId) : byGroup.put(groupId, age);
    sizeBytes += GroupSizes.of(groupId, age) - GroupSizes.of(groupId, before);
  }

  long sizeBytes() {
    return sizeBytes;
  }

  Set<String> groupIds() {
    return Set.copyOf(byGroup.keySet());
  }

  boolean has(String groupId) {
    return byGroup.containsKey(groupId);
  }

  /** The test for the topics that were created after a group began; none for an unknown group. */
  Predicate<TopicImage> newTopicsOf(String groupId) {
    GroupAge age = ageOf(groupId, Long.MAX_VALUE);
    Set<TopicId> dropped = Set.copyOf(age.droppedTopics());
    return topic -> topic.createdVersion() > age.imageVersion() && !dropped.contains(topic.id());
  }

  /** True if a group began before a split of a topic, and has dropped no offsets there. */
  boolean precedes(String groupId, TopicId topic, TopicSplits.Split split) {
    GroupAge age = ageOf(groupId, Long.MAX_VALUE);
    return split.finishedVersion() > age.imageVersion() && !age.droppedTopics().contains(topic);
  }

  /** Without a stored age, a group's oldest offset shows that it existed then. */
  private GroupAge ageOf(String groupId, long latestVersion) {
    GroupAge age = byGroup.get(groupId);
    if (age != null) {
      return age;
    }
    long version =
        offsets.of(groupId).values().stream()
            .mapToLong(OffsetCommitValue::imageVersion)
            .reduce(latestVersion, Math::min);
    return new GroupAge(version, IN_USE, List.of());
  }

  /** Stores the age of a group that has a member, unless it is stored. */
  void onMember(GroupBatch batch, String groupId) {
    onUse(batch, groupId, batch.image().version());
  }

  /** The same for a subscription in this image, which may have been refused. */
  void onUse(GroupBatch batch, String groupId, long imageVersion) {
    GroupAge stored = byGroup.get(groupId);
    if (stored == null || stored.idleSinceMs() != IN_USE) {
      GroupAge age = ageOf(groupId, imageVersion);
      store(batch, groupId, new GroupAge(age.imageVersion(), IN_USE, age.droppedTopics()));
    }
  }

  /**
   * Makes topics old for a group whose offsets in them are deleted or have expired. Its next member
   * then begins where its subscription says.
   */
  void onOffsetsDropped(GroupBatch batch, String groupId, Stream<TopicId> topicIds) {
    GroupAge age = byGroup.get(groupId);
    if (age == null) {
      return;
    }
    ClusterImage image = batch.image();
    List<TopicImage> topics = topicIds.distinct().flatMap(id -> image.topic(id).stream()).toList();
    topics.forEach(topic -> subscriptions.delete(batch, groupId, topic));
    List<TopicId> added =
        topics.stream()
            .filter(
                newTopicsOf(groupId)
                    .or(
                        topic ->
                            topic.splits().all().stream()
                                .anyMatch(split -> precedes(groupId, topic.id(), split))))
            .map(TopicImage::id)
            .toList();
    if (!added.isEmpty()) {
      Stream<TopicId> kept =
          age.droppedTopics().stream().filter(id -> !image.deletedTopics().contains(id));
      store(
          batch,
          groupId,
          new GroupAge(age.imageVersion(), IN_USE, Stream.concat(kept, added.stream()).toList()));
    }
  }

  /** Deletes what a group remembers of topics that have been missing or unread for so long. */
  void expireMissingTopics(GroupBatch batch, String groupId, long retentionMs) {
    subscriptions.expire(batch, groupId, retentionMs);
    boolean hasCommits = offsets.hasAny(groupId);
    deliveries.delete(
        batch,
        groupId,
        each -> hasCommits || batch.image().deletedTopics().contains(each.topicId()));
  }

  /** Since when a group has had neither members nor offsets; empty if it has, or has no age. */
  OptionalLong idleSinceMs(String groupId) {
    GroupAge age = byGroup.get(groupId);
    return age == null || age.idleSinceMs() == IN_USE
        ? OptionalLong.empty()
        : OptionalLong.of(age.idleSinceMs());
  }

  /** Starts or ends the retention of the age of a group that has neither members nor offsets. */
  void onIdle(GroupBatch batch, String groupId, long retentionMs) {
    GroupAge age = byGroup.get(groupId);
    if (age != null && age.idleSinceMs() == IN_USE) {
      store(batch, groupId, new GroupAge(age.imageVersion(), batch.stampMs(), age.droppedTopics()));
    } else if (age != null && batch.judgeMs() - age.idleSinceMs() >= retentionMs) {
      delete(batch, groupId);
    }
  }

  void delete(GroupBatch batch, String groupId) {
    subscriptions.deleteAll(batch, groupId);
    deliveries.delete(batch, groupId, each -> true);
    if (has(groupId)) {
      batch.append(new GroupAgeStored(groupId, null));
    }
  }

  private static void store(GroupBatch batch, String groupId, GroupAge age) {
    batch.append(new GroupAgeStored(groupId, age));
  }
}
