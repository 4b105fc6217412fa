package io.millrace.partition.storage;

import static io.millrace.partition.storage.StorageNode.EPOCH;
import static io.millrace.partition.storage.StorageNode.ID;
import static io.millrace.partition.storage.StorageNode.NAME;
import static io.millrace.partition.storage.StorageNode.NO_TOPICS;
import static io.millrace.partition.storage.StorageNode.ROOT;
import static io.millrace.partition.storage.StorageNode.SELF;
import static io.millrace.partition.storage.StorageNode.values;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.millrace.bus.report.RestoreSteps;
import io.millrace.log.AppendOutcome;
import io.millrace.log.Batches;
import io.millrace.log.Disk;
import io.millrace.log.PartitionLog;
import io.millrace.log.directory.PurgedOffsets;
import io.millrace.log.directory.TrashLimits;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.model.PartitionId;
import io.millrace.model.Removal;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicId;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.restore.CopiedLog;
import io.millrace.model.restore.CopyOrder;
import io.millrace.model.restore.KeptLog;
import io.millrace.model.restore.OffsetSpan;
import io.millrace.partition.TestBatches;
import io.millrace.record.BatchHeader;
import io.millrace.record.Erasure;
import io.millrace.record.ErasureMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TrashCopiesTest {
  private static final TopicId FIRST = new TopicId(2, 1);
  private static final TopicId SECOND = new TopicId(2, 2);
  private static final OffsetSpan ALL = new OffsetSpan(0, 35);
  private static final ClusterImage DELETED =
      NO_TOPICS.withDeletedTopics(NO_TOPICS.deletedTopics().with(ID.topicId()));

  private StorageNode node;

  @BeforeEach
  void fillNode() throws IOException {
    node = StorageNode.withRecords();
    node.directory
        .trash()
        .configure(TrashLimits.of(BrokerSettings.of(Map.of())), TimeSource.SYSTEM);
  }

  private TrashCopies copies() {
    return new TrashCopies(node.directory, TimeSource.SYSTEM);
  }

  private void trim(long offset) {
    Batches.run(
        node.logs.deletingBefore(
            ID, offset, node.log(ID).deleteRecordsBefore(offset, Removal.Trim.DELETE_RECORDS)));
  }

  private CopiedLog restore(TopicId id, OffsetSpan span, BooleanSupplier isCancelled)
      throws IOException {
    CopyOrder order =
        new CopyOrder(ID.topicId(), id, NAME.topic(), List.of(new CopyOrder.Part(0, span, EPOCH)));
    try (TrashCopies.Copying copying = copies().begin(order)) {
      CopiedLog copied = copying.copy(isCancelled).get(0);
      copying.place();
      return copied;
    }
  }

  private static ClusterImage created(TopicId id) {
    return StorageNode.image(
            new PartitionId(id, 0), SELF, EPOCH + 1, List.of(SELF), List.of(SELF), List.of())
        .withDeletedTopics(DELETED.deletedTopics());
  }

  private List<String> valuesAfterPowerLoss(TopicId id) throws IOException {
    node.losePower();
    PartitionLog log = node.start(created(id));
    return Batches.valuesFrom(log, log.startOffset());
  }

  @Test
  void shouldJoinTheTrashToTheLogAndTellGaps() throws IOException {
    // given
    trim(10);
    trim(20);
    trim(32);
    node.directory.trash().purge(entry -> entry.fromOffset() == 10);

    // when
    KeptLog log =
        copies().survey(NAME.topic(), 0, StorageNode.ALONE).orElseThrow().get(0).logs().get(0);

    // then
    assertThat(log)
        .isEqualTo(
            new KeptLog(
                0, EPOCH, 32, 35, false, List.of(new OffsetSpan(0, 10), new OffsetSpan(20, 35))));
    assertThat(copies().survey(NAME.topic(), 0, DELETED)).as("before its removal").isEmpty();
  }

  private KeptLog surveyed() throws IOException {
    return copies().survey(NAME.topic(), 0, StorageNode.ALONE).orElseThrow().get(0).logs().get(0);
  }

  @Test
  void shouldOfferNoHiddenRecordsWhileTheTrashIsOff() throws IOException {
    // given
    node.directory.trash().configure(new TrashLimits(0, 0, 0, 1), TimeSource.SYSTEM);

    // when
    trim(13);

    // then
    assertThat(surveyed().spans()).containsExactly(new OffsetSpan(13, 35));
  }

  @Test
  void shouldRememberAPurgeAfterAPowerLossAndRefuseIfItCannotBeRead() throws IOException {
    // given
    trim(3);
    new PurgedOffsets(node.directory).raiseToLogStarts(NAME::equals);

    // when
    node.losePower();
    node.start(StorageNode.ALONE);

    // then
    assertThat(surveyed().purgedOffset()).isEqualTo(3);
    node.disk.flipByte(StorageNode.ROOT.resolve("trash/purged"), ID.toString().length());
    assertThatThrownBy(this::surveyed).hasMessageContaining("delete it, and repeat the purges");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldLeaveOneCopyWhereverAnAttemptEnds(boolean losesPower) throws IOException {
    // given
    trim(20);
    node.remove(DELETED);
    List<SimulatedDisk> crashes = new ArrayList<>();
    SimulatedDisk disk = node.disk;
    disk.observe(next -> crashes.add(disk.afterKill()));
    restore(FIRST, ALL, () -> false);
    crashes.add(disk.afterKill());
    assertThat(crashes).hasSizeGreaterThan(20);

    for (SimulatedDisk crash : crashes) {
      node = new StorageNode();
      node.disk = crash;
      if (losesPower) {
        node.losePower();
      }

      // when
      node.start(DELETED);
      restore(SECOND, ALL, () -> false);
      copies().deleteSuperseded(NAME.topic(), created(SECOND));

      // then
      assertThat(valuesAfterPowerLoss(SECOND)).isEqualTo(values(0, 35));
      assertThat(node.valuesBelow(ROOT)).as("in the trash and the new log").hasSize(70);
    }
  }

  private static ByteBuffer marker(long erasedOffset, long offset) {
    ByteBuffer marker = ErasureMarker.ofOffset(erasedOffset, null, List.of(), 1);
    BatchHeader.setBaseOffset(marker, 0, offset);
    BatchHeader.setLeaderEpoch(marker, 0, EPOCH);
    return marker;
  }

  @ParameterizedTest
  @ValueSource(longs = {10, 36})
  void shouldKeepAnErasurePendingWhetherOrNotTheCopyReachesItsMarker(long end) throws IOException {
    // given
    node.log(ID).appendAsFollower(marker(3, 35), EPOCH);
    Batches.flush(node.log(ID));
    trim(20);
    node.remove(DELETED);

    // when
    restore(FIRST, new OffsetSpan(0, end), () -> false);
    node.losePower();

    // then
    assertThat(node.start(created(FIRST)).erasures().pending())
        .extracting(Erasure::erasedOffset)
        .containsExactly(3L);
  }

  @Test
  void shouldRepeatTheErasuresOfOtherNodesThatNameCopiedRecords() throws IOException {
    // given
    node.remove(DELETED);
    CopyOrder.Part part = new CopyOrder.Part(0, ALL, EPOCH, List.of(marker(40, 50), marker(7, 51)));
    CopyOrder order = new CopyOrder(ID.topicId(), FIRST, NAME.topic(), List.of(part));

    // when
    try (TrashCopies.Copying copying =
        copies().begin(RestoreSteps.order(RestoreSteps.ofOrder(order)))) {
      copying.copy(() -> false);
      copying.place();
    }

    // then
    assertThat(node.open(new PartitionId(FIRST, 0), created(FIRST)).erasures().pending())
        .extracting(Erasure::markerOffset, Erasure::erasedOffset)
        .containsExactly(tuple(35L, 7L));
  }

  @Test
  void shouldAbortAnOpenTransactionAndLetProducersBeginAnew() throws IOException {
    // given
    node.log(ID).append(TestBatches.of(1, 7, 0), EPOCH);
    ByteBuffer open = TestBatches.transactional(1, 8, 0, 0);
    BatchHeader.setBaseOffset(open, 0, 36);
    BatchHeader.setLeaderEpoch(open, 0, EPOCH);
    node.log(ID).appendAsFollower(open, EPOCH);
    node.remove(DELETED);

    // when
    CopiedLog copied = restore(FIRST, new OffsetSpan(0, 37), () -> false);
    PartitionLog log = node.open(new PartitionId(FIRST, 0), created(FIRST));

    // then
    assertThat(copied.aborted()).isOne();
    assertThat(log.lastStableOffset(38)).isEqualTo(38);
    assertThat(log.append(TestBatches.of(1, 7, 0), EPOCH + 1))
        .isEqualTo(new AppendOutcome.Appended(38, 38, -1));
  }

  @Test
  void shouldFollowSegmentsThatRetentionMovesDuringTheCopy() throws IOException {
    // when
    restore(
        FIRST,
        new OffsetSpan(3, 33),
        () -> {
          trim(30);
          return false;
        });

    // then
    assertThat(valuesAfterPowerLoss(FIRST)).isEqualTo(values(3, 33));
  }

  @ParameterizedTest
  @ValueSource(ints = {7, 15, 100}) // In the offset, the leader epoch and the value.
  void shouldEndBeforeADamagedBatch(int position) throws IOException {
    // given
    int batchBytes = node.disk.bytes(StorageNode.segment(10)).length / 10;
    node.disk.flipByte(StorageNode.segment(10), 2 * batchBytes + position);
    trim(30);

    // when
    CopiedLog copied = restore(FIRST, ALL, () -> false);

    // then
    assertThat(copied.damaged()).contains(new OffsetSpan(12, 20));
    assertThat(valuesAfterPowerLoss(FIRST)).isEqualTo(values(0, 12));
  }

  @Test
  void shouldLeaveNoFilesWhenTheSourceIsPurgedOrTheCopyGivenUp() throws IOException {
    // given
    trim(20);
    node.directory.trash().purge(entry -> true);
    List<String> before = node.disk.list(ROOT);

    // when // then
    assertThatThrownBy(() -> restore(FIRST, ALL, () -> false)).hasMessageContaining("has left");
    assertThatThrownBy(() -> restore(FIRST, new OffsetSpan(20, 35), () -> true))
        .hasMessageContaining("given up");
    assertThat(node.disk.list(ROOT)).hasSameElementsAs(before);
  }

  @Test
  void shouldRefuseACopyThatWouldEvictItsSource() throws IOException {
    // given
    node.remove(DELETED);
    node.disk.setSpace(new Disk.Space(20_000, 6_500));

    // when // then
    assertThatThrownBy(() -> restore(FIRST, ALL, () -> false)).hasMessageContaining("free bytes");
    assertThat(node.valuesBelow(ROOT)).isEqualTo(values(0, 35));
  }

  @Test
  void shouldKeepADirectoryThatWasAReplicaAndACopyWhoseTopicMayStillCome() throws IOException {
    // given
    restore(FIRST, ALL, () -> false);
    node.remove(NO_TOPICS);

    // when // then
    copies().deleteSuperseded(NAME.topic(), NO_TOPICS);
    assertThat(node.strays()).hasSize(2);
    copies().deleteSuperseded(NAME.topic(), created(SECOND));
    assertThat(node.strays()).singleElement().asString().contains(ID.toString());
  }

  @Test
  void shouldOfferThePartitionOfADeletedTopicThatWentBeforeTheGivenTime() throws IOException {
    // given
    trim(20);
    node.remove(DELETED);

    // when
    var topics = copies().survey(NAME.topic(), Long.MAX_VALUE, DELETED).orElseThrow();

    // then
    assertThat(topics).hasSize(1);
    assertThat(topics.get(0).logs().get(0).spans()).containsExactly(new OffsetSpan(20, 35));
  }
}
