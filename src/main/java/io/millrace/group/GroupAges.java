package io.millrace.group;

import io.millrace.group.GroupRecord.GroupAge;
import io.millrace.group.GroupRecord.GroupAgeStored;
import io.millrace.model.Feature;
import io.millrace.model.PartitionId;
import io.millrace.model.image.TopicImage;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The ages of groups, which tell the topics that were created after a group began. Such a topic has
 * no history for the group, so a member of the stream protocol reads it from its first record.
 *
 * <p>A group whose only topic is deleted loses its offsets, and then its other records. It would
 * take a new topic of that name for an old one. So its age is kept for the offsets' retention.
 */
final class GroupAges {
  private static final long IN_USE = -1;

  private final Offsets offsets;
  private final Map<String, GroupAge> byGroup = new HashMap<>();
  private long sizeBytes;

  GroupAges(Offsets offsets) {
    this.offsets = offsets;
  }

  void replay(GroupAgeStored record) {
    String groupId = record.groupId();
    GroupAge age = record.value();
    GroupAge before = age == null ? byGroup.remove(groupId) : byGroup.put(groupId, age);
    sizeBytes += ((age == null ? 0 : 1) - (before == null ? 0 : 1)) * GroupSizes.ofAge(groupId);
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

  /**
   * The image version at which a group began; {@link Long#MAX_VALUE} for an unknown one. Without a
   * stored age, its oldest offset shows that it existed then.
   */
  long versionOf(String groupId) {
    GroupAge age = byGroup.get(groupId);
    return age != null
        ? age.imageVersion()
        : offsets.of(groupId).values().stream()
            .mapToLong(OffsetCommitValue::imageVersion)
            .min()
            .orElse(Long.MAX_VALUE);
  }

  /** Stores the age of a group that has a member, unless it is stored. */
  void onMember(GroupBatch batch, String groupId) {
    GroupAge age = byGroup.get(groupId);
    if ((age == null || age.idleSinceMs() != IN_USE)
        && batch.image().supports(Feature.NEW_TOPICS)) {
      store(batch, groupId, Math.min(versionOf(groupId), batch.image().version()), IN_USE);
    }
  }

  /**
   * Makes topics old for a group whose offsets in them are deleted or have expired. Its next member
   * then begins where its subscription says.
   */
  void onOffsetsDropped(GroupBatch batch, String groupId, Stream<PartitionId> partitions) {
    GroupAge age = byGroup.get(groupId);
    long newest =
        partitions
            .flatMap(partition -> batch.image().topic(partition.topicId()).stream())
            .mapToLong(TopicImage::createdVersion)
            .max()
            .orElse(0);
    if (age != null && newest > age.imageVersion()) {
      store(batch, groupId, newest, IN_USE);
    }
  }

  /** Starts or ends the retention of the age of a group that has neither members nor offsets. */
  void onIdle(GroupBatch batch, String groupId, long retentionMs) {
    GroupAge age = byGroup.get(groupId);
    if (age != null && age.idleSinceMs() == IN_USE) {
      store(batch, groupId, age.imageVersion(), batch.stampMs());
    } else if (age != null && batch.judgeMs() - age.idleSinceMs() >= retentionMs) {
      delete(batch, groupId);
    }
  }

  void delete(GroupBatch batch, String groupId) {
    if (has(groupId)) {
      batch.append(new GroupAgeStored(groupId, null));
    }
  }

  private static void store(GroupBatch batch, String groupId, long version, long idleSinceMs) {
    batch.append(new GroupAgeStored(groupId, new GroupAge(version, idleSinceMs)));
  }
}
