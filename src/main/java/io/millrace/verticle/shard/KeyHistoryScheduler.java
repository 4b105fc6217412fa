package io.millrace.verticle.shard;

import io.millrace.log.KeyHistoryFolder;
import io.millrace.log.PartitionLog;
import io.millrace.log.history.KeyHistoryIndex;
import io.millrace.log.segment.SegmentedLog;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.LogSettings;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.partition.Partition;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The scheduler of a shard's key history indexes. Once a second it queues those whose log has
 * changed, and they take turns on the node's one thread for indexes. Nothing waits for them.
 *
 * <p>Threading: the shard's thread.
 */
final class KeyHistoryScheduler implements ShardListener {
  private static final Logger LOG = LoggerFactory.getLogger(KeyHistoryScheduler.class);
  private static final int RETRY_TICKS = 60;
  private static final int FULL_DISK_TICKS = 600;

  private final NodeId self;
  private final KeyHistoryFolder folder;
  private final KeyHistoryIndex.Sizes sizes;
  private final Tasks tasks;
  private final ShardPartitions partitions;
  private final Map<PartitionId, Indexed> indexes = new HashMap<>();
  private final Set<HostedPartition> watched = new HashSet<>();
  private final Set<Indexed> due = new LinkedHashSet<>();

  /** The partitions that may have files, and have no open index. */
  private final Set<PartitionId> unused = new HashSet<>();

  private boolean isUpdating;
  private int releases;
  private long ticks;
  private long pausedUntilTick;

  /** A partition with an index, and its log at the last tick. */
  private static final class Indexed {
    final HostedPartition hosted;
    final KeyHistoryIndex index;
    boolean hasChanged = true;
    boolean isIdle;
    long endOffset;
    long firstOffset;
    long pausedUntilTick;
    long meteredBytes;
    long meteredLogBytes;

    Indexed(HostedPartition hosted, KeyHistoryIndex index) {
      this.hosted = hosted;
      this.index = index;
    }

    void meter(long sizeBytes, long logBytes) {
      hosted.meters().onKeyHistoryResized(sizeBytes - meteredBytes, logBytes - meteredLogBytes);
      meteredBytes = sizeBytes;
      meteredLogBytes = logBytes;
    }
  }

  KeyHistoryScheduler(
      ShardEnvironment environment,
      KeyHistoryFolder folder,
      Tasks tasks,
      ShardPartitions partitions) {
    this.self = environment.self();
    this.folder = folder;
    this.sizes =
        KeyHistoryIndex.Sizes.of(environment.settings().get(LogSettings.DECOMPRESSION_MAX_BYTES));
    this.tasks = tasks;
    this.partitions = partitions;
    folder.foundAtStart().stream()
        .filter(id -> id.shard(environment.shards()) == environment.shard())
        .forEach(unused::add);
  }

  @Override
  public void onFollowed(HostedPartition followed, PartitionImage image) {
    Partition partition = followed.partition();
    PartitionId id = partition.id();
    if (!partition.settings().get(TopicSettings.KEY_HISTORY_ENABLE)) {
      close(followed);
    } else if (followed.keyHistory() == null && partition.log() instanceof SegmentedLog) {
      Indexed opened = new Indexed(followed, new KeyHistoryIndex(folder, id, sizes));
      followed.setKeyHistory(opened.index);
      indexes.put(id, opened);
      unused.remove(id);
      if (watched.add(followed)) {
        partition.whenChanged(() -> onChanged(id));
      }
    }
  }

  private void onChanged(PartitionId id) {
    Indexed changed = indexes.get(id);
    if (changed != null) {
      changed.hasChanged = true;
    }
  }

  @Override
  public void onClosing(HostedPartition closing) {
    close(closing);
    watched.remove(closing);
  }

  private void close(HostedPartition hosted) {
    Indexed closed = indexes.remove(hosted.partition().id());
    if (closed != null) {
      hosted.setKeyHistory(null);
      closed.meter(0, 0);
      due.remove(closed);
      unused.add(hosted.partition().id());
    }
  }

  @Override
  public void onUpkeepTick() {
    ticks++;
    for (Indexed each : indexes.values()) {
      PartitionLog log = each.hosted.partition().log();
      if (each.hasChanged
          || !each.isIdle
          || each.firstOffset != log.firstOffset()
          || each.index.needsRepair()
          || releases != folder.releases()
          || ticks % RETRY_TICKS == 0) {
        due.add(each);
      }
      each.hasChanged = false;
      each.isIdle = each.endOffset == log.endOffset();
      each.endOffset = log.endOffset();
      each.firstOffset = log.firstOffset();
    }
    unused.stream().filter(this::isUnwanted).toList().forEach(this::delete);
    updateNext();
  }

  /** A partition that is only offline or still opening keeps its files. */
  private boolean isUnwanted(PartitionId id) {
    ClusterImage image = partitions.latestImage();
    return image.version() > 0
        && (image.partition(id).filter(partition -> partition.replicas().contains(self)).isEmpty()
            || !image.hasKeyHistory(id.topicId()));
  }

  private void delete(PartitionId id) {
    unused.remove(id);
    tasks.run(
        Tasks.Pool.KEY_HISTORY,
        () -> {
          folder.delete(id);
          return id;
        },
        done -> {},
        failure ->
            LOG.warn(
                "cannot delete {} before the next start: cause={}",
                folder.directoryOf(id),
                failure.toString()));
  }

  private void updateNext() {
    if (releases != folder.releases()) {
      releases = folder.releases();
      pausedUntilTick = ticks + FULL_DISK_TICKS;
    }
    while (!isUpdating && !due.isEmpty()) {
      Indexed next = due.iterator().next();
      due.remove(next);
      KeyHistoryIndex.Source log = sourceOf(next);
      boolean mayWrite = ticks >= Math.max(pausedUntilTick, next.pausedUntilTick);
      if (log.segments().isEmpty()) {
        next.hasChanged = true;
      } else {
        isUpdating = true;
        tasks.run(
            Tasks.Pool.KEY_HISTORY,
            () -> next.index.update(log, mayWrite),
            hasMore -> onUpdated(next, hasMore),
            failure -> onFailed(next, failure));
      }
    }
  }

  private KeyHistoryIndex.Source sourceOf(Indexed indexed) {
    Partition partition = indexed.hosted.partition();
    // Only up to the last tick, or a busy log would get a small file at every turn.
    return new KeyHistoryIndex.Source(
        ((SegmentedLog) partition.log()).snapshots(0, 0, Integer.MAX_VALUE),
        Math.min(partition.highWatermark(), indexed.endOffset),
        partition.tier().keepsHistory() ? partition.logStartOffset() : Long.MAX_VALUE,
        partitions
            .latestImage()
            .partition(partition.id())
            .filter(image -> image.inSyncReplicas().contains(self))
            .isPresent(),
        indexed.isIdle);
  }

  private void onFailed(Indexed indexed, IOException failure) {
    TopicPartition name = indexed.hosted.partition().name();
    if (isOpen(indexed) && ticks >= indexed.pausedUntilTick) {
      LOG.warn(
          "cannot update the key history index, will retry: topic={} partition={} cause={}",
          name.topic(),
          name.partition(),
          failure.toString());
      indexed.pausedUntilTick = ticks + RETRY_TICKS;
    }
    onUpdated(indexed, false);
  }

  private static boolean isOpen(Indexed indexed) {
    return indexed.hosted.keyHistory() == indexed.index;
  }

  private void onUpdated(Indexed indexed, boolean hasMore) {
    isUpdating = false;
    if (isOpen(indexed)) {
      indexed.meter(indexed.index.sizeBytes(), indexed.index.indexedBytes());
      if (hasMore) {
        due.add(indexed);
      }
    }
    updateNext();
  }
}
