package io.millrace.partition.storage;

import static io.millrace.partition.storage.StorageNode.ALONE;
import static io.millrace.partition.storage.StorageNode.EPOCH;
import static io.millrace.partition.storage.StorageNode.ID;
import static io.millrace.partition.storage.StorageNode.NAME;
import static io.millrace.partition.storage.StorageNode.NO_TOPICS;
import static io.millrace.partition.storage.StorageNode.OTHER;
import static io.millrace.partition.storage.StorageNode.ROOT;
import static io.millrace.partition.storage.StorageNode.SELF;
import static io.millrace.partition.storage.StorageNode.append;
import static io.millrace.partition.storage.StorageNode.image;
import static io.millrace.partition.storage.StorageNode.segment;
import static io.millrace.partition.storage.StorageNode.values;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.log.AlsoAsWindows;
import io.millrace.log.Batches;
import io.millrace.log.Disk;
import io.millrace.log.LogTask;
import io.millrace.log.ManualTime;
import io.millrace.log.PartitionLog;
import io.millrace.log.directory.Trash;
import io.millrace.log.directory.TrashEntry;
import io.millrace.log.directory.TrashLimits;
import io.millrace.log.inspect.LogExport;
import io.millrace.log.simulation.DiskOperation.Kind;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.Removal.Cut;
import io.millrace.model.Removal.Trim;
import io.millrace.model.RemovalListener;
import io.millrace.model.RemovalListener.Eviction;
import io.millrace.model.RemovalListener.Fate;
import io.millrace.model.RemovalListener.Records;
import io.millrace.model.TopicId;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.DeletedTopics;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.partition.PartitionLogs.Progress;
import io.millrace.record.RecordReader;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Where removed records go, and how long they stay in the trash. */
@AlsoAsWindows
final class TrashTest {
  private static final long DAY_MS = 86_400_000;
  private static final TrashLimits ROOMY = new TrashLimits(DAY_MS, 1 << 20, 20, 100);
  private static final TrashLimits TIGHT = new TrashLimits(DAY_MS, 0, 20, 100);
  private static final Path TRASH = ROOT.resolve("trash");
  private static final Path STRAY = ROOT.resolve("stray");
  private static final PartitionId NEWER = new PartitionId(new TopicId(2, 2), 0);
  private static final ClusterImage DELETED =
      NO_TOPICS.withDeletedTopics(DeletedTopics.NONE.with(ID.topicId()));
  private static final ClusterImage CREATED_AGAIN =
      image(NEWER, SELF, EPOCH, List.of(SELF), List.of(SELF), List.of());
  private static final ClusterImage ADDING =
      image(ID, OTHER, EPOCH + 2, List.of(OTHER, SELF), List.of(OTHER), List.of(SELF));

  private final ManualTime time = new ManualTime();
  private final List<String> events = new ArrayList<>();
  private StorageNode node;

  @BeforeEach
  void writeRecords() throws IOException {
    node = StorageNode.withRecords();
    node.time = time;
    restart(ROOMY, ALONE);
  }

  private void restart(TrashLimits limits, ClusterImage image) throws IOException {
    node.stop();
    node.trashLimits = limits;
    node.start(image);
    listen();
  }

  private void listen() {
    trash()
        .listen(
            new RemovalListener() {
              @Override
              public void onRemoved(Records records, Fate fate) {
                add(records, fate);
              }

              @Override
              public void onEvicted(Records records, Eviction cause) {
                add(records, cause);
              }

              private void add(Records records, Object what) {
                events.add(
                    "%s %s-%s %s"
                        .formatted(
                            records.reason().label(),
                            records.fromOffset(),
                            records.endOffset(),
                            what));
              }
            });
  }

  private Trash trash() {
    return node.directory.trash();
  }

  private void maintain() {
    node.logs.maintainTrash().ifPresent(Batches::run);
  }

  private void deleteBefore(PartitionId id, long offset) throws IOException {
    LogTask<?> deletion = node.log(id).deleteRecordsBefore(offset, Trim.DELETE_RECORDS);
    node.logs.deletingBefore(id, node.log(id).firstOffset(), deletion).run();
  }

  private void cut(long offset) throws IOException {
    LogTask<?> truncation = node.log(ID).truncateTo(offset, Cut.DIVERGED);
    node.logs.truncating(ID, Cut.DIVERGED, 0, new Progress(offset, 0, 0), truncation).run();
  }

  private void setDelay(String delayMs) {
    List<PartitionImage> partitions = List.of(ALONE.partition(ID).orElseThrow());
    SettingValues own = TopicSettings.of(Map.of("file.delete.delay.ms", delayMs));
    node.logs.onTopic(ID, new TopicImage(ID.topicId(), NAME.topic(), partitions, own, false));
  }

  /** The offsets that an export of all entries has, and its complaints of damage. */
  private List<Object> exported() throws IOException {
    return exported(trash().entries().stream().map(TrashEntry::path).toList());
  }

  private List<Object> exported(List<Path> folders) throws IOException {
    List<Object> found = new ArrayList<>();
    LogExport.Sink sink =
        new LogExport.Sink() {
          @Override
          public void record(RecordReader record) {
            found.add(record.offset());
          }

          @Override
          public void damage(long fromOffset, long endOffset, String cause) {
            found.add(cause);
          }

          @Override
          public void note(String text) {}
        };
    for (Path folder : folders) {
      LogExport.run(node.disk, folder, 0, false, sink);
    }
    return found;
  }

  private static List<Long> offsets(long from, long toExclusive) {
    return LongStream.range(from, toExclusive).boxed().toList();
  }

  @Test
  void shouldReportAndExportAMovedReplicaThatWasAboutToStartOver() throws IOException {
    // given
    killBeforeStartingOver();
    List<NodeId> other = List.of(OTHER);

    // when
    node.check();
    listen();
    node.stored.recovered(image(ID, OTHER, EPOCH + 1, other, other, List.of()), SELF);

    // then
    assertThat(events).containsExactly("replica-moved 0-35 STRAY");
    assertThat(exported(List.of(Path.of(node.strays().get(0).path())))).isEqualTo(offsets(0, 35));
  }

  @Test
  void shouldListAndExportADeletedReplicaThatWasAboutToStartOver() throws IOException {
    // given
    killBeforeStartingOver();

    // when
    node.start(DELETED);

    // then
    assertThat(trash().entries()).extracting(TrashEntry::fromOffset).containsExactly(0L);
    assertThat(exported()).isEqualTo(offsets(0, 35));
  }

  private void killBeforeStartingOver() throws IOException {
    node.logs.checkpoint(Map.of(ID, new Progress(50, 50, 50))).run();
    node.kill();
  }

  @Test
  void shouldExportRemovedSegmentsWithTheRecordsThatWereHiddenBefore() throws IOException {
    // when
    deleteBefore(ID, 3);
    deleteBefore(ID, 25);
    node.losePower();
    node.start(ALONE);

    // then
    assertThat(events).containsExactly("delete-records 0-3 HIDDEN", "delete-records 3-25 TRASH");
    assertThat(exported()).isEqualTo(offsets(0, 20));
  }

  @Test
  void shouldKeepWhatRetentionRemoves() throws IOException {
    // given
    node.log(ID).configure(TopicSettings.of(Map.of("retention.bytes", "2000")));

    // when
    node.log(ID).enforceRetention(0, 35).run();

    // then
    assertThat(events).containsExactly("retention 0-20 TRASH");
    assertThat(exported()).isEqualTo(offsets(0, 20));
  }

  @Test
  void shouldKeepADeletedTopicWithItsSettingsAndItsStart() throws IOException {
    // given
    deleteBefore(ID, 3);

    // when
    node.remove(DELETED);
    List<TrashEntry> entries = trash().entries();
    restart(TIGHT, DELETED);
    maintain();

    // then
    assertThat(trash().entries()).isEqualTo(entries);
    assertThat(entries.get(0).origin().topic().settings()).containsEntry("segment.bytes", "1750");
    assertThat(events).endsWith("topic-deleted 3-35 TRASH");
    assertThat(exported()).isEqualTo(offsets(3, 35));
  }

  @Test
  void shouldHaveEachRecordAndSeeNoLossWhereverRemovalsAreInterrupted() throws IOException {
    // given: no restart, after which the cut would go to stray/
    node = new StorageNode();
    node.trashLimits = ROOMY;
    append(node.start(ALONE), 35, EPOCH);
    node.checkpoint();
    List<SimulatedDisk> crashed = RemovalTest.crashesOf(node);

    // when
    deleteBefore(ID, 10);
    cut(14);
    node.remove(DELETED);

    // then
    for (SimulatedDisk disk : crashed) {
      node = new StorageNode();
      node.trashLimits = ROOMY;
      node.disk = disk;
      assertThat(node.check().loss(ID)).isEmpty();
      node.start(DELETED);
      assertThat(node.valuesBelow(TRASH)).containsAll(values(0, 35));
      assertThat(exported())
          .as("all from the start of the deleted topic")
          .containsAll(offsets(10, 35));
    }
  }

  @Test
  void shouldKeepADivergedTail() throws IOException {
    // given
    append(node.log(ID), 30, EPOCH);

    // when
    cut(44);

    // then
    assertThat(events).containsExactly("diverged 44-65 TRASH");
    assertThat(exported()).isEqualTo(offsets(44, 65));
  }

  @Test
  void shouldSetAsideOnlyTheTailOfWhichAKillHasErasedWhetherItWasCommitted() throws IOException {
    // given
    append(node.log(ID), 10, EPOCH);
    node.kill();
    node.start(ALONE);

    // when
    cut(35);
    append(node.log(ID), 2, EPOCH + 1);
    cut(35);

    // then
    assertThat(node.valuesBelow(STRAY)).isEqualTo(values(35, 45));
    assertThat(node.strays()).hasSize(1);
    assertThat(exported()).isEqualTo(offsets(35, 37));
  }

  @Test
  void shouldReportATailThatMayHaveBeenAcknowledgedWhileItsNodeStopped() throws IOException {
    // given
    append(node.log(ID), 2, EPOCH);
    node.stop();
    node.start(ALONE);

    // when
    cut(35);

    // then
    assertThat(node.valuesBelow(STRAY)).isEqualTo(values(35, 37));
  }

  @Test
  void shouldKeepTheNewestAndTheLargestUnconfirmedTailsUntilTheirTopicIsDeleted()
      throws IOException {
    // given
    for (int records : List.of(9, 2, 3, 4, 5, 1)) {
      append(node.log(ID), records, EPOCH);
      node.kill();
      node.start(ALONE);
      cut(35);
    }
    assertThat(node.strays()).hasSize(5);
    assertThat(exported()).isEqualTo(offsets(35, 37));

    // when
    node.remove(DELETED);

    // then
    assertThat(node.files(STRAY)).isEmpty();
    assertThat(trash().entries()).hasSize(7);
  }

  @Test
  void shouldKeepTheRecordsBehindATornWrite() throws IOException {
    // given
    append(node.log(ID), 4, EPOCH);
    node.losePower();
    node.disk.flipByte(segment(30), node.disk.bytes(segment(30)).length / 9 * 6 + 100);

    // when
    PartitionLog log = node.start(ALONE);

    // then
    assertThat(log.endOffset()).isEqualTo(36);
    assertThat(exported()).contains(37L, 38L);
  }

  @ParameterizedTest
  @CsvSource({"LEFT_BEHIND, trash", "UNCLEAN, stray"})
  void shouldKeepALogThatStartsOver(Cut cut, String shelf) throws IOException {
    // given
    append(node.log(ID), 10, EPOCH);
    LogTask<?> reset = node.log(ID).startOverAt(50, cut);

    // when
    node.logs.truncating(ID, cut, 35, new Progress(50, 50, 50), reset).run();
    node.losePower();

    // then
    assertThat(node.valuesBelow(ROOT.resolve(shelf))).isEqualTo(values(0, 45));
  }

  @ParameterizedTest
  @CsvSource({"0, 45, 0, trash", "0, 35, 0, stray", "20, 45, 20, trash", "20, 45, 0, stray"})
  void shouldSetFormerFilesAsideUnlessTheRepairedLogHasAllThatIsNeeded(
      int start, int end, long neededFrom, String shelf) throws IOException {
    // given
    append(node.log(ID), 10, EPOCH);
    node.kill();
    PartitionLog log = node.start(ADDING);
    if (start > 0) {
      log.startOverAt(start, Cut.LEFT_BEHIND).run();
    }
    append(log, end - start, EPOCH);

    // when
    node.logs.endRepair(ID, false, neededFrom).run();

    // then
    assertThat(node.valuesBelow(ROOT.resolve(shelf))).isEqualTo(values(0, 45));
  }

  @ParameterizedTest
  @ValueSource(longs = {0, -365 * DAY_MS})
  void shouldExpireAfterADayAlsoIfTheClockIsSetBack(long jumpMs) throws IOException {
    // given
    node.remove(DELETED);
    time.jumpWallClockMs(jumpMs);
    maintain();
    time.advanceMs(DAY_MS - 1);
    maintain();
    assertThat(trash().entries()).hasSize(1);

    // when
    time.advanceMs(1);
    maintain();

    // then
    assertThat(events).endsWith("topic-deleted 0-35 EXPIRED");
    assertThat(node.files(TRASH)).isEmpty();
  }

  @Test
  void shouldNotExpireWhileItIsHeld() throws IOException {
    // given
    node.remove(DELETED);
    Closeable hold = trash().hold(ID.topicId());
    time.advanceMs(2 * DAY_MS);
    maintain();
    assertThat(trash().entries()).hasSize(1);

    // when
    hold.close();
    maintain();

    // then
    assertThat(trash().entries()).isEmpty();
  }

  @Test
  void shouldEmptyItselfAndKeepNothingWhenItIsTurnedOff() throws IOException {
    // given
    deleteBefore(ID, 10);

    // when
    restart(new TrashLimits(0, 1 << 20, 20, 100), ALONE);
    maintain();
    node.remove(DELETED);

    // then
    assertThat(node.valuesBelow(ROOT)).isEmpty();
    assertThat(events).endsWith("topic-deleted 10-35 DELETED");
  }

  @Test
  void shouldApplyATopicsDelayToOlderEntriesAndToADeletionWhileTheNodeWasDown() throws IOException {
    // given
    deleteBefore(ID, 10);
    setDelay("1000");
    maintain();
    restart(ROOMY, DELETED);
    assertThat(exported()).isEqualTo(offsets(0, 35));

    // when
    time.advanceMs(1_000);
    maintain();

    // then
    assertThat(node.valuesBelow(ROOT)).isEmpty();
  }

  @Test
  void shouldGiveUpTheOldestSegmentsAsLogsGrowIntoTheirSpace() throws IOException {
    // given
    restart(TIGHT, DELETED);
    restart(TIGHT, CREATED_AGAIN);

    // when
    append(node.log(NEWER), 13, EPOCH);
    node.logs.onSize(NEWER, node.log(NEWER).sizeBytes());
    maintain();

    // then
    assertThat(events).containsExactly("topic-deleted 0-10 SIZE");
    assertThat(exported()).isEqualTo(offsets(10, 35));
  }

  @ParameterizedTest
  @CsvSource({"6000, 100, SIZE", "1000000, 4, COUNT"})
  void shouldKeepASuddenLossWhileSteadyRemovalsGiveUpTheirOwn(
      long extraBytes, int maxEntries, Eviction cause) throws IOException {
    // given
    node.remove(DELETED);
    restart(new TrashLimits(DAY_MS, extraBytes, 20, maxEntries), CREATED_AGAIN);
    append(node.log(NEWER), 1, EPOCH);

    // when
    for (int end = 10; end <= 80; end += 10) {
      append(node.log(NEWER), 10, EPOCH);
      deleteBefore(NEWER, end);
    }

    // then
    assertThat(trash().entries()).map(TrashEntry::fromOffset).containsExactly(0L, 50L, 60L, 70L);
    assertThat(events).endsWith("delete-records 40-50 " + cause);
  }

  @Test
  void shouldKeepAllPartitionsOfATopicThatWasDeletedWhileTheNodeWasDown() throws IOException {
    // given
    for (Map.Entry<Path, ByteBuffer> file : node.files(StorageNode.FOLDER).entrySet()) {
      node.write(
          ROOT.resolve("orders-1").resolve(file.getKey().getFileName()), file.getValue().array());
    }

    // when
    restart(TIGHT, DELETED);

    // then
    assertThat(node.valuesBelow(TRASH)).hasSize(70);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldKeepPinnedEntriesBeyondTheLimitsOfSpaceUntilTheyExpire(boolean isPinDamaged)
      throws IOException {
    // given
    node.remove(DELETED);
    trash().pin();
    node.losePower();
    if (isPinDamaged) {
      node.disk.flipByte(TRASH.resolve("pinned"), 1);
    }
    node.start(DELETED);
    restart(TIGHT, CREATED_AGAIN);
    node.disk.setSpace(new Disk.Space(100_000, 1_000));

    // when
    append(node.log(NEWER), 45, EPOCH);
    deleteBefore(NEWER, 10);
    maintain();

    // then
    assertThat(exported()).isEqualTo(offsets(0, 35));
    time.advanceMs(DAY_MS);
    maintain();
    assertThat(events).endsWith("topic-deleted 0-35 EXPIRED");
  }

  @Test
  void shouldKeepADeletedTopicWhenPinnedEntriesHaveReachedTheLimitOfNumber() throws IOException {
    // given
    restart(new TrashLimits(DAY_MS, 1 << 20, 20, 1), ALONE);
    deleteBefore(ID, 10);
    trash().pin();

    // when
    node.remove(DELETED);
    maintain();

    // then
    assertThat(node.valuesBelow(TRASH)).hasSize(35);
  }

  @Test
  void shouldNotPinLaterEntriesWhenThePinnedOnesAreGone() throws IOException {
    // given
    deleteBefore(ID, 10);
    trash().pin();
    trash().purge(entry -> true);
    restart(ROOMY, ALONE);
    node.disk.setSpace(new Disk.Space(100_000, 1_000));

    // when
    deleteBefore(ID, 20);

    // then
    assertThat(trash().entries()).isEmpty();
  }

  @Test
  void shouldFreeAFifthOfTheVolume() throws IOException {
    // given
    node.remove(DELETED);
    node.disk.setSpace(new Disk.Space(100_000, 18_000));

    // when
    maintain();

    // then
    assertThat(events).endsWith("topic-deleted 0-20 LOW_SPACE");
    assertThat(exported()).isEqualTo(offsets(20, 35));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldGiveItsSpaceToAWriteAndThenEmptyItself(boolean isPinned) throws IOException {
    // given
    deleteBefore(ID, 30);
    if (isPinned) {
      trash().pin();
    }
    node.disk.setCapacityBytes(
        node.files(ROOT).values().stream().mapToLong(ByteBuffer::remaining).sum() + 50);

    // when
    append(node.log(ID), 12, EPOCH);
    maintain();

    // then
    assertThat(Batches.valuesFrom(node.log(ID), 30)).isEqualTo(values(30, 47));
    assertThat(events).contains("delete-records 0-10 DISK_FULL");
    assertThat(node.files(TRASH)).hasSize(isPinned ? 1 : 0);
    assertThat(trash().entries()).isEmpty();
  }

  @Test
  void shouldDeleteWhatItCannotKeep() throws IOException {
    // given
    node.disk.failWhen(step -> step.kind() == Kind.WRITE && step.path().startsWith(TRASH));

    // when
    deleteBefore(ID, 10);
    node.remove(DELETED);

    // then
    assertThat(events)
        .containsExactly("delete-records 0-10 DELETED", "topic-deleted 10-35 DELETED");
    assertThat(node.valuesBelow(ROOT)).isEmpty();
    assertThat(node.files(TRASH)).isEmpty();
  }

  @Test
  void shouldNotClaimAPurgeThatLeftFiles() throws IOException {
    // given
    deleteBefore(ID, 10);
    node.disk.failWhen(step -> step.kind() == Kind.DELETE);

    // when / then
    assertThatThrownBy(() -> trash().purge(entry -> true)).hasMessageContaining("cannot delete");
    assertThat(trash().entries()).hasSize(1);
  }

  @Test
  void shouldTakeADeletedTopicOnceAnotherProgramHasClosedItsFiles() throws IOException {
    // given
    node.isHeld = ROOT.resolve(NAME.toString())::equals;
    node.remove(DELETED);
    maintain();
    assertThat(events).isEmpty();

    // when
    node.isHeld = path -> false;
    maintain();

    // then
    assertThat(exported()).hasSize(35);
  }

  @Test
  void shouldOpenALogOfWhichAnotherProgramHeldADeletedSegment() throws IOException {
    // given
    node.isHeld = path -> path.toString().endsWith(".log");
    assertThatThrownBy(() -> deleteBefore(ID, 10)).hasMessageContaining("another program");
    node.isHeld = path -> false;
    deleteBefore(ID, 20);

    // when
    node.stop();
    node.start(ALONE);

    // then
    assertThat(node.log(ID).damage()).isEmpty();
    assertThat(node.log(ID).startOffset()).isEqualTo(20);
    assertThat(node.log(ID).endOffset()).isEqualTo(35);
    deleteBefore(ID, 20);
    assertThat(node.log(ID).firstOffset()).isEqualTo(20);
  }
}
