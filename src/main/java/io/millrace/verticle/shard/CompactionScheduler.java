package io.millrace.verticle.shard;

import io.millrace.log.LogTask;
import io.millrace.log.compaction.Compactor;
import io.millrace.log.compaction.NodeCompaction;
import io.millrace.log.segment.SegmentReplacement.InterruptedSwapException;
import io.millrace.log.segment.SegmentedLog;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.partition.KeyIndex;
import io.millrace.partition.MessageIds;
import io.millrace.partition.Partition;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The scheduler of a shard's log compaction: runs each step as a maintenance task of its partition.
 *
 * <p>Threading: the shard's thread.
 */
final class CompactionScheduler {
  private static final Logger LOGGER = LoggerFactory.getLogger(CompactionScheduler.class);

  private final Tasks tasks;
  private final TimeSource time;
  private final ToLongFunction<PartitionId> checkpointedEnds;
  private final Compactor compactor;
  private final Map<PartitionId, HostedPartition> hosted = new HashMap<>();
  private final Map<PartitionId, ReplicatedEnd> replicated = new HashMap<>();

  /**
   * @param checkpointedEnds returns the offset below which a partition is durable according to its
   *     checkpoint
   */
  CompactionScheduler(
      NodeCompaction node,
      Tasks tasks,
      TimeSource time,
      ToLongFunction<PartitionId> checkpointedEnds) {
    this.tasks = tasks;
    this.time = time;
    this.checkpointedEnds = checkpointedEnds;
    this.compactor = new Compactor(node, this::limit, this::replicatedEnd, time.monotonicNanos());
  }

  /**
   * The offset up to which a partition may be compacted: its records are committed, transactions
   * are decided, all is below the recovery point and uploaded, and its key index has read them.
   */
  private long limit(PartitionId id) {
    HostedPartition partition = hosted.get(id);
    if (partition == null || partition.isErasing()) {
      return 0;
    }
    long end = Math.min(partition.partition().lastStableOffset(), checkpointedEnds.applyAsLong(id));
    end = Math.min(end, partition.partition().tier().compactionLimit());
    end = Math.min(end, MessageIds.firstNeededOffset(partition.partition()));
    KeyIndex keys = partition.partition().keyIndex();
    return keys == null ? end : Math.min(end, keys.compactionLimit());
  }

  boolean isCompacting(PartitionId id) {
    return compactor.isCompacting(id);
  }

  private long replicatedEnd(PartitionId id) {
    HostedPartition partition = hosted.get(id);
    if (partition == null) {
      return 0;
    }
    ReplicatedEnd end = replicated.get(id);
    return partition.partition().replication().isOnlyReplica()
        ? partition.partition().highWatermark()
        : end == null || !partition.partition().replication().isInSyncEverywhere()
            ? 0
            : end.offset();
  }

  /**
   * Called when a partition's log, settings or replicas may have changed.
   *
   * @return whether to call again in a second, since its replicated end has yet to rise
   */
  boolean onChanged(HostedPartition changed) {
    Partition partition = changed.partition();
    compactor.onChanged(partition.id());
    if (!partition.isCompacted() || partition.replication().isOnlyReplica()) {
      replicated.remove(partition.id());
      return false;
    }
    ReplicatedEnd end = replicated.computeIfAbsent(partition.id(), first -> new ReplicatedEnd());
    end.look(
        partition.replication().isInSyncEverywhere(),
        partition.highWatermark(),
        time.monotonicNanos());
    return end.offset() < partition.highWatermark();
  }

  void onOpened(HostedPartition opened) {
    if (opened.partition().log() instanceof SegmentedLog log) {
      hosted.put(opened.partition().id(), opened);
      compactor.add(opened.partition().id(), log.compactable());
    }
  }

  void onClosing(HostedPartition closing) {
    hosted.remove(closing.partition().id());
    replicated.remove(closing.partition().id());
    clearAway(compactor.remove(closing.partition().id()));
  }

  void setRate(long bytesPerSecond) {
    compactor.setRate(bytesPerSecond, time.monotonicNanos());
  }

  /** Called after a checkpoint, which may have raised the durable offsets. */
  void onCheckpoint() {
    compactor.limitsMoved(time.monotonicNanos());
  }

  /**
   * Runs the next step if one is due; called every few milliseconds, as the compactor limits its
   * own rate.
   */
  void run() {
    PartitionId id = compactor.due(time.monotonicNanos()).orElse(null);
    if (id == null) {
      return;
    }
    HostedPartition partition = hosted.get(id);
    if (partition == null) {
      failed(id, new IOException("the partition is closed"));
      return;
    }
    partition.maintain(
        compactor::step,
        result -> {
          clearAway(compactor.done(result, time.monotonicNanos()));
          partition.reportSize();
          partition.partition().changed();
          run();
        },
        failure -> failed(id, failure));
  }

  private void failed(PartitionId id, IOException failure) {
    clearAway(compactor.failed(failure, time.monotonicNanos()));
    HostedPartition partition = hosted.get(id);
    if (partition == null) {
      return;
    }
    if (failure instanceof InterruptedSwapException) {
      partition.partition().onFailed(failure);
    }
    partition.partition().checkHealth();
  }

  private void clearAway(Optional<LogTask<?>> rest) {
    rest.ifPresent(
        task ->
            tasks.run(
                Tasks.Pool.MAINTENANCE,
                HostedPartition.ignoringResult(task),
                done -> {},
                failure ->
                    LOGGER.warn(
                        "cannot delete the files of an abandoned compaction: cause={}",
                        failure.getMessage())));
  }
}
