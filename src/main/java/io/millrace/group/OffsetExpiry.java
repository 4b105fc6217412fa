package io.millrace.group;

import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.config.OwnShareSettings;
import io.millrace.model.image.ClusterRetention;
import io.millrace.model.image.ImageChanges;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The expiry of committed offsets: deletes them {@code offsets.retention.minutes} after they were
 * last in use, or when their topic is deleted, and deletes groups that have neither members nor
 * offsets left. An offset that an open transaction is about to replace is in use: its tombstone
 * would be later than the new offset, and delete it as well.
 */
final class OffsetExpiry {
  private final Groups groups;
  private final Offsets offsets;
  private final GroupAges ages;
  private final GroupConfig config;
  private final Timers.Timer nextCheck;

  OffsetExpiry(Groups groups, Offsets offsets, GroupAges ages, GroupContext context) {
    this.ages = ages;
    this.groups = groups;
    this.offsets = offsets;
    this.config = context.config();
    this.nextCheck = context.timers().newTimer(this::check);
  }

  /**
   * Begins after loading, and first deletes offsets of topics that were deleted in the meantime.
   */
  void start(GroupBatch batch) {
    deleteOrphans(batch);
    scheduleNext(batch);
  }

  private void deleteOrphans(GroupBatch batch) {
    offsets.forEachOrphan(
        batch.image(), (groupId, partition) -> Offsets.delete(batch, groupId, partition));
  }

  /** Deletes the offsets of topics that were deleted. */
  void onImage(GroupBatch batch, ImageChanges changes) {
    for (TopicImage topic : changes.deleted()) {
      if (!batch.image().deletedTopics().contains(topic.id())) {
        continue; // The metadata has lost it, and may get it back.
      }
      for (String groupId : offsets.groupIds()) {
        for (int partition = 0; partition < topic.partitions().size(); partition++) {
          PartitionId id = topic.partitionId(partition);
          if (offsets.has(groupId, id)) {
            Offsets.delete(batch, groupId, id);
          }
        }
      }
    }
  }

  private void check(GroupBatch batch) {
    long retentionMs =
        new ClusterRetention(batch.image()).offsetsRetentionMs(config.offsetsRetentionMs());
    for (String groupId : allGroupIds()) {
      checkGroup(batch, groupId, retentionMs);
    }
    scheduleNext(batch);
  }

  private Set<String> allGroupIds() {
    Set<String> groupIds = new HashSet<>(offsets.groupIds());
    groupIds.addAll(ages.groupIds());
    groups.all().forEach(group -> groupIds.add(group.groupId()));
    return groupIds;
  }

  private void checkGroup(GroupBatch batch, String groupId, long retentionMs) {
    Group group = groups.find(groupId);
    Map<PartitionId, OffsetCommitValue> positions = offsets.of(groupId);
    Set<PartitionId> unstable = offsets.unstable(groupId);
    // Without its position, "queue requeue" would run finished jobs again.
    boolean expires = !groupId.endsWith(OwnShareSettings.REQUEUE_SUFFIX);
    List<PartitionId> expired = new ArrayList<>();
    positions.forEach(
        (partition, position) -> {
          if (Offsets.isOrphan(batch.image(), partition)
              || (!unstable.contains(partition)
                  && expires
                  && isExpired(group, position, batch.judgeMs(), retentionMs))) {
            expired.add(partition);
          }
        });
    expired.forEach(partition -> Offsets.delete(batch, groupId, partition));
    ages.expireMissingTopics(batch, groupId, retentionMs);
    if ((group != null && (group.hasMembers() || group.isKeptEmpty()))
        || expired.size() < positions.size()
        || !unstable.isEmpty()) {
      ages.onOffsetsDropped(batch, groupId, expired.stream().map(PartitionId::topicId));
      return;
    }
    if (expired.stream().allMatch(partition -> Offsets.isOrphan(batch.image(), partition))) {
      ages.onIdle(batch, groupId, retentionMs);
    } else {
      ages.delete(batch, groupId);
    }
    if (group != null) {
      group.delete(batch);
    }
  }

  private static boolean isExpired(
      @Nullable Group group, OffsetCommitValue position, long nowMs, long retentionMs) {
    TopicName topic = position.topic();
    if (group != null && group.hasMembers() && group.isSubscribedTo(topic)) {
      return false;
    }
    OptionalLong unusedSinceMs =
        group == null
            ? OptionalLong.of(position.commitTimestampMs())
            : group.offsetRules().unusedSinceMs(position);
    return unusedSinceMs.isPresent() && nowMs - unusedSinceMs.getAsLong() >= retentionMs;
  }

  private void scheduleNext(GroupBatch batch) {
    nextCheck.startAt(GroupContext.after(batch, config.offsetsCheckIntervalMs()));
  }
}
