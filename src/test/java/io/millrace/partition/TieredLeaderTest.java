package io.millrace.partition;

import static io.millrace.partition.TieredReplicas.values;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.PartitionLog;
import io.millrace.model.AppendOrigin;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.model.Removal.Cut;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.image.TierPointer;
import io.millrace.model.status.LogDescription.ActiveProducer;
import io.millrace.model.status.StoreStall;
import io.millrace.record.ReadResult;
import io.millrace.tier.InMemoryStore;
import io.millrace.tier.Manifests;
import io.millrace.tier.TestTiers;
import io.millrace.tier.TierStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The uploads, reads and deletions of the leader of a tiered partition. */
class TieredLeaderTest {
  private final TieredReplicas world = new TieredReplicas();

  private void writeAndUpload(int batches) {
    world.write(batches, "r");
    world.upload();
  }

  private List<String> reachable(String kind) throws IOException {
    return Manifests.reachable(world.store, world.pointer).stream()
        .filter(name -> name.endsWith(kind))
        .sorted()
        .toList();
  }

  private OffsetResult lookUp(OffsetLookup lookup) {
    OffsetLookup.Search search = (OffsetLookup.Search) lookup;
    return world
        .leader()
        .partition
        .reader()
        .finishLookup(SimulatedPartition.run(search.task()), Isolation.UNCOMMITTED);
  }

  @Test
  void shouldDeleteNothingLocallyAndGoOnWritingWhileTheStoreIsDown() {
    // given
    world.setStoreDown(true);

    // when
    writeAndUpload(50);

    // then
    assertThat(world.replicas).allMatch(each -> each.log.startOffset() == 0);
    assertThat(world.leader().values(false)).isEqualTo(values("r", 0, 50));
    TierStatus.Upload status = world.leader().partition.tier().status().orElseThrow();
    assertThat(status.problem()).isEqualTo("the store is down");
    assertThat(status.lagBytes()).isEqualTo(world.leader().log.sizeBytes());
    assertThat(status.lagMs()).isGreaterThan(TieredReplicas.INTERVAL_MS);

    // when
    world.setStoreDown(false);
    world.upload();

    // then
    assertThat(world.replicas).allMatch(each -> each.log.startOffset() > 30);
    assertThat(world.replicas).allMatch(each -> each.values(false).equals(values("r", 0, 50)));
    assertThat(world.leader().partition.tier().status())
        .contains(
            new TierStatus.Upload(status.name(), 0, 0, status.lagBytes(), "", StoreStall.NONE));
  }

  @Test
  void shouldUploadAlsoIfRetentionIsAlwaysDue() {
    // given
    writeAndUpload(1);
    world
        .leader()
        .shard
        .onSettings(
            BrokerSettings.of(
                Map.of(
                    "log.retention.check.interval.ms",
                    "100",
                    "remote.upload.interval.ms",
                    "1000")));

    // when
    writeAndUpload(1);

    // then
    assertThat(world.pointer.endOffset()).isEqualTo(2);
  }

  @Test
  void shouldBeginAnotherRoundIfAnEarlierCommitOvertakesItsOwn() {
    // given
    writeAndUpload(1);
    TierPointer first = world.pointer;
    world.store.after(
        request -> {
          world.store.after(InMemoryStore.Hook.NONE);
          world.commit(
              world.image.leaderEpoch(),
              new TierPointer(
                  first.folder(), 2, first.manifest(), 0, 1, first.lastEpoch(), first.sizeBytes()));
        });

    // when
    writeAndUpload(1);
    world.upload();

    // then
    assertThat(world.pointer.round()).isEqualTo(3);
    assertThat(world.pointer.endOffset()).isEqualTo(2);
  }

  @Test
  void shouldUploadNothingIntoAStoreThatTheClusterDoesNotOwn() {
    // given
    world.ownsStore = false;

    // when
    writeAndUpload(50);

    // then
    assertThat(world.store.requests()).isEmpty();
    assertThat(world.leader().log.startOffset()).isZero();
  }

  @Test
  void shouldHideAnAbortedTransactionWhoseMarkerIsInALaterObject() throws IOException {
    // given
    world.writeInTransaction(7, 0, "aborted");
    world.writeInTransaction(8, 0, "r");
    world.write(20, "r");
    world.upload();
    assertThat(world.pointer.endOffset()).as("the end while transactions are open").isZero();

    // when
    world.end(7, false);
    world.end(8, true);
    world.write(30, "r");
    world.upload();

    // then
    assertThat(TestTiers.blocks(world.store, world.pointer).get(0).batches()).hasSize(22);
    assertThat(world.leader().log.startOffset()).isGreaterThan(24);
    assertThat(world.leader().values(true)).hasSize(51).doesNotContain("aborted0").startsWith("r1");
    assertThat(world.leader().values(false)).hasSize(52).startsWith("aborted0");
  }

  @Test
  void shouldAnswerAReadOfHistoryAtOnceAndWakeItsReader() {
    // given
    writeAndUpload(50);
    AtomicBoolean isWoken = new AtomicBoolean();
    new FetchWatch(1, () -> isWoken.set(true))
        .watch(0, world.leader().partition, Isolation.UNCOMMITTED);

    // when
    ReadResult first = world.leader().readOnce(0, false);

    // then
    assertThat(first.isPending()).isTrue();
    assertThat(first.logStartOffset()).isZero();
    assertThat(world.store.count(InMemoryStore.Kind.RANGE)).isZero();
    world.runTasks();
    assertThat(isWoken).isTrue();
    assertThat(world.leader().readOnce(0, false).slice()).isPresent();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldFailOnlyTheReadOfAnObjectThatIsDamagedOrMissing(boolean isMissing) throws IOException {
    // given
    writeAndUpload(20);
    writeAndUpload(30);
    String name = reachable(".records").get(0);
    byte[] intact = world.store.objects().get(name).clone();
    world.store.objects().get(name)[intact.length / 2] ^= 1;
    if (isMissing) {
      world.store.objects().remove(name);
    }
    TieredReplica leader = world.leader();

    // when
    ReadResult read = leader.read(0, false);

    // then
    assertThat(read.error()).isEqualTo(ErrorCode.STORAGE_ERROR);
    assertThat(read.reason()).contains(name);
    assertThat(leader.shard.node().status().damagedObjects()).containsExactly(read.reason());
    assertThat(leader.partition.canLead()).isTrue();
    assertThat(leader.read(20, false).slice()).isPresent();

    // when
    world.store.objects().put(name, intact);
    world.pass(TieredReplicas.INTERVAL_MS);

    // then
    assertThat(leader.values(false)).isEqualTo(values("r", 0, 50));
    assertThat(leader.shard.node().status().damagedObjects()).isEmpty();
  }

  @Test
  void shouldFindTimesInHistoryWithOneDownloadAndRecentOnesWithNone() {
    // given
    writeAndUpload(20);
    long oldMs = world.time.wallClockMs() + 5;
    writeAndUpload(40);
    long recentMs = world.time.wallClockMs() + 1;
    world.write(2, "r");
    world.tick();
    PartitionReader reader = world.leader().partition.reader();

    // when // then
    assertThat(((OffsetLookup.Search) reader.byTimestamp(recentMs)).isRemote()).isFalse();
    assertThat(lookUp(reader.byTimestamp(recentMs)).offset()).isEqualTo(60);
    assertThat(lookUp(reader.byNewestTimestamp()).offset()).isEqualTo(61);
    assertThat(reader.timeInHistory(24, Isolation.COMMITTED).timestampMs())
        .isBetween(oldMs - 1, oldMs);
    assertThat(reader.timeInHistory(60, Isolation.COMMITTED).offset()).isEqualTo(-1);
    assertThat(world.store.count(InMemoryStore.Kind.RANGE)).isZero();
    assertThat(lookUp(reader.byTimestamp(oldMs)).offset()).isEqualTo(24);
    assertThat(world.store.count(InMemoryStore.Kind.RANGE)).isOne();
  }

  @Test
  void shouldFindTheNewestTimestampInHistory() {
    // given
    world.write(3, "r");
    world.time.jumpWallClockMs(-60_000);
    writeAndUpload(40);

    // when // then
    assertThat(world.leader().log.startOffset()).isGreaterThan(3);
    assertThat(lookUp(world.leader().partition.reader().byNewestTimestamp()).offset()).isEqualTo(2);
  }

  @Test
  void shouldExpireObjectsAndThenNameThemNoLonger() throws IOException {
    // given
    writeAndUpload(20);
    world.time.advanceMs(100_000);
    writeAndUpload(30);

    // when
    world.set("retention.ms", "50000");
    world.upload();

    // then
    assertThat(world.replicas).allMatch(each -> each.values(false).equals(values("r", 20, 50)));
    assertThat(world.leader().read(19, false).error()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
    assertThat(reachable(".records")).hasSize(1);
  }

  @Test
  void shouldCountHistoryOnceForTheLimitOfBytes() {
    // given
    world.set("local.retention.bytes", "-2");
    writeAndUpload(20);
    writeAndUpload(20);
    writeAndUpload(20);

    // when
    world.set("retention.bytes", "" + (world.pointer.sizeBytes() / 2));
    world.upload();

    // then
    assertThat(world.leader().values(false)).isEqualTo(values("r", 20, 60));
  }

  @Test
  void shouldBeginAtTheLogStartIfRecordsAreDeletedPastThePointerDuringAnOutage()
      throws IOException {
    // given
    writeAndUpload(20);
    world.setStoreDown(true);
    writeAndUpload(60);

    // when
    world.deleteBefore(50);
    world.node(2).wipe();
    world.elect(0, 1);
    world.upload();

    // then
    assertThat(world.replicas).allMatch(each -> each.values(false).equals(values("r", 50, 80)));
    world.setStoreDown(false);
    world.upload();
    assertThat(TestTiers.blocks(world.store, world.pointer).get(0).batches()).hasSize(30);
    assertThat(world.replicas).allMatch(each -> each.values(false).equals(values("r", 50, 80)));
  }

  @Test
  void shouldDeleteRecordsAlsoIfARoundIsCommittedJustBefore() {
    // given
    world.write(20, "r");
    List<ErrorCode> answers = new ArrayList<>();
    world.whenUploaded = next -> world.leader().partition.tier().commitStart(5, answers::add);

    // when
    world.upload();

    // then
    assertThat(answers).containsExactly(ErrorCode.NONE);
    assertThat(world.leader().values(false)).isEqualTo(values("r", 5, 20));
  }

  @Test
  void shouldNotBringDeletedRecordsBackWhenTieringEnds() {
    // given
    world.set("local.retention.bytes", "-2");
    writeAndUpload(50);
    world.deleteBefore(30);
    world.tick();

    // when
    world.pointer = null;
    world.set("remote.storage.enable", "false");
    world.elect(1, 2);
    world.tick();

    // then
    assertThat(world.leader().values(false)).isEqualTo(values("r", 30, 50));
  }

  @Test
  void shouldKeepNewRecordsByRetentionAloneWhileUploadsAreStopped() {
    // given
    writeAndUpload(20);
    world.set("remote.log.copy.disable", "true");

    // when
    writeAndUpload(60);

    // then
    assertThat(world.pointer.endOffset()).isEqualTo(20);
    assertThat(world.leader().values(false)).isEqualTo(values("r", 0, 80));
    world.deleteBefore(20);
    world.upload();
    assertThat(world.leader().values(false)).isEqualTo(values("r", 20, 80));
    world.set("retention.bytes", "0");
    world.upload();
    assertThat(world.pointer.startOffset()).isGreaterThan(60);
  }

  @Test
  void shouldUploadAHundredSmallObjectsAgainAsOne() throws IOException {
    // given
    world.set("local.retention.bytes", "-2");

    // when
    for (int round = 0; round <= 100; round++) {
      writeAndUpload(1);
    }

    // then
    assertThat(reachable(".records")).hasSize(1);
    world.set("local.retention.bytes", "0");
    world.tick();
    assertThat(world.leader().values(false)).isEqualTo(values("r", 0, 101));
  }

  @Test
  void shouldReadSearchAndExpireThroughPages() throws IOException {
    // given
    world.set("local.retention.ms", "0");
    long firstMs = world.time.wallClockMs();
    for (int round = 0; round < 360; round++) {
      writeAndUpload(1);
    }
    assertThat(reachable(".page")).hasSize(1);

    // when
    world.deleteBefore(100);
    world.upload();
    world.leader().restart();
    world.elect(0, 1, 2);
    world.tick();

    // then
    assertThat(world.leader().values(false)).isEqualTo(values("r", 100, 360));
    assertThat(lookUp(world.leader().partition.reader().byTimestamp(firstMs)).offset())
        .isEqualTo(100);
    assertThat(reachable(".records")).hasSize(260);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldUploadAWholeLogAgainIfItsManifestIsDamagedOrMissing(boolean isMissing) {
    // given
    world.set("local.retention.bytes", "-2");
    writeAndUpload(20);
    String manifest = world.pointer.manifest();

    // when
    world.store.objects().compute(manifest, (name, bytes) -> isMissing ? null : new byte[9]);
    world.node(1).restart(); // It has had the manifest in memory.
    world.elect(1, 0, 2);
    writeAndUpload(1);

    // then
    assertThat(world.pointer.endOffset()).isEqualTo(21);
    world.restore();
    world.upload();
    assertThat(world.leader().values(false)).isEqualTo(values("r", 0, 21));
  }

  @Test
  void shouldEndARoundThatIsFarBehindAtAClosedSegmentWithItsProducers() {
    // given
    world.ownsStore = false;
    world.node(2).isCutOff = true;
    world.elect(0, 1);
    world.append(world.batch(TestBatches.from(7, 0, 0), "r"), AppendOrigin.CLIENT);
    world.write(40, "r");
    world.append(world.batch(TestBatches.from(8, 0, 0), "r"), AppendOrigin.CLIENT);
    world.tick();

    // when
    PartitionLog.UploadPoint point = world.leader().log.uploadPoint(0, 1_500);

    // then
    assertThat(point.offset()).isEqualTo(world.leader().log.segments().get(2).baseOffset());
    assertThat(point.lastEpoch()).isEqualTo(world.image.leaderEpoch());
    PartitionLog other = world.node(2).log;
    SimulatedPartition.run(
        other.startOverAt(
            point.offset(), SimulatedPartition.run(point.producers()), Cut.LEFT_BEHIND));
    assertThat(other.describe().producers()).map(ActiveProducer::producerId).containsExactly(7L);
  }

  @Test
  void shouldDeleteNothingWithinTheLimitOfBytesIfSmallRecordsFollowLargeOnes() {
    // given
    world.set("segment.bytes", "1000000", "local.retention.bytes", "-2");
    for (int round = 0; round < 10; round++) {
      world.write(1, "r".repeat(4_000));
      world.upload();
    }
    world.set("remote.log.copy.disable", "true");
    world.write(50, "r");

    // when
    world.set("retention.bytes", "" + world.leader().log.sizeBytes());
    world.upload();

    // then
    assertThat(world.pointer.startOffset()).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 10})
  void shouldFindTheNewestTimestampThatIsLeftInHistory(int inNextObject) {
    // given
    world.write(3, "r");
    world.time.jumpWallClockMs(-60_000);
    writeAndUpload(5);
    world.write(inNextObject, "r");
    world.time.jumpWallClockMs(-60_000);
    writeAndUpload(40);

    // when
    world.deleteBefore(3);

    // then
    assertThat(lookUp(world.leader().partition.reader().byNewestTimestamp()).offset())
        .isEqualTo(7 + inNextObject);
  }

  @Test
  void shouldExpireOnlyObjectsThatNoQueueNeeds() {
    // given
    world.set("queue.retention.ms", "100000000");
    writeAndUpload(20);
    writeAndUpload(30);
    world.time.advanceMs(100_000);
    world.set("retention.ms", "50000");
    world.upload();
    assertThat(world.replicas).allMatch(each -> each.values(false).equals(values("r", 0, 50)));

    // when
    world.leader().partition.tier().onNeededByQueues(25);
    world.upload();

    // then
    assertThat(world.replicas).allMatch(each -> each.values(false).equals(values("r", 20, 50)));
  }
}
