package io.millrace.group;

import io.millrace.model.PartitionId;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.ImageChanges;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The committed offsets of all groups, and those in open transactions, built by replaying records.
 * They are kept by topic id: a topic that was deleted and created again does not inherit them.
 */
final class Offsets {
  private final Map<String, Map<PartitionId, OffsetCommitValue>> byGroup = new HashMap<>();
  private final PendingOffsets pending = new PendingOffsets();
  private long committedBytes;

  void replay(GroupRecord.OffsetCommitted record) {
    pending.forget(record.groupId(), record.partition());
    put(record);
  }

  private void put(GroupRecord.OffsetCommitted record) {
    OffsetCommitValue value = record.value();
    if (value != null) {
      OffsetCommitValue before =
          byGroup.computeIfAbsent(record.groupId(), this::newTable).put(record.partition(), value);
      committedBytes += GroupSizes.of(value) - GroupSizes.of(before);
      return;
    }
    Map<PartitionId, OffsetCommitValue> positions = byGroup.get(record.groupId());
    if (positions != null) {
      committedBytes -= GroupSizes.of(positions.remove(record.partition()));
      if (positions.isEmpty()) {
        byGroup.remove(record.groupId());
        committedBytes -= GroupSizes.ofOffsets(record.groupId());
      }
    }
  }

  private Map<PartitionId, OffsetCommitValue> newTable(String groupId) {
    committedBytes += GroupSizes.ofOffsets(groupId);
    return new HashMap<>();
  }

  /** An estimate of the heap that all offsets take. */
  long sizeBytes() {
    return committedBytes + pending.sizeBytes();
  }

  /** The part of that in open transactions. */
  long pendingBytes() {
    return pending.sizeBytes();
  }

  /** Replays an offset that takes effect if the producer's transaction commits. */
  void replayPending(long producerId, GroupRecord.OffsetCommitted record) {
    OffsetCommitValue value = record.value();
    if (value == null) {
      throw new IllegalStateException("a transaction deletes an offset of " + record.groupId());
    }
    pending.add(producerId, record.groupId(), record.partition(), value);
  }

  /** Replays the end of the producer's transaction. */
  void replayEnd(long producerId, boolean isCommit) {
    pending.end(producerId, isCommit).forEach(this::put);
  }

  /** The partitions whose offset depends on open transactions; read-only. */
  Set<PartitionId> unstable(String groupId) {
    return pending.partitions(groupId);
  }

  /** All committed offsets of the group; read-only. */
  Map<PartitionId, OffsetCommitValue> of(String groupId) {
    return Collections.unmodifiableMap(byGroup.getOrDefault(groupId, Map.of()));
  }

  @Nullable OffsetCommitValue find(String groupId, PartitionId partition) {
    Map<PartitionId, OffsetCommitValue> positions = byGroup.get(groupId);
    return positions == null ? null : positions.get(partition);
  }

  /** Whether the group has an offset in the partition, committed or not. */
  boolean has(String groupId, PartitionId partition) {
    return find(groupId, partition) != null || unstable(groupId).contains(partition);
  }

  boolean hasAny(String groupId) {
    return byGroup.containsKey(groupId) || pending.groupIds().contains(groupId);
  }

  /** The groups that have offsets, committed or not. */
  Set<String> groupIds() {
    Set<String> all = new HashSet<>(byGroup.keySet());
    all.addAll(pending.groupIds());
    return all;
  }

  /**
   * Stores the former partition count of a grown topic for the groups whose offsets lack one. One
   * offset per group is enough. An unstable one is left alone, since its record would override the
   * transaction's offset.
   *
   * @param olderVersion of the image before the change
   */
  void onTopicChanged(GroupBatch batch, ImageChanges.Change change, long olderVersion) {
    int count = change.before().partitions().size();
    if (change.now().partitions().size() <= count) {
      return;
    }
    for (String groupId : byGroup.keySet()) {
      for (int index = 0; index < count; index++) {
        PartitionId partition = change.before().partitionId(index);
        OffsetCommitValue value = find(groupId, partition);
        if (value != null
            && value.initialPartitionCount() == 0
            && value.imageVersion() <= olderVersion
            && !unstable(groupId).contains(partition)) {
          batch.append(
              new GroupRecord.OffsetCommitted(
                  groupId, partition, value.withInitialPartitionCount(count)));
          break;
        }
      }
    }
  }

  /** Appends tombstones for all offsets of the group, also in open transactions. */
  void deleteAll(GroupBatch batch, String groupId) {
    Set<PartitionId> all = new LinkedHashSet<>(of(groupId).keySet());
    all.addAll(unstable(groupId));
    all.forEach(partition -> delete(batch, groupId, partition));
  }

  static void delete(GroupBatch batch, String groupId, PartitionId partition) {
    batch.append(new GroupRecord.OffsetCommitted(groupId, partition, null));
  }

  /** Calls this for each offset whose topic is known to have been deleted. */
  void forEachOrphan(ClusterImage image, BiConsumer<String, PartitionId> orphan) {
    byGroup.forEach(
        (groupId, positions) ->
            positions.forEach(
                (partition, position) -> {
                  if (isOrphan(image, partition)) {
                    orphan.accept(groupId, partition);
                  }
                }));
  }

  /** Whether the topic was deleted. An image that only lacks it may be an old or a restored one. */
  static boolean isOrphan(ClusterImage image, PartitionId partition) {
    return image.deletedTopics().contains(partition.topicId());
  }
}
