package io.millrace.partition.storage;

import static io.millrace.partition.storage.StorageNode.ALONE;
import static io.millrace.partition.storage.StorageNode.EPOCH;
import static io.millrace.partition.storage.StorageNode.FOLDER;
import static io.millrace.partition.storage.StorageNode.ID;
import static io.millrace.partition.storage.StorageNode.NAME;
import static io.millrace.partition.storage.StorageNode.ROOT;
import static io.millrace.partition.storage.StorageNode.values;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.millrace.log.AlsoAsWindows;
import io.millrace.log.Batches;
import io.millrace.log.LostRecordsException;
import io.millrace.log.ManualTime;
import io.millrace.log.NioDisk;
import io.millrace.log.PartitionLog;
import io.millrace.log.directory.OfflineReplay;
import io.millrace.log.directory.PreviousStop;
import io.millrace.log.segment.CheckedFile;
import io.millrace.log.segment.LogSurvey;
import io.millrace.log.simulation.Loss;
import io.millrace.log.simulation.SharedFlushes;
import io.millrace.model.PartitionId;
import io.millrace.model.Removal;
import io.millrace.model.TopicPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node with offsets 35 to 37 only in its journal, whose files or fsyncs then fail. */
@AlsoAsWindows
final class JournalLossTest {
  private static final Path ENTRIES = ROOT.resolve("write-journal.0");
  private static final Path STATE = ROOT.resolve("write-journal.state");

  private final ManualTime time = new ManualTime();
  private StorageNode node;
  private byte[] stateWithoutPartitions;

  @BeforeEach
  void start() throws IOException {
    node = StorageNode.withRecords();
    node.directory.useJournal(64 << 10, 0, time);
    node.directory.writeAheadLog().orElseThrow().admits(new PartitionId(ID.topicId(), 9), 1);
    stateWithoutPartitions = node.disk.bytes(STATE);
    for (int i = 0; i < 3; i++) {
      write();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"missing", "cut", "flipped", "no state", "no segment", "no folder"})
  void shouldStayOfflineUntilTheFilesAreBack(String damage) throws IOException {
    // given
    node.losePower();
    Map<Path, ByteBuffer> files = node.files(ROOT);
    Path damaged = inflict(damage);
    files.keySet().removeIf(file -> !file.startsWith(damaged));

    // when
    for (int start = 0; start < 2; start++) {
      assertThatThrownBy(() -> node.start(ALONE))
          .isInstanceOf(LostRecordsException.class)
          .hasMessageContainingAll(damaged.toString(), "accept-loss");
      node.stop();
    }
    node.restore(files);

    // then
    assertThat(Batches.valuesFrom(node.start(ALONE), 0)).isEqualTo(values(0, 38));
  }

  @ParameterizedTest
  @ValueSource(strings = {"missing", "cut", "flipped", "no state"})
  void shouldLoseNothingIfALossIsAcceptedAfterAKill(String damage) throws IOException {
    // given
    node.kill();
    inflict(damage);
    assertThatThrownBy(() -> node.start(ALONE)).isInstanceOf(LostRecordsException.class);
    assertThat(node.logs.loss(ID).orElseThrow().fromOffset())
        .as("what an election counts")
        .isEqualTo(38);

    // when
    node.logs.acceptLoss(ID, NAME, EPOCH).run();
    node.open(ID, ALONE);
    node.losePower();

    // then
    assertThat(Batches.valuesFrom(node.start(ALONE), 0)).isEqualTo(values(0, 38));
  }

  @Test
  void shouldMissTheJournalOfAVolumeThatWasMountedAgain() throws IOException {
    // given
    byte[] marker = node.disk.bytes(ROOT.resolve("running"));
    node.kill();
    node.disk = node.disk.afterPowerLoss(Loss.ALL_DROPPED, 0);
    node.write(ROOT.resolve("running"), marker);

    // when
    inflict("missing");

    // then
    assertThatThrownBy(() -> node.start(ALONE)).hasMessageContaining(ENTRIES + " is missing");
  }

  @ParameterizedTest
  @ValueSource(strings = {"the same journal", "a later journal", "no journal"})
  void shouldNotReplayAnOlderCopyOfAllItsFiles(String since) throws IOException {
    // given
    Map<Path, ByteBuffer> older = node.files(ROOT);
    older.keySet().removeIf(file -> !file.getFileName().toString().startsWith("write-journal"));
    if (!since.equals("the same journal")) {
      node.kill();
      node.start(ALONE);
    }
    if (since.equals("a later journal")) {
      node.directory.useJournal(64 << 10, -1L << 50, time);
      prepareLog();
    }
    node.log(ID).truncateTo(36, Removal.Cut.DIVERGED).run();
    node.log(ID).append(Batches.of(System.currentTimeMillis(), "new"), EPOCH);
    Batches.flush(node.log(ID));
    node.losePower();

    // when
    node.restore(older);
    node.check();

    // then
    assertThat(node.valuesBelow(FOLDER)).hasSize(37).endsWith("new");
    assertThat(node.directory.replay().gaps().isEmpty()).isEqualTo(since.equals("no journal"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldNoticeAnOlderCopyOfItsFilesAndItsLimit(boolean isOfEarlierProcess) throws IOException {
    // given
    Map<Path, ByteBuffer> older = journalAndLimit();
    if (isOfEarlierProcess) {
      node.checkpoint();
      node.kill();
      node.start(ALONE);
      node.directory.useJournal(64 << 10, -7, time);
    }
    node.log(ID).truncateTo(36, Removal.Cut.DIVERGED).run();
    prepareLog();
    StorageNode.append(node.log(ID), 2, EPOCH);
    node.checkpoint();
    write();
    node.losePower();
    Map<Path, ByteBuffer> newest = journalAndLimit();

    // when
    node.restore(older);

    // then
    assertThatThrownBy(() -> node.start(ALONE)).hasMessageContaining(STATE + " is stale");
    node.stop();
    node.restore(newest);
    assertThat(Batches.valuesFrom(node.start(ALONE), 0)).isEqualTo(values(0, 39));
  }

  @Test
  void shouldReplayDespiteTheCheckpointsOfAnEarlierProcess() throws IOException {
    // given
    node.checkpoint();
    Path checkpoints = ROOT.resolve("checkpoints");
    byte[] older = node.disk.bytes(checkpoints);
    node.kill();
    node.start(ALONE);
    node.directory.useJournal(64 << 10, -7, time);
    prepareLog();
    write();
    write();
    node.losePower();

    // when
    node.write(checkpoints, older);

    // then
    assertThat(Batches.valuesFrom(node.start(ALONE), 0)).isEqualTo(values(0, 40));
  }

  @Test
  void shouldTakeTheBatchesOfALogThatIsReadFromMemory() throws IOException {
    // given
    PartitionLog log = node.log(ID);
    Batches.valuesFrom(log, 37);
    log.append(Batches.of(System.currentTimeMillis(), values(38, 39).get(0)), EPOCH);
    Path segment = StorageNode.segment(30);
    node.disk.flipByte(segment, node.disk.bytes(segment).length - 5);

    // when
    write();
    node.losePower();

    // then
    assertThat(Batches.valuesFrom(node.start(ALONE), 0)).isEqualTo(values(0, 40));
  }

  private Map<Path, ByteBuffer> journalAndLimit() throws IOException {
    Map<Path, ByteBuffer> files = node.files(ROOT);
    files.keySet().removeIf(file -> !file.toString().matches(".*(write-journal.*|replay-limit)"));
    return files;
  }

  @Test
  void shouldReplayFilesThatComeBackOnlyForPartitionsThatStillWait() throws IOException {
    // given
    PartitionId other = new PartitionId(ID.topicId(), 1);
    node.directory.createPartition(other, new TopicPartition(NAME.topic(), 1));
    node.losePower();
    byte[] state = node.disk.bytes(STATE);
    byte[] entries = node.disk.bytes(ENTRIES);
    inflict("no state");
    node.check().inUseBeforeRecovery();
    assertThatThrownBy(() -> node.open(ID, ALONE)).isInstanceOf(LostRecordsException.class);
    node.logs.acceptLoss(ID, NAME, EPOCH).run();
    node.open(ID, ALONE).append(Batches.of(System.currentTimeMillis(), "new"), EPOCH);
    Batches.flush(node.log(ID));
    assertThat(node.directory.replay().gaps()).containsOnlyKeys(other);
    node.losePower();

    // when
    node.write(STATE, state);
    node.write(ENTRIES, entries);

    // then
    assertThat(Batches.valuesFrom(node.start(ALONE), 35)).containsExactly("new");
    assertThat(node.directory.replay().gaps()).isEmpty();
  }

  @Test
  void shouldSkipNoPartitionByTheLimitOfAnEarlierJournal() throws IOException {
    // given
    node.losePower();
    Path limit = ROOT.resolve("replay-limit");
    ByteBuffer ofAnotherPartition = ByteBuffer.allocate(28).putLong(0, 1L << 50).putInt(24, 7);

    // when
    node.write(limit, CheckedFile.frame(0x4d52574c, 1, ofAnotherPartition).array());

    // then
    assertThatThrownBy(() -> node.start(ALONE)).hasMessageContaining(limit.toString());
    node.stop();
    node.delete(limit);
    assertThat(Batches.valuesFrom(node.start(ALONE), 0)).isEqualTo(values(0, 38));
  }

  @Test
  void shouldEraseVoidEntriesAfterAMinuteButNoneThatCount() throws IOException {
    // given
    for (int round = 0; round < 2; round++) {
      node.log(ID).truncateTo(35, Removal.Cut.DIVERGED).run();
      prepareLog();
      write();
      write();
    }
    String removed = values(37, 38).get(0);
    assertThat(new String(node.disk.bytes(ENTRIES), StandardCharsets.ISO_8859_1)).contains(removed);

    // when
    time.advanceMs(60_000);
    node.logs.maintainTrash().ifPresent(Batches::run);
    node.losePower();

    // then
    assertThat(new String(node.disk.bytes(ENTRIES), StandardCharsets.ISO_8859_1))
        .doesNotContain(removed);
    assertThat(Batches.valuesFrom(node.start(ALONE), 0)).isEqualTo(values(0, 37));
    assertThat(node.directory.replay().restoredBytes()).isPositive();
  }

  @Test
  void shouldReplayNothingOverWhatFollowsAnAcceptedLoss() throws IOException {
    // given
    node.losePower();
    byte[] entries = node.disk.bytes(ENTRIES);
    inflict("missing");
    assertThatThrownBy(() -> node.start(ALONE)).isInstanceOf(LostRecordsException.class);

    // when
    node.logs.acceptLoss(ID, NAME, EPOCH).run();
    node.open(ID, ALONE).append(Batches.of(System.currentTimeMillis(), "new"), EPOCH);
    Batches.flush(node.log(ID));
    node.losePower();
    node.write(ENTRIES, entries);

    // then
    assertThat(Batches.valuesFrom(node.start(ALONE), 35)).containsExactly("new");
  }

  @Test
  void shouldNotLetAnOlderStateBringBackWhatWasTruncated() throws IOException {
    // given
    byte[] state = node.disk.bytes(STATE);
    node.log(ID).truncateTo(36, Removal.Cut.DIVERGED).run();

    // when
    node.kill();
    node.write(STATE, state);

    // then
    assertThatThrownBy(() -> node.start(ALONE)).hasMessageContaining("state is stale");
    assertThat(node.valuesBelow(FOLDER)).isEqualTo(values(0, 36));
  }

  @Test
  void shouldNotLetAnOlderStateOverwriteNewRecordsAfterAPowerLoss() throws IOException {
    // given
    byte[] state = node.disk.bytes(STATE);
    node.log(ID).truncateTo(36, Removal.Cut.DIVERGED).run();
    node.log(ID).append(Batches.of(System.currentTimeMillis(), "new"), EPOCH);
    Batches.flush(node.log(ID));
    node.losePower();

    // when
    node.write(STATE, state);
    node.check();

    // then
    assertThat(node.valuesBelow(FOLDER)).hasSize(37).endsWith("new");
  }

  @Test
  void shouldReplayAPartitionThatAnOlderStateLacks() throws IOException {
    // given
    node.losePower();

    // when
    node.write(STATE, stateWithoutPartitions);

    // then
    assertThat(Batches.valuesFrom(node.start(ALONE), 0)).isEqualTo(values(0, 38));
  }

  @Test
  void shouldDoubtAllPartitionsIfTheStateIsOfOtherGenerations() throws IOException {
    // given
    for (int end : List.of(37, 36)) {
      node.log(ID).truncateTo(end, Removal.Cut.DIVERGED).run();
      prepareLog();
      write();
      write();
    }
    node.losePower();
    byte[] state = node.disk.bytes(STATE);

    // when
    node.write(STATE, stateWithoutPartitions);

    // then
    assertThatThrownBy(() -> node.start(ALONE)).hasMessageContaining("state is stale");
    node.stop();
    node.write(STATE, state);
    assertThat(Batches.valuesFrom(node.start(ALONE), 0)).isEqualTo(values(0, 38));
  }

  @Test
  void shouldKeepAJournalWhoseLastBlockTheCheckpointMisses() throws IOException {
    // given
    node.checkpoint();
    node.losePower();
    byte[] entries = node.disk.bytes(ENTRIES);
    node.disk.flipByte(ENTRIES, 3 * 4096 + 100);

    // when
    Throwable refusal = catchThrowable(() -> node.start(ALONE));
    node.stop();
    node.write(ENTRIES, entries);

    // then
    assertThat(Batches.valuesFrom(node.start(ALONE), 0)).isEqualTo(values(0, 38));
    assertThat(refusal).hasMessageContaining(ENTRIES.toString());
  }

  @Test
  void shouldReplayIfOnlyTheJournalTellsOfTheCrash() throws IOException {
    // given
    node.losePower();

    // when
    node.delete(ROOT.resolve("running"));
    node.delete(ROOT.resolve("checkpoints"));

    // then
    assertThat(Batches.valuesFrom(node.start(ALONE), 0)).isEqualTo(values(0, 38));
  }

  @Test
  void shouldLeaveNoCopyOfPurgedRecordsAndGoOn() throws IOException {
    // given
    node.log(ID).truncateTo(36, Removal.Cut.DIVERGED).run();

    // when
    node.directory.purge(entry -> true);

    // then
    assertThat(node.files(ROOT).values())
        .noneMatch(
            bytes ->
                StandardCharsets.ISO_8859_1
                    .decode(bytes)
                    .toString()
                    .contains(values(37, 38).get(0)));
    prepareLog();
    write();
    write();
    node.losePower();
    assertThat(Batches.valuesFrom(node.start(ALONE), 0)).isEqualTo(values(0, 38));
    assertThat(node.directory.replay().restoredBytes()).isPositive();
  }

  @Test
  void shouldSyncTheSegmentIfTheJournalFails() throws IOException {
    // given
    node.disk.failWhen(one -> one.kind().isSync() && one.path().equals(ENTRIES));

    // when
    write();
    node.losePower();

    // then
    assertThat(node.directory.writeAheadLog().orElseThrow().roomBytes()).isZero();
    assertThat(Batches.valuesFrom(node.start(ALONE), 0)).isEqualTo(values(0, 39));
  }

  @Test
  void shouldKeepTheEntriesOfASegmentWhoseFsyncHasFailed() throws IOException {
    // given
    node.disk.failWhen(one -> one.kind().isSync());
    assertThatThrownBy(() -> StorageNode.append(node.log(ID), 1, EPOCH))
        .hasMessageContaining("Input/output");
    node.disk.failWhen(one -> false);

    // when
    assertThatThrownBy(() -> node.directory.closeCleanly(Map.of())).hasMessageContaining("restart");
    node.losePower();

    // then
    assertThat(Batches.valuesFrom(node.start(ALONE), 0)).isEqualTo(values(0, 38));
  }

  @Test
  void shouldNotCallItALossIfTheDiskDoesNotTakeTheReplay() throws IOException {
    // given
    node.losePower();
    node.disk.failWhen(one -> one.kind().isSync() && one.path().equals(StorageNode.segment(30)));

    // when
    Throwable refusal = catchThrowable(() -> node.start(ALONE));
    node.kill();

    // then
    assertThat(refusal)
        .isNotInstanceOf(LostRecordsException.class)
        .hasMessageContainingAll("repair", "keep write-journal.*")
        .hasMessageNotContaining("accept-loss");
    assertThat(Batches.valuesFrom(node.start(ALONE), 0)).isEqualTo(values(0, 38));
  }

  @Test
  void shouldReplayAfterAWriteBackHasFailedUnnoticed() throws IOException {
    // given
    node.disk.failWriteBacks();
    node.kill();

    // when
    node.start(ALONE);

    // then
    assertThat(node.directory.previousStop()).isEqualTo(PreviousStop.MACHINE_LOST);
    node.losePower();
    assertThat(Batches.valuesFrom(node.start(ALONE), 0)).isEqualTo(values(0, 38));
  }

  @Test
  void shouldCompleteTheSegmentsForACommandThatReadsThem() throws IOException {
    // given
    node.losePower();
    assertThat(node.valuesBelow(FOLDER)).hasSize(35);

    // when
    List<String> findings =
        OfflineReplay.before(node.disk, StorageNode.segment(30), node.machine());

    // then
    assertThat(findings).isEmpty();
    assertThat(node.valuesBelow(FOLDER)).isEqualTo(values(0, 38));
    inflict("missing");
    assertThat(OfflineReplay.before(node.disk, FOLDER, node.machine()))
        .containsExactly("the newest records may be missing: " + ENTRIES + " is missing");
  }

  @Test
  void shouldCompleteTheSegmentsOfAVolumeThatWasMountedAgain() throws IOException {
    // given
    node.disk = node.disk.afterPowerLoss(Loss.ALL_DROPPED, 0);
    node.write(
        ROOT.resolve("running"),
        node.machine().bootId().orElseThrow().getBytes(StandardCharsets.UTF_8));

    // when
    OfflineReplay.before(node.disk, FOLDER, node.machine());

    // then
    assertThat(node.valuesBelow(FOLDER)).isEqualTo(values(0, 38));
  }

  @Test
  void shouldCompleteTheSegmentsBehindALink(@TempDir Path folder) throws IOException {
    // given
    node.losePower();
    for (Path file : node.disk.files(ROOT)) {
      Path copy = folder.resolve(ROOT.getRoot().relativize(file));
      Files.createDirectories(copy.getParent());
      Files.write(copy, node.disk.bytes(file));
    }
    Path link = Files.createSymbolicLink(folder.resolve("link"), folder.resolve("data/orders-0"));

    // when
    OfflineReplay.before(new NioDisk(), link, node.machine());

    // then
    assertThat(LogSurvey.of(new NioDisk(), link).endOffset()).isEqualTo(38);
  }

  @Test
  void shouldSayWhatToKeepIfTheDiskIsTooFullForTheReplay() throws IOException {
    // given
    node.losePower();
    node.disk.setCapacityBytes(0);

    // when
    assertThatThrownBy(node::check)
        .hasMessageContaining("free up to 1 MiB, but keep write-journal");
    node.disk.setCapacityBytes(Long.MAX_VALUE);

    // then
    assertThat(Batches.valuesFrom(node.start(ALONE), 0)).isEqualTo(values(0, 38));
  }

  private void write() throws IOException {
    PartitionLog log = node.log(ID);
    String value = values(log.endOffset(), log.endOffset() + 1).get(0);
    log.append(Batches.of(System.currentTimeMillis(), value), EPOCH);
    SharedFlushes.run(node.directory, Map.of(ID, log));
  }

  /** A tail that is not admitted starts the upkeep. */
  private void prepareLog() {
    node.directory.writeAheadLog().orElseThrow().admits(ID, Integer.MAX_VALUE);
  }

  private Path inflict(String damage) throws IOException {
    Path path =
        Map.of("no state", STATE, "no segment", StorageNode.segment(30), "no folder", FOLDER)
            .getOrDefault(damage, ENTRIES);
    switch (damage) {
      case "cut" -> node.cut(path, 8192);
      case "flipped" -> node.disk.flipByte(path, 8192 + 100);
      default -> node.delete(path);
    }
    return path;
  }
}
