package io.millrace.verticle.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.TypedBus;
import io.millrace.bus.client.ReplicaClient;
import io.millrace.bus.request.ReplicaFetchReply;
import io.millrace.link.Mirrors;
import io.millrace.log.Batches;
import io.millrace.log.Disk;
import io.millrace.log.LogTask;
import io.millrace.log.ManualTime;
import io.millrace.log.PartitionLog;
import io.millrace.log.compaction.NodeCompaction;
import io.millrace.log.directory.DataDirectory;
import io.millrace.log.directory.DirectoryIdentity;
import io.millrace.log.directory.HostMachine;
import io.millrace.log.directory.PartitionCheckpoint;
import io.millrace.log.keys.TestKeyIndexes;
import io.millrace.log.segment.LogLimits;
import io.millrace.log.segment.LogSurvey;
import io.millrace.log.segment.SegmentFiles;
import io.millrace.log.segment.StateFiles;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.model.ErrorCode;
import io.millrace.model.Metrics;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.control.VerifiedReplica;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.MovingReplicas;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.UnservedPartitions;
import io.millrace.model.status.StrayDirectory;
import io.millrace.partition.Partition;
import io.millrace.partition.PartitionLogs;
import io.millrace.partition.TransactionVerifier;
import io.millrace.partition.storage.DirectoryLogs;
import io.millrace.partition.storage.StoredPartitions;
import io.millrace.record.BatchHeader;
import io.millrace.record.BufferSlice;
import io.millrace.record.RecordSlice;
import io.millrace.replication.ReplicaFetch;
import io.millrace.verticle.replication.Followers;
import io.millrace.verticle.replication.ReplicaFetcher;
import io.vertx.core.Vertx;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A shard on a real data directory: what it checkpoints and keeps before it deletes. */
final class ShardStorageTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId OTHER = new NodeId(2);
  private static final List<NodeId> BOTH = List.of(SELF, OTHER);
  private static final PartitionId ID = new PartitionId(new TopicId(1, 1), 0);
  private static final Path ROOT = Path.of("/data");
  private static final Path FIRST_SEGMENT = SegmentFiles.log(ROOT.resolve("orders-0"), 0);

  private final SimulatedDisk disk = new SimulatedDisk();
  private final QueuedTasks tasks = new QueuedTasks();
  private final ManualTime time = new ManualTime();
  private final Vertx vertx = Vertx.vertx();
  private final TypedBus bus = new TypedBus(vertx);
  private final ArrayDeque<ReplicaClient.Listener> queries = new ArrayDeque<>();
  private final List<VerifiedReplica> verified = new ArrayList<>();
  private List<NodeId> replicas = BOTH;
  private List<NodeId> removing = List.of();
  private String flushMode = "async";
  private ReplicaMoves moves;
  private StoredPartitions stored;
  private DataDirectory directory;
  private FlushScheduler flushes;
  private ShardMaintenance upkeep;
  private LogChanges logChanges;
  private ShardPartitions partitions;
  private int imageVersion;

  /** Follows another node in epoch 1, with the committed offsets 0 to 2 in a segment each. */
  @BeforeEach
  void start() throws IOException {
    directory = DataDirectory.open(disk, ROOT, new LockFreeMachine());
    directory.establish(
        new DirectoryIdentity("AAAAAAAAAAAAAAAAAAAAAQ", SELF, "AAAAAAAAAAAAAAAAAAAAAg"));
    openShard();
    follow(1, BOTH, false);
    fetchAll();
  }

  private void openShard() throws IOException {
    SettingValues settings = BrokerSettings.of(Map.of("log.checkpoint.interval.ms", "86400000"));
    stored = StoredPartitions.check(directory, disk, 0);
    PartitionLogs logs = new DirectoryLogs(stored, SELF, LogLimits.DEFAULTS, time);
    ShardEnvironment environment =
        new ShardEnvironment(
            0,
            1,
            SELF,
            bus,
            logs,
            settings,
            time,
            Metrics.NONE,
            new TopicMeters(Metrics.NONE),
            new NodeCompaction(settings, Metrics.NONE, () -> 1),
            TestKeyIndexes.roomy(),
            new ReplicationEnvironment(
                () -> true,
                () -> 1,
                (proposal, whenRefused) -> {},
                verified::addAll,
                new MovingReplicas()),
            SlowTransactions::new,
            BatchCheck.NONE,
            new UnservedPartitions(),
            new Mirrors(null),
            NoQueues.environment(),
            NoTiers.environment(),
            new NodeLimits(settings, 1, time));
    environment
        .limits()
        .scrubCycle()
        .start(Optional.empty(), progress -> {}, time.monotonicNanos());
    flushes =
        new FlushScheduler(
            time, Metrics.NONE, 2, new AppendFiles(() -> 100, 1), tasks, null, new AtomicInteger());
    upkeep = new ShardMaintenance(environment, tasks, flushes);
    logChanges = new LogChanges(logs, flushes, upkeep);
    ReplicaFetcher idle =
        new ReplicaFetcher(environment.ofFetcher(), (leader, question, listener) -> {}, () -> 1);
    partitions =
        new ShardPartitions(
            environment,
            tasks,
            (leader, question, listener) -> queries.add(listener),
            TransactionVerifier.NOBODY);
    moves =
        new ReplicaMoves(
            environment, tasks, flushes, () -> ClusterImage.empty().withMetadataVersion(8));
    partitions.reportTo(
        List.of(
            new TierScheduler(environment, tasks, partitions, upkeep, logChanges, Runnable::run),
            upkeep,
            new FetcherListener(idle, logChanges),
            new MirrorFetcher(environment, null, null, null, null),
            moves));
  }

  @AfterEach
  void stop() throws Exception {
    vertx.close().toCompletionStage().toCompletableFuture().get(20, TimeUnit.SECONDS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldCheckpointTheNewStartBeforeItDeletesASegment(boolean isByLeader) {
    // given
    List<Long> storedStarts = new ArrayList<>();
    disk.observe(
        operation -> {
          if (operation.path().equals(FIRST_SEGMENT)) {
            storedStarts.add(
                DataDirectory.open(disk.afterKill(), ROOT, new LockFreeMachine())
                    .checkpointOf(ID)
                    .logStartOffset());
          }
        });

    // when
    deleteTwoSegments(isByLeader);

    // then
    assertThat(storedStarts).containsExactly(2L);
  }

  @ParameterizedTest
  @CsvSource({"false, async", "true, async", "false, ''", "true, ''"})
  void shouldStoreTheNewStartInTheEpochsOfAnIdlePartition(boolean isByLeader, String mode)
      throws IOException {
    // given
    flushMode = mode;
    follow(1, BOTH, false);
    time.advanceMs(10_000);
    flushes.run();
    flushes.afterEvent();
    tasks.runAll();

    // when
    deleteTwoSegments(isByLeader);
    flushes.afterEvent();
    tasks.runAll();

    // then
    assertThat(LogSurvey.firstInEpochs(disk, FIRST_SEGMENT.getParent())).hasValue(2);
  }

  @Test
  void shouldStoreALeadersStartWithinASegmentAtOnce() {
    // when
    reply(3, 3, -1, Optional.empty());

    // then
    assertThat(log().firstOffset()).isLessThan(3);
    assertThat(
            DataDirectory.open(disk.afterKill(), ROOT, new LockFreeMachine())
                .checkpointOf(ID)
                .logStartOffset())
        .isEqualTo(3);
  }

  private void deleteTwoSegments(boolean isByLeader) {
    if (isByLeader) {
      reply(3, 2, -1, Optional.empty());
    } else {
      time.advanceMs(300_000);
      upkeep.onUpkeepTick();
      tasks.runAll();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldKeepWhatItCutsOnlyForAnUncleanLeader(boolean isUnclean) throws IOException {
    // given
    reply(3, 0, -1, batch(3));
    follow(2, List.of(OTHER), isUnclean);

    // when
    reply(4, 0, 3, Optional.empty());

    // then
    assertThat(log().endOffset()).isEqualTo(3);
    assertThat(directory.kept().strays()).hasSize(isUnclean ? 1 : 0);
  }

  @Test
  void shouldKeepTheSegmentsOfARepairUntilTheReplicaIsInSync() throws IOException {
    // given
    partitions.closeAll((progress, failures) -> {});
    tasks.runAll();
    disk.flipByte(FIRST_SEGMENT, 100);
    disk.delete(FIRST_SEGMENT.resolveSibling(StateFiles.EPOCHS)); // So that all is checked.
    openShard();
    follow(1, List.of(OTHER), false);

    // when
    reply(0, 0, -1, Optional.empty());
    fetchAll();
    upkeep.onUpkeepTick();
    tasks.runAll();
    List<String> whileOutOfSync = disk.list(ROOT.resolve("repair"));
    follow(1, BOTH, false);
    upkeep.onUpkeepTick();
    tasks.runAll();

    // then
    assertThat(whileOutOfSync).hasSize(1);
    assertThat(disk.list(ROOT.resolve("repair"))).isEmpty();
    assertThat(directory.kept().strays()).isEmpty();
    assertThat(Batches.valuesFrom(log(), 0)).hasSize(3);
  }

  @Test
  void shouldTakeTheNameOfADeletedTopicOnlyWhenItsLogIsClosed() throws IOException {
    // given
    time.advanceMs(300_000);
    upkeep.onUpkeepTick(); // Its retention is about to delete the first segment.
    PartitionId again = new PartitionId(new TopicId(2, 2), 0);
    AtomicBoolean isApplied = new AtomicBoolean();

    // when
    partitions.follow(image(again, 0, BOTH, false), () -> isApplied.set(true));
    tasks.runLast();
    tasks.runAll();
    partitions.retryPostponed();
    tasks.runAll();

    // then
    assertThat(isApplied).isTrue();
    assertThat(partitions.get(again).orElseThrow().partition().log().endOffset()).isZero();
    assertThat(disk.list(FIRST_SEGMENT.getParent()))
        .filteredOn(file -> file.startsWith("0"))
        .containsExactly(FIRST_SEGMENT.getFileName().toString());
  }

  @ParameterizedTest
  @CsvSource({"1, 3, 0, 0", "1, 9, 0, 0", "-1, 3, 3, 0", "1, 2, 0, 1", "0, 9, 0, 1", "-1, 2, 2, 1"})
  void shouldKeepAReplicaThatLeavesOutOfSyncIfTheLeaderLacksItsRecords(
      int epoch, long endOfEpoch, long leadersStart, int strays) throws IOException {
    // given
    removeOutOfSync();

    // when
    answer(ErrorCode.NOT_LEADER_OR_FOLLOWER, 1, 3, 3);
    tick(1_000);
    boolean hasWaited = disk.exists(FIRST_SEGMENT);
    answer(ErrorCode.NONE, epoch, endOfEpoch, leadersStart);

    // then
    assertThat(hasWaited).isTrue();
    assertThat(disk.exists(FIRST_SEGMENT)).isFalse();
    assertThat(directory.kept().strays()).hasSize(strays);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldKeepARemovedReplicaThatNoLeaderConfirms(boolean stops) throws IOException {
    // given
    removeOutOfSync();
    queries.remove().onEnd();

    // when
    if (stops) {
      partitions.closeAll((progress, failures) -> {});
      tasks.runAll();
    } else {
      tick(30_000);
    }

    // then
    assertThat(directory.kept().unconfirmed(ID)).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldReportARemovedReplicaThatAFullDiskKeepsInPlaceAndAskAgain(boolean confirms)
      throws IOException {
    // given
    removeOutOfSync();
    queries.remove().onEnd();
    disk.fullWhen(operation -> true);
    tick(30_000);
    List<String> reported = directory.kept().strays().stream().map(each -> each.path()).toList();

    // when
    disk.fullWhen(operation -> confirms && operation.path().toString().contains("stray"));
    tick(5_000);
    answer(ErrorCode.NONE, 1, confirms ? 3 : 2, 0);

    // then
    assertThat(reported).containsExactly(FIRST_SEGMENT.getParent().toString());
    assertThat(disk.exists(FIRST_SEGMENT)).isFalse();
    assertThat(directory.kept().strays()).hasSize(confirms ? 0 : 1);
  }

  @ParameterizedTest
  @CsvSource({"2, UNCONFIRMED", "1, UNKNOWN", "2000000, REPLACED"})
  void shouldSetAsideWhatAStartOnAFullDiskHasLeftInPlace(
      int leaderEpoch, StrayDirectory.Reason reason) throws IOException {
    // given
    stored.recovered(image(ID, 1, BOTH, false), SELF);
    partitions.closeAll((progress, failures) -> {});
    tasks.runAll();
    directory.checkpoint(Map.of(ID, new PartitionCheckpoint(3, 3, 0)));
    stored.close(true);
    directory = DataDirectory.open(disk, ROOT, new LockFreeMachine());
    openShard();
    replicas = List.of(OTHER);
    follow(leaderEpoch, replicas, false);
    disk.fullWhen(operation -> operation.path().toString().contains("stray"));
    stored.recovered(partitions.latestImage(), SELF);
    tick(5_000);
    List<StrayDirectory> reported = directory.kept().strays();

    // when
    disk.fullWhen(operation -> false);
    tick(5_000);

    // then
    assertThat(reported)
        .extracting(StrayDirectory::path)
        .containsExactly(FIRST_SEGMENT.getParent().toString());
    assertThat(disk.exists(FIRST_SEGMENT)).isFalse();
    assertThat(queries).isEmpty();
    assertThat(directory.kept().strays())
        .extracting(StrayDirectory::reason)
        .containsExactly(reason);
  }

  @Test
  void shouldIgnoreTheLateAnswerForAReplicaThatIsAssignedAgain() throws IOException {
    // given
    removeOutOfSync();
    replicas = BOTH;
    follow(2, List.of(OTHER), false);

    // when
    answer(ErrorCode.NONE, 1, 3, 0);

    // then
    assertThat(Batches.valuesFrom(log(), 0)).hasSize(3);
  }

  @Test
  void shouldRemoveAReplicaThatLeavesInSyncAtOnce() throws IOException {
    // given
    replicas = List.of(OTHER);

    // when
    follow(2, replicas, false);

    // then
    assertThat(disk.exists(FIRST_SEGMENT)).isFalse();
    assertThat(directory.kept().strays()).isEmpty();
  }

  @Test
  void shouldSyncTheReplicaThatStaysBeforeItLetsTheOtherGo() {
    // given
    reply(3, 0, -1, batch(3));
    removing = List.of(OTHER);
    follow(1, BOTH, false);

    // when
    moves.onUpkeepTick();
    while (tasks.waiting() > 1) {
      tasks.runLast(); // The reads, but not the fsync.
    }
    moves.onUpkeepTick();
    int verifiedBeforeSync = verified.size();
    tasks.runAll();
    moves.onUpkeepTick();

    // then
    assertThat(verifiedBeforeSync).isZero();
    assertThat(verified).hasSize(1);
    assertThat(log().durableEndOffset()).isEqualTo(4);
  }

  private void removeOutOfSync() {
    follow(1, List.of(OTHER), false);
    replicas = List.of(OTHER);
    follow(2, replicas, false);
  }

  private void answer(ErrorCode error, int epoch, long endOfEpoch, long start) {
    ReplicaClient.Listener query = queries.remove();
    ReplicaFetchReply.Result result =
        new ReplicaFetchReply.Result(
            ID,
            error,
            "",
            2,
            ReplicaFetch.EPOCH_QUERY,
            0,
            start,
            epoch,
            endOfEpoch,
            Optional.empty());
    query.onPart(new ReplicaFetchReply(0, 0, List.of(result)));
    query.onEnd();
    tasks.runAll();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
  void shouldCompleteACutOnceAFullDiskHasSpace(int writesWithSpace) throws IOException {
    // given
    interruptCut(writesWithSpace);

    // when
    disk.fullWhen(operation -> false);
    tick(5_000);
    reply(log().endOffset(), 0, log().endOffset() > 3 ? 3 : -1, Optional.empty());

    // then
    assertThat(partitions.get(ID).orElseThrow().partition().canLead()).isTrue();
    assertThat(Batches.valuesFrom(log(), 0)).hasSize(3);
    assertThat(disk.list(ROOT.resolve("stray"))).hasSize(1);
    Path kept = Path.of(directory.kept().strays().get(0).path());
    assertThat(LogSurvey.of(disk, kept)).isEqualTo(new LogSurvey(3, 4, 1, List.of()));
  }

  @Test
  void shouldNotTryACutAgainWhileTheVolumeIsFull() {
    // given
    interruptCut(0);
    disk.setSpace(new Disk.Space(1 << 30, 4_096));
    int operations = disk.operations().size();

    // when
    tick(5_000);

    // then
    assertThat(partitions.failure(ID)).isPresent();
    assertThat(disk.operations()).hasSize(operations);
  }

  @Test
  void shouldNotStopCleanlyWithAHalfCutLog() throws IOException {
    // given
    stored.recovered(image(ID, 1, BOTH, false), SELF);
    interruptCut(0);
    disk.fullWhen(operation -> false);

    // when
    stored.close(true);

    // then
    assertThat(DataDirectory.open(disk, ROOT, new LockFreeMachine()).previousStop().needsRecovery())
        .isTrue();
  }

  @Test
  void shouldStayOfflineIfAnFsyncFailsBesideACutWithoutSpace() {
    // given
    cutWithoutSpace(0);
    disk.fullWhen(operation -> false);

    // when
    partitions.get(ID).orElseThrow().partition().onFailed(new IOException("EIO"));
    tick(1_000);
    tick(5_000);

    // then
    assertThat(partitions.get(ID).orElseThrow().partition().offline()).isPresent();
  }

  @Test
  void shouldIgnoreAnFsyncThatBeganBeforeAnInterruptedCut() throws IOException {
    // given
    reply(3, 0, -1, batch(3));
    follow(2, List.of(OTHER), true);
    Partition partition = partitions.get(ID).orElseThrow().partition();
    LogTask<Long> flush = partition.beginFlush();
    disk.fullWhen(operation -> operation.path().toString().contains("stray"));
    reply(4, 0, 3, Optional.empty());
    int operations = disk.operations().size();

    // when
    partition.onFlushed(flush.run());

    // then
    assertThat(disk.operations()).hasSize(operations);
    assertThat(partition.replication().shortage()).isPresent();
  }

  private void interruptCut(int writesWithSpace) {
    cutWithoutSpace(writesWithSpace);
    tick(1_000);
    assertThat(partitions.failure(ID)).isPresent();
  }

  /** Begins to cut offset 3, which shares its segment and so is copied to stray/. */
  private void cutWithoutSpace(int writesWithSpace) {
    reply(3, 0, -1, batch(3, 100));
    follow(2, List.of(OTHER), true);
    AtomicInteger left = new AtomicInteger(writesWithSpace);
    disk.fullWhen(operation -> left.getAndDecrement() <= 0);
    reply(4, 0, 3, Optional.empty());
  }

  private void tick(long afterMs) {
    time.advanceMs(afterMs);
    partitions.onUpkeepTick();
    tasks.runAll();
  }

  private PartitionLog log() {
    return partitions.get(ID).orElseThrow().partition().log();
  }

  private void follow(int leaderEpoch, List<NodeId> inSync, boolean isUnclean) {
    partitions.follow(image(ID, leaderEpoch, inSync, isUnclean), () -> {});
    tasks.runAll();
  }

  private ClusterImage image(
      PartitionId id, int leaderEpoch, List<NodeId> inSync, boolean isUnclean) {
    imageVersion++;
    PartitionImage partition =
        new PartitionImage(
            0,
            Optional.of(OTHER),
            leaderEpoch,
            imageVersion,
            replicas,
            inSync,
            List.of(),
            removing,
            List.of(),
            isUnclean,
            List.of());
    SettingValues settings =
        TopicSettings.of(
                Map.of("segment.bytes", "1024", "retention.bytes", "500", "retention.ms", "-1"))
            .with(Map.of("flush.mode", flushMode));
    TopicImage topic =
        new TopicImage(id.topicId(), new TopicName("orders"), List.of(partition), settings, false);
    return ClusterImage.empty().withTopic(topic).withVersion(imageVersion);
  }

  private void fetchAll() {
    for (int offset = 0; offset < 3; offset++) {
      reply(offset, 0, -1, batch(offset));
    }
    Batches.flush(log());
  }

  private Optional<RecordSlice> batch(long offset) {
    return batch(offset, 600);
  }

  private Optional<RecordSlice> batch(long offset, int sizeBytes) {
    ByteBuffer batch = Batches.sized(time.wallClockMs(), 1, sizeBytes);
    BatchHeader.setBaseOffset(batch, 0, offset);
    BatchHeader.setLeaderEpoch(batch, 0, 1);
    return Optional.of(BufferSlice.of(batch));
  }

  /** Applies a reply of a leader whose high watermark is 3. */
  private void reply(
      long fetchOffset, long logStartOffset, long divergingEnd, Optional<RecordSlice> batches) {
    HostedPartition hosted = partitions.get(ID).orElseThrow();
    ReplicaFetch fetch = hosted.partition().replication().nextFetch();
    Followers.reply(
        logChanges.replicaOf(hosted),
        OTHER,
        new ReplicaFetchReply.Result(
            ID,
            ErrorCode.NONE,
            "",
            fetch.leaderEpoch(),
            fetchOffset,
            3,
            logStartOffset,
            1,
            divergingEnd,
            batches));
    tasks.runAll();
  }

  private static final class LockFreeMachine implements HostMachine {
    @Override
    public Optional<String> bootId() {
      return Optional.of("boot");
    }

    @Override
    public Closeable lock(Path path) {
      return () -> {};
    }
  }
}
