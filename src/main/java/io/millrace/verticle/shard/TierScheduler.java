package io.millrace.verticle.shard;

import io.millrace.log.LogTask;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TierPointer;
import io.millrace.partition.FollowerAction;
import io.millrace.partition.Partition;
import io.millrace.partition.PartitionLogs;
import io.millrace.partition.PartitionTier;
import io.millrace.partition.TierHost;
import io.millrace.tier.ShardTier;
import io.millrace.tier.TierStatus;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The scheduler of a shard's tiered partitions, and their host. Other partitions cost it nothing.
 *
 * <p>Threading: the shard's thread.
 */
final class TierScheduler implements ShardListener {
  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final TierEnvironment environment;
  private final ShardTier shard;
  private final ShardPartitions partitions;
  private final ShardMaintenance upkeep;
  private final LogChanges logChanges;
  private final Consumer<Runnable> handBack;
  private final Set<HostedPartition> attached = new HashSet<>();
  private final PartitionRound round = new PartitionRound(TimeUnit.MINUTES.toNanos(1) / TICK_NANOS);
  private final Map<HostedPartition, LogDownload> downloads = new HashMap<>();
  private final PartitionLogs logs;
  private long tickNanos;

  /**
   * @param handBack runs a task on the shard's thread
   */
  TierScheduler(
      ShardEnvironment environment,
      Tasks tasks,
      ShardPartitions partitions,
      ShardMaintenance upkeep,
      LogChanges logChanges,
      Consumer<Runnable> handBack) {
    this.environment = environment.tiers();
    this.partitions = partitions;
    this.upkeep = upkeep;
    this.logs = environment.logs();
    this.logChanges = logChanges;
    this.handBack = handBack;
    this.tickNanos = environment.time().monotonicNanos();
    this.shard =
        new ShardTier(
            environment.tiers().node(),
            environment.tiers().limits(),
            environment.settings(),
            tasks.on(Tasks.Pool.UPLOAD),
            tasks.on(Tasks.Pool.DOWNLOAD),
            tasks.on(Tasks.Pool.MAINTENANCE),
            handBack::accept);
  }

  @Override
  public void onFollowed(HostedPartition hosted, PartitionImage image) {
    onPointer(hosted);
  }

  @Override
  public void onPointer(HostedPartition hosted) {
    PartitionTier tier = hosted.partition().tier();
    if (tier.needsHost()) {
      tier.attach(new Host(hosted));
      attached.add(hosted);
      round.add(hosted);
    }
  }

  @Override
  public void onSettings(SettingValues broker) {
    shard.onSettings(broker);
  }

  @Override
  public void onClosing(HostedPartition closing) {
    if (attached.remove(closing)) {
      Optional.ofNullable(downloads.remove(closing))
          .ifPresent(download -> handBack.accept(download::proceed));
      shard.node().status().forgetDownload(closing.partition().id());
      shard.node().status().forget(closing.partition().id());
      handBack.accept(() -> closing.partition().tier().proceed()); // It answers reads that wait.
    }
  }

  @Override
  public void onTick() {
    long now = shard.node().time().monotonicNanos();
    if (now - tickNanos >= TICK_NANOS) {
      tickNanos = now;
      shard.reads().onTick();
      round.tick(this::visit);
    }
  }

  private boolean visit(HostedPartition hosted) {
    Partition partition = hosted.partition();
    boolean isUnsettled = partition.tier().proceed();
    TierStatus status = shard.node().status();
    partition
        .tier()
        .status()
        .ifPresentOrElse(
            now -> status.report(partition.id(), now), () -> status.forget(partition.id()));
    return download(hosted) || isUnsettled;
  }

  /** Continues the download of a replica's log; false if it has none. */
  private boolean download(HostedPartition hosted) {
    PartitionId id = hosted.partition().id();
    if (hosted.partition().tier().missingStart().offsets() > 0 && !hosted.isClosing()) {
      downloads.computeIfAbsent(hosted, first -> new LogDownload(hosted, logs, new Host(hosted)));
    }
    LogDownload download = downloads.get(hosted);
    if (download == null) {
      return false;
    }
    download.proceed();
    if (download.isOver()) {
      downloads.remove(hosted);
      shard.node().status().forgetDownload(id);
    } else {
      shard.node().status().reportDownload(id, download.status());
    }
    return true;
  }

  private final class Host implements TierHost {
    private final HostedPartition hosted;
    private final PartitionId id;

    Host(HostedPartition hosted) {
      this.hosted = hosted;
      this.id = hosted.partition().id();
    }

    @Override
    public ShardTier shard() {
      return shard;
    }

    @Override
    public boolean ownsStore() {
      return partitions.latestImage().tierOwner().isPresent();
    }

    @Override
    public boolean isCompacting() {
      return upkeep.isCompacting(id);
    }

    @Override
    public void commit(int leaderEpoch, TierPointer next, Consumer<ErrorCode> whenAnswered) {
      var _ =
          environment
              .commits()
              .commit(id, leaderEpoch, next)
              .thenAccept(error -> handBack.accept(() -> whenAnswered.accept(error)));
    }

    @Override
    public void truncate(FollowerAction.Truncate truncation, Runnable whenDone) {
      logChanges.truncate(hosted, truncation, whenDone);
    }

    @Override
    public void delete(LogTask<?> deletion) {
      logChanges.delete(hosted, deletion);
    }

    @Override
    public void onChanged() {
      partitions.announce(hosted);
    }
  }
}
