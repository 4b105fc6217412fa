package io.millrace.group;

import io.millrace.model.PartitionId;
import io.millrace.model.config.GroupSettings;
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
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The expiry of committed offsets: deletes them {@code offsets.retention.minutes} after they were
 * last in use, or when their topic is deleted, and deletes groups that have neither members nor
 * offsets left. An offset that an open transaction is about to replace is in use: its tombstone
 * would be later than the new offset, and delete it as well.
 *
 * <p>If nobody has set that retention, it applies only to the {@link AbandonedGroups}.
 */
final class OffsetExpiry {
  private static final long NEVER = Long.MAX_VALUE;
  private static final long BUILT_IN_MS =
      TimeUnit.MINUTES.toMillis(GroupSettings.OFFSETS_RETENTION_MINUTES.defaultValue());

  private final Groups groups;
  private final Offsets offsets;
  private final GroupAges ages;
  private final GroupConfig config;
  private final AbandonedGroups abandoned;
  private final Timers.Timer nextCheck;

  OffsetExpiry(
      Groups groups,
      Offsets offsets,
      GroupAges ages,
      GroupContext context,
      GroupDependencies parts) {
    this.abandoned = new AbandonedGroups(groups, offsets, ages, parts);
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
    abandoned.announce(allGroupIds());
    scheduleNext(batch);
  }

  void close() {
    abandoned.close();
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
    // The built-in value of a node that has none keeps more than a shorter one of this node.
    boolean isGiven =
        config.isOffsetsRetentionGiven()
            && (retentionMs != BUILT_IN_MS || config.offsetsRetentionMs() == BUILT_IN_MS);
    Set<String> all = allGroupIds();
    Set<String> expiring = isGiven ? all : abandoned.choose(all, batch.judgeMs(), retentionMs);
    boolean isShort = abandoned.isMemoryShort();
    for (String groupId : all) {
      Group group = groups.find(groupId);
      boolean expires = expiring.contains(groupId);
      boolean isActive = group != null && group.hasMembers();
      checkGroup(
          batch,
          groupId,
          expires ? retentionMs : NEVER,
          expires || (isShort && isActive) ? retentionMs : NEVER);
    }
    scheduleNext(batch);
  }

  private Set<String> allGroupIds() {
    Set<String> groupIds = new HashSet<>(offsets.groupIds());
    groupIds.addAll(ages.groupIds());
    groups.all().forEach(group -> groupIds.add(group.groupId()));
    return groupIds;
  }

  /**
   * @param subscriptionsMs the retention of subscriptions to topics that are missing or unread
   */
  private void checkGroup(
      GroupBatch batch, String groupId, long retentionMs, long subscriptionsMs) {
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
    ages.expireMissingTopics(batch, groupId, subscriptionsMs);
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
    OptionalLong unusedSinceMs = unusedSinceMs(group, position);
    return unusedSinceMs.isPresent() && nowMs - unusedSinceMs.getAsLong() >= retentionMs;
  }

  /** The time of an offset's last use; empty while it is in use. */
  static OptionalLong unusedSinceMs(@Nullable Group group, OffsetCommitValue position) {
    if (group == null) {
      return OptionalLong.of(position.commitTimestampMs());
    }
    return group.hasMembers() && group.isSubscribedTo(position.topic())
        ? OptionalLong.empty()
        : group.offsetRules().unusedSinceMs(position);
  }

  private void scheduleNext(GroupBatch batch) {
    nextCheck.startAt(GroupContext.after(batch, config.offsetsCheckIntervalMs()));
  }
}
