package io.millrace.partition.storage;

import static io.millrace.partition.storage.StorageNode.ALONE;
import static io.millrace.partition.storage.StorageNode.EPOCH;
import static io.millrace.partition.storage.StorageNode.FOLDER;
import static io.millrace.partition.storage.StorageNode.ID;
import static io.millrace.partition.storage.StorageNode.NAME;
import static io.millrace.partition.storage.StorageNode.OTHER;
import static io.millrace.partition.storage.StorageNode.RESERVE_BYTES;
import static io.millrace.partition.storage.StorageNode.ROOT;
import static io.millrace.partition.storage.StorageNode.SELF;
import static io.millrace.partition.storage.StorageNode.append;
import static io.millrace.partition.storage.StorageNode.image;
import static io.millrace.partition.storage.StorageNode.segment;
import static io.millrace.partition.storage.StorageNode.values;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.millrace.log.AlsoAsWindows;
import io.millrace.log.Batches;
import io.millrace.log.LogTask;
import io.millrace.log.LostRecordsException;
import io.millrace.log.PartitionLog;
import io.millrace.log.ReadOutcome;
import io.millrace.log.directory.PreviousStop;
import io.millrace.log.segment.StateFiles;
import io.millrace.log.simulation.Loss;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.model.AppendOrigin;
import io.millrace.model.NodeId;
import io.millrace.model.Removal.Cut;
import io.millrace.model.Removal.Trim;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.status.RecordLoss;
import io.millrace.model.status.StrayDirectory;
import io.millrace.partition.PartitionLogs.Progress;
import io.millrace.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a start makes of missing, cut and older files, and how each loss ends. */
@AlsoAsWindows
final class LostFilesTest {
  private static final Path CHECKPOINTS = ROOT.resolve("checkpoints");
  private static final Path RUNNING = ROOT.resolve("running");
  private static final Path REPAIR = ROOT.resolve("repair");
  private static final Path STRAY = ROOT.resolve("stray");
  private static final int BATCH_BYTES = 170;
  private static final ClusterImage LED_BY_OTHER =
      image(ID, OTHER, EPOCH + 1, List.of(OTHER, SELF), List.of(OTHER), List.of());

  private StorageNode node;

  @BeforeEach
  void writeRecords() throws IOException {
    node = StorageNode.withRecords();
  }

  private enum Damage {
    FOLDER_MISSING(FOLDER, -1, 0, 35),
    FIRST_MISSING(segment(0), -1, 0, 10),
    MIDDLE_MISSING(segment(10), -1, 10, 20),
    LAST_MISSING(segment(30), -1, 30, 35),
    FIRST_EMPTIED(segment(0), 0, 0, 10),
    LAST_EMPTIED(segment(30), 0, 30, 35),
    MIDDLE_CUT(segment(10), 4 * BATCH_BYTES + 80, 14, 20),
    MIDDLE_OLDER(segment(10), 4 * BATCH_BYTES, 14, 20),
    LAST_CUT(segment(30), 2 * BATCH_BYTES + 80, 32, 35),
    LAST_OLDER(segment(30), 2 * BATCH_BYTES, 32, 35);

    final Path file;
    final int bytesLeft;
    final long from;
    final long to;

    Damage(Path file, int bytesLeft, long from, long to) {
      this.file = file;
      this.bytesLeft = bytesLeft;
      this.from = from;
      this.to = to;
    }

    void to(StorageNode node) throws IOException {
      if (bytesLeft < 0) {
        node.delete(file);
      } else {
        node.cut(file, bytesLeft);
      }
    }
  }

  private enum Stop {
    CLEAN,
    KILL,
    POWER_LOSS;

    void of(StorageNode node) throws IOException {
      switch (this) {
        case CLEAN -> node.stop();
        case KILL -> node.kill();
        case POWER_LOSS -> node.losePower();
      }
    }
  }

  @Test
  void shouldMissTheFirstSegmentOfAPartitionThatHasNoCheckpointYet() throws IOException {
    // given
    node = new StorageNode();
    StorageNode.append(node.start(ALONE), 35, EPOCH);
    node.kill();
    node.delete(segment(0));

    for (int start = 0; start < 2; start++) {
      // when // then
      assertThatThrownBy(() -> node.start(ALONE)).hasMessageContaining(segment(0) + " is missing");
      node.stop();
    }
  }

  @Test
  void shouldNotLearnTheEndOfALostLogFromALaterCleanStop() throws IOException {
    // given
    node.kill();
    node.delete(FOLDER);
    assertThatThrownBy(() -> node.start(ALONE)).isInstanceOf(LostRecordsException.class);

    // when
    node.stop();

    // then
    assertThat(node.check().loss(ID).orElseThrow().isEndExact()).isFalse();
  }

  static Stream<Arguments> damagesAndStops() {
    return Stream.of(Damage.values())
        .flatMap(damage -> Stream.of(Stop.values()).map(stop -> Arguments.of(damage, stop)));
  }

  private LostRecordsException refusal(ClusterImage image) {
    return catchThrowableOfType(LostRecordsException.class, () -> node.start(image));
  }

  @ParameterizedTest
  @MethodSource("damagesAndStops")
  void shouldRefuseAtEveryStartAndChangeNothingUntilTheFileIsBack(Damage damage, Stop stop)
      throws IOException {
    // given
    stop.of(node);
    Map<Path, ByteBuffer> intact = node.files(FOLDER);
    damage.to(node);
    Map<Path, ByteBuffer> damaged = node.files(FOLDER);

    for (Stop next : Stop.values()) {
      // when
      LostRecordsException refusal = refusal(ALONE);

      // then
      assertThat(refusal).hasMessageContainingAll(damage.file.toString(), "accept-loss orders");
      assertThat(refusal.loss())
          .extracting(RecordLoss::fromOffset, RecordLoss::toOffset, RecordLoss::logEndOffset)
          .containsExactly(damage.from, damage.to, 35L);
      assertThat(node.stored.hasLostRecords()).isTrue();
      assertThat(node.files(FOLDER)).isEqualTo(damaged);
      next.of(node);
    }
    node.restore(intact);
    assertThat(Batches.valuesFrom(node.start(ALONE), 0)).isEqualTo(values(0, 35));
  }

  @ParameterizedTest
  @EnumSource(Damage.class)
  void shouldKeepWhatIsLeftAndContinueAtTheEndOnceALossIsAccepted(Damage damage)
      throws IOException {
    // given
    node.stop();
    damage.to(node);
    refusal(ALONE);

    // when
    node.logs.acceptLoss(ID, NAME, EPOCH + 1).run();
    append(node.open(ID, ALONE), 1, EPOCH + 1);
    node.kill();
    PartitionLog log = node.start(ALONE);

    // then
    List<String> left = new ArrayList<>(values(0, 36));
    left.removeAll(values(damage.from, damage.to));
    assertThat(Batches.valuesFrom(log, 0)).isEqualTo(left);
    assertThat(log.endOfEpoch(EPOCH).endOffset()).isEqualTo(damage.to == 35 ? damage.from : 35);
    assertThat(node.stored.hasLostRecords()).isFalse();
  }

  @Test
  void shouldFinishAnAcceptanceThatWasInterruptedAnywhere() throws IOException {
    // given
    node.stop();
    Damage.MIDDLE_CUT.to(node);
    refusal(ALONE);
    List<SimulatedDisk> crashed = RemovalTest.crashesOf(node);
    node.logs.acceptLoss(ID, NAME, EPOCH + 1).run();

    for (SimulatedDisk disk : crashed) {
      node = new StorageNode();
      node.disk = disk;

      // when
      if (refusal(ALONE) != null) {
        node.logs.acceptLoss(ID, NAME, EPOCH + 2).run();
      }

      // then
      assertThat(Batches.valuesFrom(node.open(ID, ALONE), 0))
          .hasSize(29)
          .doesNotContainAnyElementsOf(values(14, 20));
    }
  }

  @Test
  void shouldBeWholeAfterAnAcceptanceWhateverHappenedToItsFiles() throws IOException {
    // given
    node.stop();
    SimulatedDisk intact = node.disk;

    for (int seed = 0; seed < 300; seed++) {
      node.disk = intact.afterKill();
      damageAtRandom(new SplittableRandom(seed));
      node.check();

      // when
      node.logs.acceptLoss(ID, NAME, EPOCH + 1).run();
      PartitionLog log = node.open(ID, ALONE);
      append(log, 1, Math.max(EPOCH + 1, log.latestEpoch()));

      // then
      assertThat(log.endOffset()).as("seed " + seed).isEqualTo(36);
      assertThat(Batches.valuesFrom(log, 0))
          .as("seed " + seed)
          .isSorted()
          .isSubsetOf(values(0, 36));
    }
  }

  private void damageAtRandom(SplittableRandom random) throws IOException {
    for (int left = 1 + random.nextInt(3); left > 0; left--) {
      List<Path> files = List.copyOf(node.files(FOLDER).keySet());
      Path file = files.get(random.nextInt(files.size()));
      int size = node.disk.bytes(file).length;
      switch (size == 0 ? 0 : random.nextInt(4)) {
        case 0 -> node.delete(file);
        case 1 -> node.cut(file, random.nextInt(size));
        case 2 -> node.write(file, node.disk.bytes(files.get(random.nextInt(files.size()))));
        default -> node.disk.flipByte(file, random.nextInt(size));
      }
    }
  }

  @Test
  void shouldAbortATransactionWhoseMarkerMayBeAmongTheAcceptedLoss() throws IOException {
    // given
    PartitionLog log = node.log(ID);
    long nowMs = System.currentTimeMillis();
    log.append(Batches.transactional(nowMs, 7, 0, 0, "open"), EPOCH, AppendOrigin.VERIFIED_CLIENT);
    append(log, 10, EPOCH);
    log.append(
        new TransactionMarker(7, (short) 1, true, 0).toBatch(nowMs), EPOCH, AppendOrigin.MARKER);
    node.stop();
    node.delete(segment(40));
    refusal(ALONE);

    // when
    node.logs.acceptLoss(ID, NAME, EPOCH + 1).run();
    log = node.open(ID, ALONE);

    // then
    assertThat(log.lastStableOffset(47)).isEqualTo(47);
    assertThat(StateFiles.aborted(node.disk, FOLDER.resolve(StateFiles.ABORTED)).entries())
        .hasSize(1);
  }

  @Test
  void shouldKeepTheBytesBehindAFlippedBitWhenItsLossIsAccepted() throws IOException {
    // given
    node.stop();
    node.disk.flipByte(segment(10), 8 * BATCH_BYTES + 100);
    node.start(ALONE).close().run();

    // when
    node.logs.acceptLoss(ID, NAME, EPOCH + 1).run();

    // then
    assertThat(Batches.valuesFrom(node.open(ID, ALONE), 0)).hasSize(33);
    assertThat(node.strays())
        .extracting(StrayDirectory::sizeBytes)
        .containsExactly(2L * BATCH_BYTES);
  }

  @Test
  void shouldNameALostTopicIdAndWriteItAgainWhenThatIsAccepted() throws IOException {
    // given
    node.stop();
    node.delete(FOLDER.resolve("partition.meta"));
    LostRecordsException refusal = refusal(ALONE);

    // when
    node.logs.acceptLoss(ID, NAME, EPOCH + 1).run();

    // then
    assertThat(refusal).hasMessageContaining("orders-0/partition.meta");
    assertThat(Batches.valuesFrom(node.open(ID, ALONE), 0)).isEqualTo(values(0, 35));
  }

  @Test
  void shouldWaitForALeaderBeforeItTouchesWhatIsLeft() throws IOException {
    // given
    node.stop();
    Damage.MIDDLE_MISSING.to(node);
    List<NodeId> both = List.of(OTHER, SELF);

    // when / then
    assertThat(refusal(image(ID, null, EPOCH, both, List.of(), List.of()))).isNotNull();
    assertThat(refusal(image(ID, OTHER, EPOCH, both, both, List.of()))).isNotNull();
  }

  @ParameterizedTest
  @CsvSource({"3, false, 0", "4, false, 25", "3, true, 25"})
  void shouldKeepItsFormerFilesUntilTheNewLogHasTheirRecords(
      int epochOfNewRecords, boolean isLeaderUnclean, int recordsKept) throws IOException {
    // given
    node.stop();
    Damage.MIDDLE_MISSING.to(node);
    append(node.start(LED_BY_OTHER), 5, EPOCH);
    node.kill();
    append(node.start(LED_BY_OTHER), 30, epochOfNewRecords);
    assertThat(node.valuesBelow(REPAIR)).hasSize(25);
    assertThat(node.logs.loss(ID).map(RecordLoss::highWatermark)).contains(35L);

    // when
    node.logs.endRepair(ID, isLeaderUnclean, 0).run();

    // then
    assertThat(node.files(REPAIR)).isEmpty();
    assertThat(node.valuesBelow(STRAY)).hasSize(recordsKept);
    assertThat(node.logs.loss(ID)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"DIVERGED, 35, 35", "UNCLEAN, 14, 35", "DAMAGED, 35, 14"})
  void shouldKeepWhatATruncationCutsUnlessItWasNeverCommitted(
      Cut cut, long strayFrom, long repairFrom) throws IOException {
    // given
    LogTask<?> truncation = node.log(ID).truncateTo(14, cut);

    // when
    node.logs.truncating(ID, cut, 35, new Progress(14, 14, 0), truncation).run();
    node.losePower();

    // then
    assertThat(Batches.valuesFrom(node.start(ALONE), 0)).isEqualTo(values(0, 14));
    assertThat(node.valuesBelow(STRAY)).isEqualTo(values(strayFrom, 35));
    assertThat(node.valuesBelow(REPAIR)).isEqualTo(values(repairFrom, 35));
  }

  @Test
  void shouldKeepTheRecordsBehindDamageWhereverItsRepairIsInterrupted() throws IOException {
    // given
    node.stop();
    node.disk.flipByte(segment(10), 100);
    assertThat(Batches.read(node.start(ALONE), 10, 1_000, 35))
        .isInstanceOf(ReadOutcome.Damaged.class);
    ByteBuffer behind = ByteBuffer.wrap(node.disk.bytes(segment(20)));
    node.logs.lacksCommitted(ID, true).run();
    List<SimulatedDisk> crashed = RemovalTest.crashesOf(node);
    LogTask<?> cut = node.log(ID).cutDamage();

    // when
    LogTask<?> repair = node.logs.truncating(ID, Cut.DAMAGED, 35, new Progress(10, 10, 0), cut);
    node.checkpoint();
    repair.run();

    // then
    for (SimulatedDisk disk : crashed) {
      node = new StorageNode();
      node.disk = disk;
      refusal(ALONE);
      assertThat(node.files(ROOT)).containsValue(behind);
    }
  }

  @Test
  void shouldRememberAGapAboveTheCheckpointOverAPowerLoss() throws IOException {
    // given
    append(node.log(ID), 20, EPOCH);
    node.kill();
    node.delete(segment(40));
    refusal(ALONE);
    node.losePower();

    // when / then
    assertThat(refusal(ALONE)).hasMessageContaining(segment(40) + " is missing");
  }

  @Test
  void shouldKeepTheSegmentsBehindAGapThatPassesForATornWrite() throws IOException {
    // given
    append(node.log(ID), 20, EPOCH);
    node.losePower();
    node.delete(segment(40));

    // when
    PartitionLog log = node.start(ALONE);

    // then
    assertThat(Batches.valuesFrom(log, 0)).isEqualTo(values(0, 40));
    assertThat(node.valuesBelow(STRAY)).isEqualTo(values(50, 55));
  }

  @Test
  void shouldKeepTheCheckpointOfALogThatWasOpenedWithDamage() throws IOException {
    // given
    node.kill();
    node.disk.flipByte(segment(30), 2 * BATCH_BYTES + 100);
    node.start(ALONE);
    node.checkpoint();
    node.losePower();

    // when
    PartitionLog log = node.start(ALONE);

    // then
    assertThat(log.damage()).isPresent();
    assertThat(node.disk.bytes(segment(30))).hasSize(5 * BATCH_BYTES);
  }

  @ParameterizedTest
  @ValueSource(ints = {7, 100}) // In the header and in the record.
  void shouldNotTakeKnownDamageForATornWriteAfterAPowerLoss(int position) throws IOException {
    // given
    append(node.log(ID), 4, EPOCH);
    node.kill();
    node.disk.flipByte(segment(30), 7 * BATCH_BYTES + position);
    node.start(ALONE);
    node.losePower();

    // when
    boolean isRefused = refusal(ALONE) != null || node.log(ID).damage().isPresent();

    // then
    assertThat(isRefused).isTrue();
    assertThat(node.disk.bytes(segment(30))).hasSize(9 * BATCH_BYTES);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldNoticeALostFirstSegmentAfterAPowerLossAtTheEndOfAStop(boolean isMarkerGone)
      throws IOException {
    // given
    List<SimulatedDisk> left = new ArrayList<>();
    node.disk.observe(
        operation -> {
          if (operation.path().equals(RUNNING) || !left.isEmpty()) {
            left.add(node.disk.afterPowerLoss(Loss.BYTES_DROPPED, 0));
          }
        });
    node.stop();
    node.disk = left.get(isMarkerGone ? 1 : 0);

    // when
    node.delete(segment(0));

    // then
    assertThat(refusal(ALONE)).hasMessageContaining(segment(0) + " is missing");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\n", "\0\0\0\0\0\0\0\n", "\1x\7 y\33z\n"})
  void shouldNoticeALostFirstSegmentWhateverAPowerLossLeftInTheMarker(String content)
      throws IOException {
    // given
    node.losePower();
    node.write(RUNNING, content.getBytes(StandardCharsets.UTF_8));

    // when
    node.delete(segment(0));

    // then
    assertThat(refusal(ALONE)).hasMessageContaining(segment(0) + " is missing");
  }

  @Test
  void shouldNotTakeALostMarkerForACleanStop() throws IOException {
    // given
    node.losePower();
    node.delete(RUNNING);

    // when
    node.check();

    // then
    assertThat(node.directory.previousStop()).isEqualTo(PreviousStop.MACHINE_LOST);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldCutNothingAtABadBatchWithoutCheckpoints(boolean isMissing) throws IOException {
    // given
    node.losePower();
    node.cut(CHECKPOINTS, 20);
    if (isMissing) {
      node.delete(CHECKPOINTS);
    }
    node.disk.flipByte(segment(0), 100);

    for (int start = 0; start < 2; start++) {
      // when
      PartitionLog log = node.start(ALONE);

      // then
      assertThat(Batches.read(log, 0, 1_000, 35)).isInstanceOf(ReadOutcome.Damaged.class);
      assertThat(log.damage()).get().asString().contains(segment(0).getFileName().toString());
      assertThat(log.endOffset()).isEqualTo(35);
      assertThat(node.stored.hasLostRecords()).isTrue();
      node.checkpoint();
      node.losePower();
    }
  }

  @Test
  void shouldNotTakeEpochsThatWereRebuiltBehindDamageForTheLogStart() throws IOException {
    // given
    node.kill();
    node.delete(CHECKPOINTS);
    node.disk.flipByte(segment(0), 100);
    node.start(ALONE);
    node.kill();
    node.delete(CHECKPOINTS);
    node.delete(segment(20));

    // when
    refusal(ALONE);

    // then
    assertThat(node.directory.checkpointOf(ID).logStartOffset()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldNoticeTheLossOfAFirstSegmentThatWasDamaged(boolean hasEpochs) throws IOException {
    // given
    node.kill();
    node.delete(hasEpochs ? CHECKPOINTS : FOLDER.resolve(StateFiles.EPOCHS));
    node.disk.flipByte(segment(0), 100);
    node.start(ALONE);
    node.kill();

    // when
    node.delete(segment(0));

    // then
    assertThat(refusal(ALONE)).hasMessageContaining(segment(0) + " is missing");
  }

  @ParameterizedTest
  @ValueSource(longs = {10, 30})
  void shouldNoticeALostFirstOrLastSegmentWithoutCheckpoints(long lost) throws IOException {
    // given
    deleteBefore(10).run();
    node.stop();
    node.delete(CHECKPOINTS);
    node.delete(segment(lost));

    for (int start = 0; start < 2; start++) {
      // when / then
      assertThat(refusal(ALONE)).hasMessageContaining(segment(lost) + " is missing");
      node.stop();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"running", "checkpoints", "older checkpoints"})
  void shouldServeAllButDistrustItselfUntilOneStartIsComplete(String lost) throws IOException {
    // given
    node.stop();
    byte[] older = node.disk.bytes(CHECKPOINTS);
    append(node.start(ALONE), 5, EPOCH);
    deleteBefore(10).run();
    (lost.equals("running") ? Stop.POWER_LOSS : Stop.CLEAN).of(node);
    if (lost.startsWith("older")) {
      node.write(CHECKPOINTS, older);
    } else {
      node.delete(ROOT.resolve(lost));
    }
    node.check().inUseBeforeRecovery();
    node.stop();

    // when
    PartitionLog log = node.start(ALONE);

    // then
    assertThat(node.stored.hasLostRecords()).isTrue();
    assertThat(Batches.valuesFrom(log, 10)).isEqualTo(values(10, 40));
    node.stop();
    assertThat(node.check().hasLostRecords()).isFalse();
  }

  private LogTask<?> deleteBefore(long offset) {
    PartitionLog log = node.log(ID);
    LogTask<?> deletion = log.deleteRecordsBefore(offset, Trim.DELETE_RECORDS);
    return node.logs.deletingBefore(ID, log.firstOffset(), deletion);
  }

  @Test
  void shouldNotTakeAnInterruptedRetentionForALoss() throws IOException {
    // given
    List<SimulatedDisk> crashed = RemovalTest.crashesOf(node);
    deleteBefore(20).run();

    for (SimulatedDisk disk : crashed) {
      node = new StorageNode();
      node.disk = disk;

      // when / then
      assertThat(Batches.valuesFrom(node.start(ALONE), 20)).isEqualTo(values(20, 35));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldAdoptTheStartThatAnEarlierReleaseLeftWhenItWasKilled(boolean hadCheckpointed)
      throws IOException {
    // given: the release deletes first, and writes its marker and checkpoints without additions
    node.log(ID).deleteRecordsBefore(10, Trim.DELETE_RECORDS).run();
    node.kill();
    node.write(RUNNING, "boot-0\n".getBytes(StandardCharsets.UTF_8));
    if (hadCheckpointed) {
      node.write(CHECKPOINTS, withoutLastEntry(node.disk.bytes(CHECKPOINTS)));
    }
    node.check().inUseBeforeRecovery();
    node.kill();

    // when
    PartitionLog log = node.start(ALONE);

    // then
    assertThat(node.stored.hasLostRecords()).isFalse();
    assertThat(log.startOffset()).isEqualTo(10);
    node.kill();
    node.delete(segment(10));
    assertThat(refusal(ALONE).loss().fromOffset()).isEqualTo(10);
  }

  private static byte[] withoutLastEntry(byte[] checkpoints) {
    ByteBuffer file = ByteBuffer.wrap(Arrays.copyOf(checkpoints, checkpoints.length - 44));
    file.putInt(8, file.getInt(8) - 1);
    CRC32C crc = new CRC32C();
    crc.update(file.array(), 0, file.capacity() - 4);
    return file.putInt(file.capacity() - 4, (int) crc.getValue()).array();
  }

  private void fillTheDisk() throws IOException {
    node.disk.setCapacityBytes(
        node.files(ROOT).values().stream().mapToLong(ByteBuffer::remaining).sum());
  }

  @Test
  void shouldCheckpointStopAndStartOnAFullDisk() throws IOException {
    // given
    node.stop();
    node.reserveBytes = RESERVE_BYTES;
    node.start(ALONE);
    fillTheDisk();

    // when
    node.log(ID).deleteRecordsBefore(3, Trim.DELETE_RECORDS).run();
    node.stop();
    fillTheDisk();
    node.check();
    node.write(ROOT.resolve("any other file of a start"), new byte[50_000]);

    // then
    assertThat(node.directory.previousStop()).isEqualTo(PreviousStop.CLEAN);
    assertThat(node.start(ALONE).startOffset()).isEqualTo(3);
  }

  @Test
  void shouldHaveItsReserveAfterAPowerLoss() throws IOException {
    // given
    node.stop();
    node.reserveBytes = RESERVE_BYTES;
    node.start(ALONE);

    // when
    node.losePower();

    // then
    assertThat(node.disk.bytes(ROOT.resolve("reserve"))).hasSize((int) RESERVE_BYTES);
  }

  @Test
  void shouldApplyRetentionOnAFullDiskWhoseReserveIsUsedUp() throws IOException {
    // given
    fillTheDisk();

    // when
    deleteBefore(20).run();
    node.kill();

    // then
    assertThat(node.start(ALONE).firstOffset()).isEqualTo(20);
  }
}
