package io.millrace.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.LogTask;
import io.millrace.log.ReadOutcome;
import io.millrace.log.Workers;
import io.millrace.log.compaction.Compactor;
import io.millrace.log.compaction.NodeCompaction;
import io.millrace.log.segment.LastStop;
import io.millrace.log.segment.LogLimits;
import io.millrace.log.segment.OpenRequest;
import io.millrace.log.segment.SegmentedLog;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.model.ErrorCode;
import io.millrace.model.Lease;
import io.millrace.model.Metrics;
import io.millrace.model.NodeId;
import io.millrace.model.Removal.Cut;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.RemoteSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.TierPointer;
import io.millrace.record.CommittedSlice;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordReader;
import io.millrace.record.RecordSlice;
import io.millrace.record.StoredRecords;
import io.millrace.testing.SettingPairs;
import io.millrace.tier.NodeTier;
import io.millrace.tier.ShardTier;
import io.millrace.tier.TestTiers;
import io.millrace.tier.TierLimits;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;

/** One of {@link TieredReplicas}, driven as a shard drives it. */
final class TieredReplica {
  private static final SettingValues BROKER =
      BrokerSettings.of(
          SettingPairs.of(
              "remote.upload.interval.ms",
              "" + TieredReplicas.INTERVAL_MS,
              "log.retention.check.interval.ms",
              "" + TieredReplicas.INTERVAL_MS,
              "log.cleaner.backoff.ms",
              "100",
              "log.cleaner.dedupe.buffer.size",
              "65536"));

  private final TieredReplicas world;
  private final NodeId self;
  private SimulatedDisk disk;
  private PartitionLogs.Progress checkpoint;
  private Compactor compactor;
  ShardTier shard;
  SegmentedLog log;
  Partition partition;

  /** Whether it hears neither of its leader nor of the controller. */
  boolean isCutOff;

  /** Whether its image is from before the first pointer. */
  boolean missesPointers;

  long fetchedBytes;
  final List<Cut> cuts = new ArrayList<>();

  TieredReplica(TieredReplicas world, NodeId self) {
    this.world = world;
    this.self = self;
    wipe();
  }

  /** Starts with an empty disk. */
  void wipe() {
    close();
    disk = new SimulatedDisk();
    checkpoint = new PartitionLogs.Progress(0, 0, 0);
    fetchedBytes = 0;
    open();
  }

  /** Kills the process, and starts it again. */
  void restart() {
    close();
    disk = disk.afterKill();
    open();
  }

  private void close() {
    if (partition != null) {
      world.runTasks();
      checkpoint = partition.progress();
      partition.close();
    }
  }

  private void open() {
    TopicPartition name = TopicPartition.of("flights", 0);
    OpenRequest request =
        new OpenRequest(
            disk,
            Path.of("/flights-0"),
            name,
            world.id.topicId(),
            world.settings,
            LogLimits.DEFAULTS,
            world.time,
            LastStop.PROCESS_DIED,
            checkpoint.durableEndOffset(),
            checkpoint.logStartOffset());
    log = SimulatedPartition.run(() -> SegmentedLog.open(request));
    partition =
        new Partition(
            world.id,
            name,
            new PartitionEnvironment(
                self,
                world.time,
                Lease.ALWAYS,
                node -> OptionalLong.of(1),
                10_000,
                TransactionVerifier.NOBODY),
            new PartitionLogs.OpenedLog(log, Math.min(checkpoint.highWatermark(), log.endOffset())),
            world.settings);
    Workers workers = TestTiers.workers(world.tasks::add);
    NodeTier node = TestTiers.node(world.storeOfNodes, world.time, world.random::nextLong);
    shard =
        new ShardTier(
            node,
            new TierLimits(node, BROKER.get(RemoteSettings.CACHE_BYTES)),
            BROKER,
            workers,
            workers,
            workers,
            Runnable::run);
    partition.tier().attach(new Host());
    compactor =
        new Compactor(
            new NodeCompaction(BROKER, Metrics.NONE, () -> 1),
            id -> Math.min(partition.lastStableOffset(), partition.tier().compactionLimit()),
            id -> partition.highWatermark(),
            world.time.monotonicNanos());
    compactor.add(world.id, log.compactable());
    follow();
  }

  void follow() {
    if (!isCutOff && world.image != null) {
      followPointer();
      partition.follow(world.image, world.settings);
    }
  }

  void followPointer() {
    if (!isCutOff && !missesPointers) {
      partition.tier().follow(Optional.ofNullable(world.pointer), 1);
    }
  }

  void reconnect() {
    isCutOff = false;
    follow();
  }

  /** Fetches until it has to wait. */
  void replicate() {
    PartitionReplication own = partition.replication();
    for (int idle = 0; idle < 2 && !isCutOff && own.leaderToFetchFrom().isPresent(); idle++) {
      ReplicaRead read =
          world
              .leader()
              .partition
              .replication()
              .onReplicaFetch(self, 1, missesPointers ? 0 : 1, own.nextFetch(), 10_000);
      ReadOutcome outcome =
          read.batches() instanceof ReadOutcome.Cold cold
              ? SimulatedPartition.run(cold.task())
              : read.batches();
      ByteBuffer batches =
          outcome instanceof ReadOutcome.Batches found
              ? bytes(found.slice())
              : ByteBuffer.allocate(0);
      long end = log.endOffset();
      int sizeBytes = batches.remaining();
      FollowerAction next = own.onReplicaAnswer(read.answer(), batches);
      if (next instanceof FollowerAction.Truncate truncate) {
        truncate(truncate, () -> {});
      } else if (next instanceof FollowerAction.Delete delete) {
        SimulatedPartition.run(delete.task());
      } else if (log.endOffset() > end) {
        fetchedBytes += sizeBytes;
        idle = -1;
      }
    }
  }

  private static ByteBuffer bytes(RecordSlice slice) {
    ByteBuffer all = SimulatedPartition.run(slice::readAll);
    slice.release();
    return all;
  }

  private void truncate(FollowerAction.Truncate truncate, Runnable whenDone) {
    cuts.add(truncate.cut());
    world.tasks.add(
        () -> {
          SimulatedPartition.run(truncate.task());
          partition.replication().onTruncated();
          whenDone.run();
        });
  }

  /** Flushes, applies retention, compacts, and lets the partition work with the store. */
  void keepUp() {
    if (partition.replication().isTruncating()) {
      return;
    }
    flush();
    SimulatedPartition.run(partition.enforceRetention());
    long now = world.time.monotonicNanos();
    compactor.onChanged(world.id);
    while (partition.isCompacted() && compactor.due(now).isPresent()) {
      compactor.done(SimulatedPartition.run(compactor.step()), now);
    }
    partition.tier().proceed();
    shard.reads().onTick();
    assertThat(partition.offline()).as("why node %s is offline", self).isEmpty();
  }

  void flush() {
    if (log.needsFlush()) {
      partition.onFlushed(SimulatedPartition.run(partition.beginFlush()));
    }
  }

  int cachedBlocks() {
    return ((SimulatedDisk) shard.node().disk()).files(shard.node().cacheDirectory()).size();
  }

  /** One read, which may be pending. */
  ReadResult readOnce(long offset, boolean isCommitted) {
    PartitionReader reader = partition.reader();
    PartitionRead read =
        isCommitted
            ? reader.readCommitted(offset, -1, 100_000, true)
            : reader.read(offset, -1, 100_000, true);
    if (read instanceof PartitionRead.Cold cold) {
      ReadOutcome outcome = SimulatedPartition.run(cold.task());
      return isCommitted ? reader.finishCommitted(outcome) : reader.finishRead(outcome);
    }
    return ((PartitionRead.Ready) read).result();
  }

  /** One read, after the downloads of a manifest, a page and a block. */
  ReadResult read(long offset, boolean isCommitted) {
    ReadResult result = readOnce(offset, isCommitted);
    for (int download = 0; download < 3 && result.isPending(); download++) {
      world.runTasks();
      result = readOnce(offset, isCommitted);
    }
    return result;
  }

  /** The values that a consumer gets from the log's start to its end, by offset. */
  NavigableMap<Long, String> records(boolean isCommitted) {
    NavigableMap<Long, String> all = new TreeMap<>();
    long end = isCommitted ? partition.lastStableOffset() : partition.highWatermark();
    for (long offset = partition.tier().startOffset(); offset < end; ) {
      ReadResult result = read(offset, isCommitted);
      assertThat(result.slice()).as("the read of offset %s: %s", offset, result).isPresent();
      RecordSlice slice = result.slice().get();
      long from = offset;
      try (StoredRecords records =
          SimulatedPartition.run(
              () ->
                  StoredRecords.of(
                      isCommitted
                          ? CommittedSlice.of(result, slice)
                          : CommittedSlice.withoutMarkers(slice),
                      from,
                      1 << 20))) {
        for (; records.hasMore(); records.skip()) {
          RecordReader record = records.current();
          all.put(
              record.offset(),
              record.value() == null
                  ? ""
                  : StandardCharsets.UTF_8.decode(record.value()).toString());
        }
      }
      offset = slice.nextOffset();
      slice.release();
    }
    return all;
  }

  List<String> values(boolean isCommitted) {
    return List.copyOf(records(isCommitted).values());
  }

  private final class Host implements TierHost {
    @Override
    public ShardTier shard() {
      return shard;
    }

    @Override
    public boolean ownsStore() {
      return world.ownsStore;
    }

    @Override
    public boolean isCompacting() {
      return compactor.isCompacting(world.id);
    }

    @Override
    public void commit(int leaderEpoch, TierPointer next, Consumer<ErrorCode> whenAnswered) {
      world.tasks.add(
          () ->
              whenAnswered.accept(
                  isCutOff ? ErrorCode.REQUEST_TIMED_OUT : world.commit(leaderEpoch, next)));
    }

    @Override
    public void truncate(FollowerAction.Truncate truncation, Runnable whenDone) {
      TieredReplica.this.truncate(truncation, whenDone);
    }

    @Override
    public void delete(LogTask<?> deletion) {
      SimulatedPartition.run(deletion);
    }

    @Override
    public void onChanged() {}
  }
}
