package io.millrace.verticle.shard;

import io.millrace.log.LogTask;
import io.millrace.log.keys.KeyBlock;
import io.millrace.log.keys.NodeKeyIndexes;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.partition.KeyIndex;
import io.millrace.partition.Partition;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The scheduler of a shard's key indexes: opens and closes them as their topics' settings say, and
 * runs their reads on the read pool. An index follows its log at the next tick, or at once if a
 * lookup waits for it. Partitions without an index are not known here.
 *
 * <p>Threading: the shard's thread.
 */
final class KeyIndexScheduler implements ShardListener {
  private final NodeKeyIndexes node;
  private final Tasks tasks;
  private final TimeSource time;
  private final Predicate<PartitionId> isCompacting;
  private final Set<Partition> watched = new HashSet<>();
  private final Set<Partition> changed = new LinkedHashSet<>();
  private final Set<Partition> due = new LinkedHashSet<>();
  private boolean isReadingDue;

  /**
   * @param isCompacting whether a compaction of the partition has begun and not ended
   */
  KeyIndexScheduler(
      NodeKeyIndexes node, Tasks tasks, TimeSource time, Predicate<PartitionId> isCompacting) {
    this.node = node;
    this.tasks = tasks;
    this.time = time;
    this.isCompacting = isCompacting;
  }

  @Override
  public void onFollowed(HostedPartition followed, PartitionImage image) {
    Partition partition = followed.partition();
    KeyIndex index = partition.keyIndex();
    boolean isEnabled = partition.settings().get(TopicSettings.KEY_INDEX_ENABLE);
    if (isEnabled && index == null) {
      KeyIndex.open(partition, node, time);
      changed.add(partition);
      if (watched.add(partition)) {
        partition.whenChanged(() -> onChanged(partition));
      }
    } else if (!isEnabled && index != null) {
      index.close();
    }
  }

  private void onChanged(Partition partition) {
    if (partition.keyIndex() != null) {
      changed.add(partition);
    }
  }

  @Override
  public void onClosing(HostedPartition closing) {
    KeyIndex index = closing.partition().keyIndex();
    if (index != null) {
      index.close();
    }
    watched.remove(closing.partition());
  }

  @Override
  public void onTick() {
    if (!changed.isEmpty()) {
      due.addAll(changed);
      changed.clear();
      readDue();
    }
  }

  /** Reads for one index at a time, so that consumers get the rest of the pool. */
  private void readDue() {
    while (!isReadingDue && !due.isEmpty()) {
      Partition next = due.iterator().next();
      due.remove(next);
      isReadingDue = read(next, () -> isReadingDue = false);
    }
  }

  /** Starts the read for which lookups wait, unless it is running. */
  void readForLookups(Partition partition) {
    read(partition, () -> {});
  }

  /** Starts the next read of a partition's index; false if it has none to do now. */
  private boolean read(Partition partition, Runnable whenDone) {
    KeyIndex index = partition.keyIndex();
    if (index == null) {
      return false;
    }
    boolean isUnsettled = index.maintain();
    // A compaction from before the index may remove a key's record and tombstone between two reads.
    boolean waits = !index.isBuilt() && isCompacting.test(partition.id());
    if (isUnsettled || waits) {
      changed.add(partition);
    }
    LogTask<KeyBlock> task = waits ? null : index.nextRead().orElse(null);
    if (task != null) {
      tasks.run(
          Tasks.Pool.READ,
          task,
          block -> {
            whenDone.run();
            index.onRead(block);
            proceed(partition, index);
          },
          failure -> {
            whenDone.run();
            index.onReadFailed(failure);
            proceed(partition, index);
          });
    }
    return task != null;
  }

  private void proceed(Partition partition, KeyIndex index) {
    if (index.hasLookups()) {
      readForLookups(partition);
    } else {
      due.add(partition);
    }
    readDue();
  }
}
