package io.millrace.verticle.shard;

import io.millrace.log.PartitionLog;
import io.millrace.model.config.FlushModes;
import io.millrace.model.image.PartitionImage;
import io.millrace.partition.Partition;
import io.millrace.partition.PartitionLogs;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The upkeep of the marks by which replicas prove after a power loss that they have lost no
 * committed record. While a mark may be on disk, its replica is pinned: only its synced records
 * count.
 *
 * <pre>
 *   unpinned --flush.mode=ack--> pinned --all that it had until then is synced--> marked
 *      ^                                                                            |
 *      +--the removal of the mark is stored-- pinned <--flush.mode=async or damage--+
 * </pre>
 *
 * <p>Threading: the shard's thread.
 */
final class SyncedMarks implements ShardListener {
  private static final Logger LOGGER = LoggerFactory.getLogger(SyncedMarks.class);

  private enum Store {
    DONE,
    DUE,
    FAILED
  }

  private final ShardEnvironment environment;
  private final PartitionLogs logs;
  private final Tasks tasks;
  private final Set<Partition> all = new LinkedHashSet<>();

  /**
   * The pinned replicas whose mark may have to change, each with the offset that it must sync
   * first.
   */
  private final Map<Partition, Long> unsettled = new LinkedHashMap<>();

  private boolean isSupported;
  private boolean isStoring;
  private boolean hasWarned;
  private Store store = Store.DONE;

  SyncedMarks(ShardEnvironment environment, Tasks tasks) {
    this.environment = environment;
    this.logs = environment.logs();
    this.tasks = tasks;
  }

  @Override
  public void onOpened(HostedPartition opened) {
    all.add(opened.partition());
  }

  @Override
  public void onFollowed(HostedPartition followed, PartitionImage state) {
    examine(followed.partition());
  }

  @Override
  public void onImage() {
    if (!isSupported && isInCluster()) {
      isSupported = true;
      all.forEach(this::examine);
    }
  }

  /** A single node holds no elections, and its directory stays fit for an earlier release. */
  private boolean isInCluster() {
    return !environment.isAlone();
  }

  private boolean isWanted(Partition partition) {
    return FlushModes.flushesBeforeAck(partition.settings()) && isInCluster();
  }

  /** A log is synced when it is opened, so nothing unsynced has counted before its first pin. */
  private void examine(Partition partition) {
    if (!partition.isPinnedDurable()
        && (isWanted(partition) || logs.mayBeMarkedSynced(partition.id()))) {
      partition.pinDurable(true);
    }
    if (partition.isPinnedDurable()) {
      unsettled.putIfAbsent(partition, partition.log().endOffset());
    }
  }

  @Override
  public void onTick() {
    unsettled.entrySet().removeIf(each -> settle(each.getKey(), each.getValue()));
    if (store == Store.DUE && !isStoring) {
      store = Store.DONE;
      isStoring = true;
      tasks.run(
          Tasks.Pool.MAINTENANCE,
          HostedPartition.ignoringResult(logs.checkpoint(Map.of())),
          done -> {
            isStoring = false;
            hasWarned = false;
          },
          this::onStoreFailed);
    }
  }

  /** Returns true once the replica is marked or unpinned. */
  private boolean settle(Partition partition, long neededOffset) {
    if (!isWanted(partition)) {
      note(partition, false);
      boolean isGone = !logs.mayBeMarkedSynced(partition.id());
      if (isGone) {
        partition.pinDurable(false);
      }
      return isGone;
    }
    PartitionLog log = partition.log();
    boolean isSynced =
        partition.canLead() && log.durableEndOffset() >= Math.min(neededOffset, log.endOffset());
    if (isSynced) {
      note(partition, true);
    }
    return isSynced;
  }

  private void note(Partition partition, boolean isSynced) {
    if (logs.noteSynced(partition.id(), isSynced)) {
      store = Store.DUE;
    }
  }

  private void onStoreFailed(IOException failure) {
    if (!hasWarned) {
      LOGGER.warn("cannot store a change of flush.mode, will retry: cause={}", failure.toString());
    }
    hasWarned = true;
    isStoring = false;
    store = Store.FAILED;
  }

  @Override
  public void onUpkeepTick() {
    if (store == Store.FAILED) {
      store = Store.DUE;
    }
  }

  @Override
  public void onClosing(HostedPartition closing) {
    all.remove(closing.partition());
    unsettled.remove(closing.partition());
  }
}
