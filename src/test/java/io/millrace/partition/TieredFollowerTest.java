package io.millrace.partition;

import static io.millrace.partition.TieredReplicas.values;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.AppendOrigin;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.Removal.Cut;
import io.millrace.model.config.SettingValues;
import io.millrace.model.status.StoreStall;
import io.millrace.tier.InMemoryStore;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The replicas of a tiered partition that are new, behind, diverged or elected without all records.
 */
class TieredFollowerTest {
  private final TieredReplicas world = new TieredReplicas();

  private void cutOff(int node, int... inSync) {
    world.node(node).isCutOff = true;
    world.elect(inSync);
  }

  private void assertAllHave(List<String> values) {
    world.replicas.forEach(each -> assertThat(each.values(false)).isEqualTo(values));
  }

  @Test
  void shouldCopyOnlyTheTailAndThenLeadWithAllHistoryAndProducers() {
    // given
    world.set("local.retention.bytes", "-2");
    cutOff(2, 0, 1);
    ByteBuffer resent = world.batch(TestBatches.from(7, 0, 0), "r");
    world.append(resent.duplicate(), AppendOrigin.CLIENT);
    world.write(99, "r");
    world.upload();
    world.write(1, "r");

    // when
    world.node(2).reconnect();
    world.pass(3 * TieredReplicas.TICK_MS);

    // then
    assertThat(world.node(2).log.startOffset()).isEqualTo(100);
    assertThat(world.node(2).fetchedBytes).isBetween(1L, 100L);
    world.node(2).restart();
    world.elect(0, 1, 2);
    world.elect(2, 0, 1);
    world.upload();
    assertThat(world.leader().partition.reader().earliest().offset()).isZero();
    assertThat(world.append(resent, AppendOrigin.CLIENT))
        .map(BatchResult::baseOffset)
        .containsExactly(0L);
    assertAllHave(values("r", 0, 101));
    assertThat(world.node(0).log.startOffset()).as("the local start of another replica").isZero();
  }

  @Test
  void shouldNotStartOverWithoutTheProducersWhileItsImageHasNoPointer() {
    // given
    cutOff(2, 0, 1);
    ByteBuffer resent = world.batch(TestBatches.from(7, 0, 0), "r");
    world.append(resent.duplicate(), AppendOrigin.CLIENT);
    world.write(99, "r");
    world.upload();
    world.node(2).missesPointers = true;
    world.node(2).restart();

    // when
    world.node(2).reconnect();
    world.pass(3 * TieredReplicas.TICK_MS);
    world.node(2).missesPointers = false;
    world.node(2).follow();
    world.pass(3 * TieredReplicas.TICK_MS);

    // then
    world.elect(0, 1, 2);
    world.elect(2, 0, 1);
    world.upload();
    world.append(resent, AppendOrigin.CLIENT);
    assertThat(world.leader().log.endOffset()).isEqualTo(100);
    assertAllHave(values("r", 0, 100));
  }

  @ParameterizedTest
  @CsvSource({"false, LEFT_BEHIND", "true, LOST_BY_STORE"})
  void shouldStartOverWithoutGivingUpTheLastCopyOfALostObject(boolean isLost, Cut reason) {
    // given
    world.write(5, "r");
    world.pass(TieredReplicas.TICK_MS);
    cutOff(2, 0, 1);
    assertThat(world.node(2).log.endOffset()).isEqualTo(5);
    world.write(100, "r");
    world.upload();
    world.store.objects().keySet().removeIf(name -> isLost && name.endsWith(".records"));

    // when
    world.node(2).reconnect();
    world.pass(3 * TieredReplicas.TICK_MS);

    // then
    assertThat(world.node(2).cuts).containsExactly(reason);
  }

  @Test
  void shouldKeepItsSegmentsIfItsNodeHasAnotherStore() {
    // given
    world.storeOfNodes = new InMemoryStore();
    world.node(2).restart();

    // when
    world.write(100, "r");
    world.upload();

    // then
    assertThat(world.node(1).log.startOffset()).isPositive();
    assertThat(world.node(2).log.startOffset()).isZero();
  }

  @Test
  void shouldKeepWhatACopyOfTheStoreLacks() {
    // given
    world.write(50, "r");
    world.upload();
    InMemoryStore copy = new InMemoryStore();
    copy.objects().putAll(world.store.objects());
    world.storeOfNodes = copy;
    world.node(2).restart();
    world.upload();

    // when
    world.write(100, "r");
    world.upload();

    // then
    assertThat(world.node(1).log.startOffset()).isGreaterThan(50);
    assertThat(world.node(2).log.startOffset()).isBetween(1L, 50L);
    assertThat(world.node(2).partition.tier().status().orElseThrow().stall())
        .isEqualTo(StoreStall.LOCAL_RETENTION);

    // when
    long localStart = world.node(2).log.startOffset();
    cutOff(0, 2);
    world.node(1).isCutOff = true;
    world.upload();

    // then
    assertThat(world.leader().partition.tier().status().orElseThrow().problem())
        .endsWith("the local log begins at offset " + localStart);
    world.deleteBefore(localStart);
    world.pass(60_000);
    assertThat(world.leader().log.startOffset()).isGreaterThan(localStart);
    assertThat(world.leader().values(false)).isEqualTo(values("r", localStart, 150));
  }

  @Test
  void shouldContinueARestoredTopicWithoutItsManifestAndUploadOnceItsHistoryIsDeleted() {
    // given
    world.write(50, "r");
    world.upload();
    world.store.objects().remove(world.pointer.manifest());

    // when
    world.restore();
    world.upload();
    world.write(5, "r");
    world.upload();

    // then
    assertThat(world.leader().partition.highWatermark()).isEqualTo(55);
    assertThat(world.leader().read(0, false).error()).isEqualTo(ErrorCode.STORAGE_ERROR);
    assertThat(world.leader().partition.tier().status().orElseThrow().stall())
        .isEqualTo(StoreStall.UPLOADS);
    world.deleteBefore(50);
    world.pass(60_000);
    assertThat(world.pointer.endOffset()).isEqualTo(55);
    assertThat(world.leader().partition.tier().status().orElseThrow().stall())
        .isEqualTo(StoreStall.NONE);
    assertAllHave(values("r", 50, 55));
  }

  @Test
  void shouldKeepTheLogsOfFollowersIfTheLeaderHasNoLocalRecord() {
    // given
    world.set("local.retention.bytes", "-2");
    cutOff(2, 0, 1);
    world.write(50, "r");
    world.upload();
    world.node(2).reconnect();
    world.upload();
    world.elect(0, 1, 2);

    // when
    world.elect(2, 0, 1);
    world.write(1, "r");
    world.upload();

    // then
    assertAllHave(values("r", 0, 51));
    assertThat(world.node(0).log.startOffset()).isZero();
  }

  @Test
  void shouldHoldReadersBackForATransactionThatWasOpenAtThePointer() {
    // given
    cutOff(2, 0, 1);
    world.writeInTransaction(7, 0, "aborted");
    world.upload();
    world.write(1, "r");
    world.end(7, false);
    world.pass(2 * TieredReplicas.TICK_MS);
    world.setStoreDown(false);
    world.ownsStore = false;
    assertThat(world.pointer.endOffset()).isOne();

    // when
    world.node(2).reconnect();
    world.upload();

    // then
    assertThat(world.node(2).log.startOffset()).isOne();
    assertThat(world.node(2).values(true)).containsExactly("r1");
  }

  @Test
  void shouldCopyFromTheLeaderWhileTheStoreIsDownOnlyIfThatHasAll() {
    // given
    world.set("local.retention.bytes", "-2");
    world.write(50, "r");
    world.upload();
    world.setStoreDown(true);

    // when
    world.node(2).wipe();
    world.elect(0, 1);
    world.upload();

    // then
    assertThat(world.node(2).values(false)).isEqualTo(values("r", 0, 50));

    // when
    world.set("local.retention.bytes", "0");
    world.setStoreDown(false);
    world.upload();
    world.setStoreDown(true);
    world.node(2).wipe();
    world.upload();

    // then
    assertThat(world.node(2).log.endOffset()).isZero();
    world.setStoreDown(false);
    world.upload();
    assertAllHave(values("r", 0, 50));
  }

  /** The old leader's own records end before, at and after the pointer and the local start. */
  @ParameterizedTest
  @CsvSource({"5,0", "45,0", "60,0", "70,0", "5,1", "45,1", "60,1", "70,1"})
  void shouldBringADivergedReplicaBackAfterLocalDeletion(int ownRecords, int leaderKeepsNothing) {
    // given
    world.write(10, "r");
    world.upload();
    world.node(0).isCutOff = true;
    world.write(ownRecords, "diverged");
    world.elect(1, 2);
    world.set("local.retention.ms", leaderKeepsNothing == 1 ? "0" : "-2");
    world.write(60, "r");
    world.upload();

    // when
    world.node(0).reconnect();
    world.upload();
    world.write(1, "r");
    world.upload();

    // then
    assertAllHave(values("r", 0, 71));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 20, 40, 60})
  void shouldKeepAllUploadedRecordsInAnUncleanElection(int ownRecords) {
    // given
    world.write(10, "r");
    world.upload();
    world.node(0).isCutOff = true;
    world.write(ownRecords, "diverged");
    world.elect(1, 2);
    world.write(40, "r");
    world.upload();
    world.setStoreDown(true);
    world.write(5, "lost");
    world.tick();

    // when
    world.node(0).isCutOff = false;
    world.elect(0);
    world.upload();

    // then
    assertThat(world.leader().partition.reader().earliest().error())
        .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assertThat(world.leader().partition.tier().status().orElseThrow().problem())
        .endsWith("the store is down");
    world.setStoreDown(false);
    world.tick();
    world.runTasks();
    world.write(5, "r");
    world.upload();
    assertAllHave(values("r", 0, 55));
  }

  @Test
  void shouldGoByThePointerWhateverANodeHasForDefaults() {
    // given
    world.write(50, "r");
    world.setStoreDown(true);
    world.tick();
    SettingValues others =
        world.settings.with(Map.of("remote.storage.enable", "false", "retention.bytes", "0"));

    // when
    world.node(1).partition.follow(world.image, others);
    world.upload();

    // then
    assertThat(world.node(1).log.startOffset()).isZero();
  }

  @Test
  void shouldServeARestoredTopicWithoutItsOldProducers() {
    // given
    world.append(world.batch(TestBatches.from(7, 0, 0), "r"), AppendOrigin.CLIENT);
    world.write(49, "r");
    world.upload();

    // when
    world.restore();
    world.upload();
    world.append(world.batch(TestBatches.from(7, 0, 0), "r"), AppendOrigin.CLIENT);
    world.upload();

    // then
    assertAllHave(values("r", 0, 51));
    assertThat(world.replicas).allMatch(each -> each.fetchedBytes < 100);
  }

  @Test
  void shouldTellWhereItsOwnRecordsBeginAlsoBeforeItStartsOver() {
    // given
    world.set("local.retention.bytes", "-2");
    world.write(50, "r");
    world.upload();

    // when
    world.node(2).wipe();

    // then
    assertThat(world.replicas)
        .map(each -> each.partition.tier().startOfReplica().offset())
        .containsExactly(0L, 0L, 50L);
  }
}
