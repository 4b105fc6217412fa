package io.millrace.partition.storage;

import static io.millrace.partition.storage.StorageNode.ALONE;
import static io.millrace.partition.storage.StorageNode.EPOCH;
import static io.millrace.partition.storage.StorageNode.FOLDER;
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
import io.millrace.log.PartitionLog;
import io.millrace.log.directory.PartitionCheckpoint;
import io.millrace.log.segment.SegmentFiles;
import io.millrace.log.simulation.Loss;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.RecoveryEpochs;
import io.millrace.model.Removal.Trim;
import io.millrace.model.TopicId;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.DeletedTopics;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.status.StrayDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which directories are deleted, which are set aside, and how they return. */
@AlsoAsWindows
final class RemovalTest {
  private static final PartitionId NEWER = new PartitionId(new TopicId(2, 2), 0);
  private static final ClusterImage DELETED =
      NO_TOPICS.withDeletedTopics(DeletedTopics.NONE.with(ID.topicId()));
  private static final ClusterImage CREATED_AGAIN =
      image(NEWER, SELF, 0, List.of(SELF), List.of(SELF), List.of());
  private static final ClusterImage ADDING =
      image(ID, OTHER, EPOCH + 2, List.of(OTHER, SELF), List.of(OTHER), List.of(SELF));

  private StorageNode node;

  @BeforeEach
  void writeRecords() throws IOException {
    node = StorageNode.withRecords();
  }

  private static ClusterImage movedAway(int leaderEpoch) {
    return image(ID, OTHER, leaderEpoch, List.of(OTHER), List.of(OTHER), List.of());
  }

  @Test
  void shouldSetAsideWhatTheMetadataLacksAndBringItBackWithItsCheckpoint() throws IOException {
    // given
    node.log(ID).deleteRecordsBefore(3, Trim.DELETE_RECORDS).run();
    node.stop();
    node.start(NO_TOPICS);
    List<StrayDirectory> strays = node.strays();
    node.stop();

    // when
    PartitionLog log = node.start(ALONE);

    // then
    assertThat(strays)
        .singleElement()
        .satisfies(
            stray -> {
              assertThat(stray.name()).isEqualTo(NAME);
              assertThat(stray.reason()).isEqualTo(StrayDirectory.Reason.UNKNOWN);
              assertThat(stray.sizeBytes()).isEqualTo(log.sizeBytes());
            });
    assertThat(node.stored.hasLostRecords()).isFalse();
    assertThat(node.directory.checkpointOf(ID)).isEqualTo(new PartitionCheckpoint(35, 35, 3));
    assertThat(Batches.valuesFrom(log, log.startOffset())).isEqualTo(values(3, 35));
    assertThat(node.files(ROOT.resolve("stray"))).isEmpty();
  }

  @Test
  void shouldNoticeWhatADirectoryLostWhileItWasSetAside() throws IOException {
    // given
    node.stop();
    node.start(NO_TOPICS);
    node.delete(SegmentFiles.log(Path.of(node.strays().get(0).path()), 30));
    node.stop();

    // when / then
    assertThatThrownBy(() -> node.start(ALONE)).hasMessageContaining(segment(30) + " is missing");
  }

  @Test
  void shouldSetAsideAnOpenLogWhoseTopicVanishesWithoutADeletion() throws IOException {
    // when
    node.remove(NO_TOPICS);

    // then
    assertThat(node.valuesBelow(ROOT.resolve("stray"))).isEqualTo(values(0, 35));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldKeepTheRecordsThatAForcedRecoveryWentOnWithout(boolean isAddedAgain)
      throws IOException {
    // given
    int epoch = EPOCH + RecoveryEpochs.STEP;
    node.stop();

    // when
    node.start(
        isAddedAgain
            ? image(ID, OTHER, epoch, List.of(OTHER, SELF), List.of(OTHER), List.of(SELF))
            : movedAway(epoch));

    // then
    assertThat(node.valuesBelow(ROOT.resolve("stray"))).isEqualTo(values(0, 35));
    assertThat(node.strays())
        .extracting(StrayDirectory::reason)
        .containsExactly(StrayDirectory.Reason.REPLACED);
  }

  @Test
  void shouldDeleteADeletedTopicAtAStart() throws IOException {
    // given
    node.stop();

    // when
    node.start(DELETED);

    // then
    assertThat(node.valuesBelow(ROOT)).isEmpty();
  }

  @Test
  void shouldSwapTopicsOfOneNameWithoutDeletingEither() throws IOException {
    // given
    node.stop();
    append(node.start(CREATED_AGAIN), 2, 0);
    node.stop();

    // when
    PartitionLog log = node.start(ALONE);

    // then
    assertThat(Batches.valuesFrom(log, 0)).isEqualTo(values(0, 35));
    assertThat(node.valuesBelow(ROOT.resolve("stray"))).isEqualTo(values(0, 2));
  }

  @Test
  void shouldDeleteADeletedTopicWhoseNameIsTakenAgain() throws IOException {
    // given
    node.stop();

    // when
    node.start(CREATED_AGAIN.withDeletedTopics(DELETED.deletedTopics()));

    // then
    assertThat(node.valuesBelow(ROOT)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"2, 35", "3, 35", "4, 0"})
  void shouldDeleteAMovedReplicaOnlyInAnEpochAfterItsLastRecord(int leaderEpoch, int recordsLeft)
      throws IOException {
    // when
    node.remove(movedAway(leaderEpoch));

    // then
    assertThat(node.disk.exists(FOLDER)).isFalse();
    assertThat(node.valuesBelow(ROOT)).hasSize(recordsLeft);
  }

  @ParameterizedTest
  @CsvSource({"2, UNKNOWN", "3, UNKNOWN", "4, UNCONFIRMED"})
  void shouldSetAsideAReplicaThatMovedAwayBeforeTheStart(
      int leaderEpoch, StrayDirectory.Reason reason) throws IOException {
    // given
    node.stop();

    // when
    node.start(movedAway(leaderEpoch));

    // then
    assertThat(node.strays()).extracting(StrayDirectory::reason).containsExactly(reason);
    assertThat(node.valuesBelow(ROOT)).hasSize(35);
  }

  @Test
  void shouldNotTrustARemovalWithoutANewLeaderEpoch() throws IOException {
    // when
    node.remove(movedAway(EPOCH));

    // then
    assertThat(node.valuesBelow(ROOT)).hasSize(35);
  }

  @Test
  void shouldLeaveALogAloneThatANewerImageHasOpened() throws IOException {
    // given
    node.stop();
    node.check();
    node.open(ID, ALONE);

    // when
    node.stored.recovered(movedAway(EPOCH + 1), SELF);

    // then
    assertThat(node.valuesBelow(FOLDER)).isEqualTo(values(0, 35));
  }

  @Test
  void shouldCopyAReplicaAnewThatIsBeingAdded() throws IOException {
    // given
    node.stop();

    // when
    PartitionLog log = node.start(ADDING);

    // then
    assertThat(log.endOffset()).isZero();
    assertThat(log.damage()).isEmpty();
    assertThat(node.valuesBelow(ROOT.resolve("repair"))).isEqualTo(values(0, 35));
  }

  @Test
  void shouldKeepTheLogOfAnAddedReplicaThatWasTheLastInSync() throws IOException {
    // given
    List<NodeId> self = List.of(SELF);
    List<NodeId> none = List.of();
    PartitionImage leaderless =
        new PartitionImage(
            0,
            Optional.empty(),
            EPOCH,
            0,
            List.of(OTHER, SELF),
            none,
            self,
            none,
            self,
            false,
            none);
    TopicImage topic = ADDING.topic(ID.topicId()).orElseThrow();
    node.stop();

    // when
    PartitionLog log =
        node.start(
            ADDING.withTopic(
                new TopicImage(
                    topic.id(), topic.name(), List.of(leaderless), topic.settings(), false)));

    // then
    assertThat(log.endOffset()).isEqualTo(35);
  }

  @Test
  void shouldKeepOneFormerCopyHoweverOftenItRestartsWhileItIsAdded() throws IOException {
    // given
    node.stop();
    append(node.start(ADDING), 5, EPOCH);
    node.stop();

    // when
    node.start(ADDING);

    // then
    assertThat(node.disk.list(ROOT.resolve("repair"))).hasSize(1);
  }

  @Test
  void shouldNotBringBackADirectoryForAReplicaThatIsBeingAdded() throws IOException {
    // given
    node.remove(movedAway(EPOCH));

    // when
    PartitionLog log = node.open(ID, ADDING);

    // then
    assertThat(log.endOffset()).isZero();
    assertThat(node.strays()).hasSize(1);
  }

  @Test
  void shouldKeepEveryRecordWhereverTheMachineStopsBetweenStrayAndBack() throws IOException {
    // given
    node.stop();
    List<SimulatedDisk> crashed = crashesOf(node);
    node.start(NO_TOPICS);
    node.stop();
    node.start(ALONE);

    for (SimulatedDisk disk : crashed) {
      StorageNode next = new StorageNode();
      next.disk = disk;

      // when
      PartitionLog log = next.start(ALONE);

      // then
      assertThat(Batches.valuesFrom(log, 0)).isEqualTo(values(0, 35));
      assertThat(next.directory.checkpointOf(ID).recoveryPoint()).isEqualTo(35);
    }
  }

  @Test
  void shouldNotTakeAnInterruptedDeletionForALoss() throws IOException {
    // given
    List<SimulatedDisk> killed = new ArrayList<>();
    node.disk.observe(operation -> killed.add(node.disk.afterKill()));
    node.remove(DELETED);

    for (SimulatedDisk disk : killed) {
      StorageNode next = new StorageNode();
      next.disk = disk;

      // when
      next.start(DELETED);

      // then
      assertThat(next.stored.hasLostRecords()).isFalse();
      assertThat(next.valuesBelow(ROOT)).isEmpty();
    }
  }

  /** The disks that a kill or a power loss before each further operation would leave. */
  static List<SimulatedDisk> crashesOf(StorageNode node) {
    List<SimulatedDisk> crashed = new ArrayList<>();
    SimulatedDisk disk = node.disk;
    disk.observe(
        operation -> {
          crashed.add(disk.afterKill());
          crashed.add(disk.afterPowerLoss(Loss.TORN, operation.number()));
        });
    return crashed;
  }
}
