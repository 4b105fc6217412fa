package io.millrace.verticle.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.TypedBus;
import io.millrace.link.Mirrors;
import io.millrace.log.DiskFullException;
import io.millrace.log.LogTask;
import io.millrace.log.ManualTime;
import io.millrace.log.OpenFilesException;
import io.millrace.log.compaction.NodeCompaction;
import io.millrace.log.keys.TestKeyIndexes;
import io.millrace.model.Acks;
import io.millrace.model.AppendOrigin;
import io.millrace.model.Metrics;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.UnservedPartitions;
import io.millrace.partition.InMemoryLog;
import io.millrace.partition.Partition;
import io.millrace.partition.PartitionEnvironment;
import io.millrace.partition.PartitionLogs;
import io.millrace.partition.PartitionLogs.Progress;
import io.millrace.partition.TestBatches;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShardMaintenanceTest {
  private static final NodeId SELF = new NodeId(0);
  private static final int CHECKPOINT_MS = 1_000;

  private final UnservedPartitions unserved = new UnservedPartitions();
  private final QueuedTasks tasks = new QueuedTasks();
  private final ManualTime time = new ManualTime();
  private final InMemoryLogs logs = new InMemoryLogs();
  private final InMemoryLog log = new InMemoryLog();
  private final Vertx vertx = Vertx.vertx();
  private final TypedBus bus = new TypedBus(vertx);
  private ShardEnvironment environment;
  private ShardMaintenance upkeep;
  private HostedPartition hosted;

  @BeforeEach
  void start() {
    start(100_000);
  }

  private void start(long retentionCheckMs) {
    environment =
        new ShardEnvironment(
            0,
            1,
            SELF,
            bus,
            logs,
            BrokerSettings.of(
                Map.of(
                    "log.checkpoint.interval.ms",
                    Integer.toString(CHECKPOINT_MS),
                    "log.retention.check.interval.ms",
                    Long.toString(retentionCheckMs))),
            time,
            Metrics.NONE,
            new TopicMeters(Metrics.NONE),
            new NodeCompaction(BrokerSettings.of(Map.of()), Metrics.NONE, () -> 1),
            TestKeyIndexes.roomy(),
            ReplicationEnvironment.ALONE,
            SlowTransactions::new,
            BatchCheck.NONE,
            unserved,
            new Mirrors(null),
            NoQueues.environment(),
            NoTiers.environment(),
            new NodeLimits(BrokerSettings.of(Map.of()), 1, time));
    environment
        .limits()
        .scrubCycle()
        .start(Optional.empty(), progress -> {}, time.monotonicNanos());
    upkeep =
        new ShardMaintenance(
            environment,
            tasks,
            new FlushScheduler(
                time,
                Metrics.NONE,
                2,
                new AppendFiles(() -> 100, 1),
                tasks,
                null,
                new AtomicInteger()));
    hosted = hosted(log);
    upkeep.onOpened(hosted);
  }

  @AfterEach
  void stop() throws Exception {
    vertx.close().toCompletionStage().toCompletableFuture().get(20, TimeUnit.SECONDS);
  }

  @Test
  void shouldCheckpointANewLogBeforeTheInterval() {
    // when
    upkeep.onTick();
    tasks.runAll();

    // then
    assertThat(logs.checkpoints).containsKey(hosted.partition().id());
  }

  @Test
  void shouldWriteDownOnlyWhatMoved() {
    // given
    append();
    passCheckpointInterval();
    tasks.runAll();
    assertThat(logs.checkpoints.get(hosted.partition().id())).isEqualTo(new Progress(0, 1, 0));

    // when
    passCheckpointInterval();

    // then
    assertThat(tasks.waiting()).isZero();
    append();
    passCheckpointInterval();
    assertThat(tasks.waiting()).isEqualTo(1);
  }

  @Test
  void shouldWriteOneCheckpointAtATime() {
    // given
    append();
    passCheckpointInterval();

    // when
    append();
    passCheckpointInterval();

    // then
    assertThat(tasks.waiting()).isEqualTo(1);
  }

  @Test
  void shouldTryAgainWhenTheDiskWasFull() {
    // given
    append();
    passCheckpointInterval();

    // when
    tasks.failNext(new DiskFullException("no space", new IOException("ENOSPC")));

    // then
    assertThat(hosted.partition().offline()).isEmpty();
    passCheckpointInterval();
    tasks.runAll();
    assertThat(logs.checkpoints).hasSize(1);
  }

  @Test
  void shouldTryAgainWhenNoFileCouldBeOpened() {
    // given
    append();
    passCheckpointInterval();

    // when
    tasks.failNext(new OpenFilesException("too many open files", new IOException("EMFILE")));

    // then
    assertThat(hosted.partition().offline()).isEmpty();
    passCheckpointInterval();
    tasks.runAll();
    assertThat(logs.checkpoints).hasSize(1);
  }

  @Test
  void shouldTrustNothingOnADiskWhoseCheckpointsFail() {
    // given
    append();
    passCheckpointInterval();

    // when
    tasks.failNext(new IOException("EIO"));

    // then
    assertThat(hosted.partition().offline()).contains("EIO");
  }

  @Test
  void shouldEnforceRetentionNowAndThen() {
    // given
    passCheckpointInterval();
    tasks.runAll();
    tasks.pools.clear();

    // when
    time.advanceMs(100_000);
    upkeep.onUpkeepTick();

    // then
    assertThat(tasks.pools).contains(Tasks.Pool.MAINTENANCE);
    assertThat(hosted.isMaintaining()).isTrue();
    tasks.runAll();
    assertThat(hosted.isMaintaining()).isFalse();
  }

  @Test
  void shouldCheckRetentionOfAQuietPartitionOnlyOnceItsRecordsAreOldEnough() {
    // given
    log.setRetentionDueMs(time.wallClockMs() + 350_000);

    // when
    List<Boolean> checks = Stream.generate(this::isRetentionChecked).limit(5).toList();

    // then
    assertThat(checks).containsExactly(true, false, false, true, true);
  }

  @Test
  void shouldCheckRetentionAgainAfterAChangeOrAFailure() {
    // given
    time.advanceMs(100_000);
    upkeep.onUpkeepTick();
    tasks.runNext(); // The checkpoint.

    // when
    tasks.failNext(new IOException("EIO"));

    // then
    assertThat(isRetentionChecked()).isTrue();
    assertThat(isRetentionChecked()).isFalse();
    append();
    assertThat(isRetentionChecked()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"300000, true", "3600000, true", "2147483647, false"})
  void shouldHurryRetentionOnAFullDiskUnlessItIsPostponed(long intervalMs, boolean isChecked) {
    // given
    start(intervalMs);

    // when
    logs.isNearlyFull = true;

    // then
    assertThat(isRetentionChecked()).isEqualTo(isChecked);
  }

  private boolean isRetentionChecked() {
    time.advanceMs(100_000);
    upkeep.onUpkeepTick();
    boolean isChecked = hosted.isMaintaining();
    tasks.runAll();
    return isChecked;
  }

  @Test
  void shouldScrubWhatIsColdAndRestWhenNothingIs() throws IOException {
    // given
    upkeep.onTick();
    tasks.runAll();
    tasks.pools.clear();
    append();
    LogTask<Long> flush = hosted.partition().beginFlush();
    hosted.partition().onFlushed(flush.run());
    upkeep.onUpkeepTick();
    upkeep.onTick();
    assertThat(tasks.waiting()).as("it is hot").isZero();
    log.setCold(true);

    // when
    upkeep.onTick();

    // then
    assertThat(tasks.waiting()).as("it rests").isZero();
    time.advanceMs(10_000);
    upkeep.onTick();
    upkeep.onTick();
    assertThat(tasks.pools).containsExactly(Tasks.Pool.READ);
    tasks.runAll();
  }

  @Test
  void shouldScrubAllShardsInTurnAtTheRateOfTheNode() throws IOException {
    // given
    Map<ShardMaintenance, Integer> pieces = new LinkedHashMap<>();
    for (int shard = 0; shard < 8; shard++) {
      pieces.put(shardWithColdRecords(shard), 0);
    }

    // when
    List<Integer> readsAtMs = new ArrayList<>();
    for (int ms = 0; ms < 20_000; ms += 25) {
      int nowMs = ms;
      pieces.replaceAll(
          (shard, before) -> {
            shard.onTick();
            int begun = tasks.waiting();
            readsAtMs.addAll(Collections.nCopies(begun, nowMs));
            tasks.runAll();
            return before + begun;
          });
      time.advanceMs(25);
    }

    // then
    assertThat(pieces.values()).containsOnly(1);
    assertThat(readsAtMs)
        .as("steps of 1 MiB")
        .containsExactly(0, 250, 500, 750, 1_000, 1_250, 1_500, 1_750);
  }

  private ShardMaintenance shardWithColdRecords(int number) throws IOException {
    InMemoryLog records = new InMemoryLog();
    hosted = hosted(records, number);
    append();
    hosted.partition().onFlushed(hosted.partition().beginFlush().run());
    records.setCold(true);
    ShardMaintenance shard =
        new ShardMaintenance(
            environment,
            tasks,
            new FlushScheduler(
                time,
                Metrics.NONE,
                2,
                new AppendFiles(() -> 100, 1),
                tasks,
                null,
                new AtomicInteger()));
    shard.onOpened(hosted);
    shard.onUpkeepTick();
    return shard;
  }

  private void passCheckpointInterval() {
    time.advanceMs(CHECKPOINT_MS);
    upkeep.onUpkeepTick();
  }

  private void append() {
    hosted
        .partition()
        .append(TestBatches.of(1), Acks.ALL, AppendOrigin.CLIENT, Optional.empty(), produced -> {});
  }

  private HostedPartition hosted(InMemoryLog records) {
    return hosted(records, 0);
  }

  private HostedPartition hosted(InMemoryLog records, int number) {
    TopicName topic = new TopicName("flights");
    Partition partition =
        new Partition(
            new PartitionId(new TopicId(1, 2), number),
            new TopicPartition(topic, number),
            PartitionEnvironment.alone(SELF, time, 100),
            new PartitionLogs.OpenedLog(records, 0),
            TopicSettings.of(Map.of("flush.mode", "async")));
    partition.follow(
        new PartitionImage(0, Optional.of(SELF), 1, 0, List.of(SELF), List.of(SELF)),
        TopicSettings.of(Map.of("flush.mode", "async")));
    return new HostedPartition(
        partition, environment.topicMeters().acquire(partition.id(), topic), tasks);
  }
}
