package io.millrace.verticle.shard;

import io.millrace.log.LogTask;
import io.millrace.log.PartitionLog;
import io.millrace.log.ReadOutcome;
import io.millrace.log.TransientDiskException;
import io.millrace.log.scrub.Scrubber;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.config.LogSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.PartitionImage;
import io.millrace.partition.Partition;
import io.millrace.partition.PartitionLogs;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The periodic maintenance of a shard's partitions: checkpoints, retention, scrubbing, compaction
 * and size metrics.
 *
 * <p>Threading: the shard's thread.
 */
final class ShardMaintenance implements ShardListener {
  private static final Logger LOGGER = LoggerFactory.getLogger(ShardMaintenance.class);

  // Operators suspend retention with a longer interval, which a full disk must not override.
  private static final long MAX_HURRIED_INTERVAL_MS = 3_600_000;

  private final Tasks tasks;
  private final PartitionLogs logs;
  private final TimeSource time;
  private final FlushScheduler flushes;
  private final Scrubber scrubber;
  private final CompactionScheduler compaction;
  private final RepairEnds repairs;
  private final long checkpointNanos;
  private final boolean ownsTrash;
  private SettingValues broker;
  private final Map<PartitionId, HostedPartition> hosted = new HashMap<>();
  private final Map<PartitionId, PartitionLogs.Progress> checkpointed = new HashMap<>();
  private final PartitionRound upkeepRound = new PartitionRound(PartitionRound.A_MINUTE);
  private final PartitionRound checkpointRound = new PartitionRound(PartitionRound.A_MINUTE);
  private final RetentionSchedule retention = new RetentionSchedule();
  private final ArrayDeque<Runnable> afterCheckpoint = new ArrayDeque<>();
  private final Set<HostedPartition> retentionAfterFlush = new LinkedHashSet<>();
  private Consumer<Collection<HostedPartition>> afterRetention = all -> {};
  private boolean hasNewLog;
  private boolean checkpointing;
  private boolean checkpointWaits;
  private long lastCheckpointNanos;
  private long lastRetentionNanos;
  private boolean maintainingTrash;
  private boolean trashFails;

  ShardMaintenance(ShardEnvironment environment, Tasks tasks, FlushScheduler flushes) {
    SettingValues settings = environment.settings();
    this.tasks = tasks;
    this.logs = environment.logs();
    this.time = environment.time();
    this.flushes = flushes;
    this.ownsTrash = environment.shard() == 0;
    this.repairs = new RepairEnds(environment.self(), logs);
    this.checkpointNanos = nanos(settings.get(LogSettings.LOG_CHECKPOINT_INTERVAL_MS));
    this.broker = settings;
    this.lastCheckpointNanos = time.monotonicNanos();
    this.lastRetentionNanos = lastCheckpointNanos;
    long bytesPerSecond = settings.get(LogSettings.LOG_SCRUB_BYTES_PER_SECOND);
    int stepBytes = settings.get(LogSettings.LOG_READ_STEP_BYTES);
    this.scrubber = new Scrubber(bytesPerSecond, stepBytes, environment.limits().scrubCycle());
    this.compaction =
        new CompactionScheduler(environment.compaction(), tasks, time, this::checkpointedEnd);
  }

  /** Sets the receiver of all partitions at each interval of retention. */
  void afterRetention(Consumer<Collection<HostedPartition>> receiver) {
    afterRetention = receiver;
  }

  boolean isCompacting(PartitionId id) {
    return compaction.isCompacting(id);
  }

  @Override
  public void onSettings(SettingValues next) {
    long scrubRate = next.get(LogSettings.LOG_SCRUB_BYTES_PER_SECOND);
    if (scrubRate != broker.get(LogSettings.LOG_SCRUB_BYTES_PER_SECOND)) {
      scrubber.setRate(scrubRate, time.monotonicNanos());
    }
    long cleanerRate = next.get(LogSettings.LOG_CLEANER_IO_MAX_BYTES_PER_SECOND);
    if (cleanerRate != broker.get(LogSettings.LOG_CLEANER_IO_MAX_BYTES_PER_SECOND)) {
      compaction.setRate(cleanerRate);
    }
    broker = next;
  }

  /** Converts a setting to nanoseconds; it may be {@link Long#MAX_VALUE}. */
  private static long nanos(long ms) {
    return ms > Long.MAX_VALUE / 4_000_000 ? Long.MAX_VALUE / 4 : ms * 1_000_000;
  }

  long checkpointedEnd(PartitionId id) {
    PartitionLogs.Progress progress = checkpointed.get(id);
    return progress == null ? 0 : progress.durableEndOffset();
  }

  @Override
  public void onOpened(HostedPartition opened) {
    compaction.onOpened(opened);
    hosted.put(opened.partition().id(), opened);
    upkeepRound.add(opened);
    checkpointRound.add(opened);
    retention.add(opened);
    hasNewLog |= opened.partition().log().endOffset() == 0;
  }

  @Override
  public void onFollowed(HostedPartition followed, PartitionImage image) {
    repairs.onFollowed(followed, image);
    flushes.touched(followed); // Its settings may have changed.
    updateScrubber(followed.partition());
  }

  /** The scrubber goes only through logs that have records, and no damage that is known. */
  private void updateScrubber(Partition partition) {
    PartitionLog log = partition.log();
    if (log.endOffset() > log.startOffset() && log.damage().isEmpty()) {
      scrubber.add(partition.id(), log);
    } else {
      scrubber.remove(partition.id());
    }
  }

  @Override
  public void onClosing(HostedPartition closing) {
    compaction.onClosing(closing);
    repairs.onClosing(closing);
    hosted.remove(closing.partition().id());
    checkpointed.remove(closing.partition().id());
    scrubber.remove(closing.partition().id());
    retention.remove(closing);
    retentionAfterFlush.remove(closing);
    flushes.forget(closing);
  }

  @Override
  public void onUpkeepTick() {
    long now = time.monotonicNanos();
    upkeepRound.tick(this::keepUp);
    repairs.run();
    if (ownsTrash && !maintainingTrash) {
      logs.maintainTrash().ifPresent(this::maintainTrash);
    }
    if (now - lastCheckpointNanos >= checkpointNanos) {
      lastCheckpointNanos = now;
      checkpoint();
    }
    // On a full disk, writes wait for the space that a shorter retention or a deletion frees.
    long intervalMs = broker.get(LogSettings.LOG_RETENTION_CHECK_INTERVAL_MS);
    if (now - lastRetentionNanos >= nanos(intervalMs)
        || (intervalMs <= MAX_HURRIED_INTERVAL_MS && logs.isNearlyFull())) {
      lastRetentionNanos = now;
      retention.due(time.wallClockMs()).forEach(this::retain);
      afterRetention.accept(hosted.values());
    } else {
      applyDeferredRetention();
    }
  }

  private void maintainTrash(LogTask<Boolean> task) {
    maintainingTrash = true;
    tasks.run(
        Tasks.Pool.MAINTENANCE,
        task,
        done -> {
          maintainingTrash = false;
          trashFails = false;
        },
        failure -> {
          if (!trashFails) {
            LOGGER.warn("cannot write to the trash, will retry: cause={}", failure.toString());
          }
          maintainingTrash = false;
          trashFails = true;
        });
  }

  private boolean keepUp(HostedPartition partition) {
    logs.onSize(partition.partition().id(), partition.partition().log().sizeBytes());
    partition.reportSize();
    partition.partition().log().expireProducers();
    updateScrubber(partition.partition());
    return compaction.onChanged(partition);
  }

  private void retain(HostedPartition partition) {
    if (!partition.isMaintaining()) { // Else the next interval covers it.
      retain(partition, 0);
    }
  }

  /** Applies retention, given the first offset that a queue may need. */
  void retain(HostedPartition partition, long neededOffset) {
    if (partition.partition().offline().isPresent()) {
      return;
    }
    partition.maintain(
        () -> {
          LogTask<?> deletion = partition.partition().enforceRetention(neededOffset);
          retention.onChecked(partition);
          return partition.deleting(logs, deletion);
        },
        done -> {
          partition.reportSize();
          if (!partition.isClosing() && partition.partition().log().retentionAwaitsFlush()) {
            retentionAfterFlush.add(partition);
          }
          flushes.onDeleted(partition);
        },
        failure -> {
          warn(partition, "cannot delete old segments", failure);
          partition.partition().changed(); // So that the next interval tries again.
        });
  }

  /**
   * Applies retention to partitions whose expired records had to wait for an fsync, instead of
   * waiting for the next interval.
   */
  private void applyDeferredRetention() {
    if (retentionAfterFlush.isEmpty()) {
      return;
    }
    List<HostedPartition> flushed =
        retentionAfterFlush.stream()
            .filter(partition -> !partition.partition().log().retentionAwaitsFlush())
            .toList();
    flushed.forEach(retentionAfterFlush::remove);
    flushed.forEach(this::retain);
  }

  private static void warn(HostedPartition partition, String what, IOException failure) {
    LOGGER.warn(
        "{}: topic={} partition={} cause={}",
        what,
        partition.partition().name().topic(),
        partition.partition().name().partition(),
        failure.getMessage());
  }

  /** Stores the progress of the partitions that changed since the last checkpoint. */
  private void checkpoint() {
    Map<PartitionId, PartitionLogs.Progress> changed = changedProgress();
    if (checkpointing || changed.isEmpty()) {
      return;
    }
    checkpointing = true;
    tasks.run(
        Tasks.Pool.MAINTENANCE,
        HostedPartition.ignoringResult(logs.checkpoint(changed)),
        done -> {
          checkpointing = false;
          checkpointWaits = false;
          changed.keySet().retainAll(hosted.keySet());
          checkpointed.putAll(changed);
          compaction.onCheckpoint();
          runAfterCheckpoint();
        },
        failure -> {
          checkpointing = false;
          checkpointFailed(failure);
          runAfterCheckpoint();
        });
  }

  /**
   * Runs a task now, or after the checkpoint in progress, which does not include the task's
   * changes.
   */
  void whenNotCheckpointing(Runnable what) {
    if (checkpointing) {
      afterCheckpoint.add(what);
    } else {
      what.run();
    }
  }

  private void runAfterCheckpoint() {
    while (!checkpointing && !afterCheckpoint.isEmpty()) {
      afterCheckpoint.remove().run();
    }
  }

  /** A partition is looked at again until its progress is stored. */
  private Map<PartitionId, PartitionLogs.Progress> changedProgress() {
    Map<PartitionId, PartitionLogs.Progress> changed = new HashMap<>();
    checkpointRound.tick(
        each -> {
          Partition partition = each.partition();
          PartitionLogs.Progress progress = partition.progress();
          boolean isNew = !progress.equals(checkpointed.get(partition.id()));
          if (isNew) {
            changed.put(partition.id(), progress);
          }
          return isNew;
        });
    return changed;
  }

  private void checkpointFailed(IOException failure) {
    if (failure instanceof TransientDiskException) {
      if (!checkpointWaits) {
        LOGGER.warn("cannot write checkpoints, will retry: cause={}", failure.getMessage());
      }
      checkpointWaits = true; // The old checkpoints are intact.
      return;
    }
    LOGGER.error(
        "cannot write checkpoints, taking all partitions of the shard offline: cause={}",
        failure.getMessage());
    // The state of the disk is unknown.
    hosted.values().forEach(partition -> partition.partition().onFailed(failure));
  }

  /** Runs the next step of scrubbing and compaction, which limit their own rates. */
  @Override
  public void onTick() {
    if (hasNewLog && !checkpointing) {
      hasNewLog = false;
      checkpoint(); // Only its checkpoint shows that a log's directory is missing.
    }
    compaction.run();
    scrubber.next(time.monotonicNanos()).ifPresent(this::scrub);
  }

  private void scrub(Scrubber.Piece piece) {
    tasks.run(
        Tasks.Pool.READ,
        piece.task(),
        (ReadOutcome outcome) -> {
          scrubber.checked(outcome, time.monotonicNanos());
          checkHealth(piece.partition());
        },
        failure -> {
          scrubber.failed(failure, time.monotonicNanos());
          checkHealth(piece.partition());
        });
  }

  private void checkHealth(PartitionId id) {
    HostedPartition partition = hosted.get(id);
    if (partition != null) {
      partition.partition().checkHealth();
    }
  }
}
