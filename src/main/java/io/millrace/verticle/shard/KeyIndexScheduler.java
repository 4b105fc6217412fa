package io.millrace.verticle.shard;

import io.millrace.log.LogTask;
import io.millrace.log.keys.KeyBlock;
import io.millrace.log.keys.NodeKeyIndexes;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.partition.KeyIndex;
import io.millrace.partition.Partition;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The scheduler of a shard's key indexes: opens and closes them as their topics' settings say, and
 * runs their reads on the read pool. An index follows its log at the next tick, or at once if a
 * lookup waits for it. Partitions without an index are not known here. The files of an index are
 * deleted when it is disabled, or when its replica has left the node.
 *
 * <p>Threading: the shard's thread.
 */
final class KeyIndexScheduler implements ShardListener {
  private static final Logger LOG = LoggerFactory.getLogger(KeyIndexScheduler.class);

  private final NodeKeyIndexes node;
  private final Tasks tasks;
  private final TimeSource time;
  private final Predicate<PartitionId> isCompacting;
  private final Predicate<PartitionId> isUnwanted;
  private final Set<Partition> watched = new HashSet<>();

  /** The partitions that may have files, and have no open index. */
  private final Set<PartitionId> unused = new HashSet<>();

  private final Set<Partition> changed = new LinkedHashSet<>();
  private final Set<Partition> due = new LinkedHashSet<>();
  private boolean isReadingDue;

  /**
   * @param isCompacting whether a compaction of the partition has begun and not ended
   * @param isUnwanted whether this shard is to delete the files of an index that is not open
   */
  KeyIndexScheduler(
      NodeKeyIndexes node,
      Tasks tasks,
      TimeSource time,
      Predicate<PartitionId> isCompacting,
      Predicate<PartitionId> isUnwanted) {
    this.node = node;
    this.tasks = tasks;
    this.time = time;
    this.isCompacting = isCompacting;
    this.isUnwanted = isUnwanted;
  }

  /**
   * The scheduler of a shard. A partition that is only offline or still opening keeps its files.
   */
  static KeyIndexScheduler of(
      ShardEnvironment shard, Tasks tasks, ShardPartitions partitions, ShardMaintenance upkeep) {
    KeyIndexScheduler scheduler =
        new KeyIndexScheduler(
            shard.keyIndexes(),
            tasks,
            shard.time(),
            upkeep::isCompacting,
            id -> isUnwanted(id, shard.self(), partitions.latestImage()));
    shard.keyIndexes().folder().used().stream()
        .filter(id -> id.shard(shard.shards()) == shard.shard())
        .forEach(scheduler.unused::add);
    return scheduler;
  }

  private static boolean isUnwanted(PartitionId id, NodeId self, ClusterImage image) {
    return image.version() > 0
        && (image.partition(id).filter(partition -> partition.replicas().contains(self)).isEmpty()
            || image
                .topic(id.topicId())
                .filter(topic -> topic.settings().get(TopicSettings.KEY_INDEX_ENABLE))
                .isEmpty());
  }

  @Override
  public void onFollowed(HostedPartition followed, PartitionImage image) {
    Partition partition = followed.partition();
    KeyIndex index = partition.keyIndex();
    boolean isEnabled = partition.settings().get(TopicSettings.KEY_INDEX_ENABLE);
    if (isEnabled && index == null) {
      KeyIndex.Host host =
          new KeyIndex.Host(
              tasks.on(Tasks.Pool.READ), tasks.on(Tasks.Pool.KEY_INDEX), () -> proceed(partition));
      KeyIndex.open(partition, node, time, host);
      unused.remove(partition.id());
      changed.add(partition);
      if (watched.add(partition)) {
        partition.whenChanged(() -> onChanged(partition));
      }
    } else if (!isEnabled) {
      close(partition);
    }
  }

  private void close(Partition partition) {
    KeyIndex index = partition.keyIndex();
    if (index != null) {
      index.close();
      if (node.folder().isUsedBy(partition.id())) {
        unused.add(partition.id());
      }
    }
  }

  private void onChanged(Partition partition) {
    if (partition.keyIndex() != null) {
      changed.add(partition);
    }
  }

  @Override
  public void onClosing(HostedPartition closing) {
    close(closing.partition());
    watched.remove(closing.partition());
  }

  @Override
  public void onUpkeepTick() {
    for (Partition partition : watched) {
      KeyIndex index = partition.keyIndex();
      if (index != null && index.maintain()) {
        changed.add(partition);
      }
    }
    node.trimCache();
    unused.stream().filter(isUnwanted).toList().forEach(this::delete);
  }

  private void delete(PartitionId id) {
    unused.remove(id);
    tasks.run(
        Tasks.Pool.KEY_INDEX,
        node.folder().deletion(id),
        done -> {},
        failure ->
            LOG.warn(
                "cannot delete {} before the next start: cause={}",
                node.folder().directoryOf(id),
                failure.toString()));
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
            proceed(partition);
          },
          failure -> {
            whenDone.run();
            index.onReadFailed(failure);
            proceed(partition);
          });
    }
    return task != null;
  }

  private void proceed(Partition partition) {
    KeyIndex index = partition.keyIndex();
    if (index != null && index.hasLookups()) {
      readForLookups(partition);
    } else {
      due.add(partition);
    }
    readDue();
  }
}
