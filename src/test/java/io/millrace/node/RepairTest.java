package io.millrace.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.log.directory.DataDirectory;
import io.millrace.log.simulation.Loss;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.metadata.MemberId;
import io.millrace.metadata.MetadataState;
import io.millrace.metadata.raft.StoredJournal;
import io.millrace.model.NodeId;
import io.millrace.model.RecoveryEpochs;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RepairTest {
  @TempDir private Path scratch;
  private final Random random = new Random(2);

  @Test
  void shouldRejoinAsANewMemberWithItsIdAndPartitions() throws IOException {
    // given
    StoredNode node = StoredNode.released("three-nodes/node-2", scratch);
    ClusterStart before = node.startInCluster();
    String journal = node.newestLog();
    node.write(journal, Arrays.copyOf(node.read(journal), 1024));
    List<String> folders = folders(node);

    // when
    Path old = stopped(node).rejoin(random);

    // then
    ClusterStart start = node.startInCluster();
    assertThat(start.rejoins()).isTrue();
    assertThat(start.clusterId()).isEmpty();
    assertThat(start.nodeId()).contains(new NodeId(2));
    assertThat(start.directoryId()).isNotEqualTo(before.directoryId());
    assertThat(folders(node)).isNotEmpty().isEqualTo(folders);
    assertThat(node.disk.list(old))
        .contains("manifest", "meta.properties", journal.substring("metadata/".length()));
    start.joined("recovered", new NodeId(2), new MemberId(new NodeId(1), "founder"));
    assertThat(node.startInCluster().clusterId()).contains("recovered");
  }

  @ParameterizedTest
  @ValueSource(strings = {"manifest", "meta.properties", "cluster.properties"})
  void shouldRejoinWhicheverOfItsOwnFilesIsDamaged(String file) throws IOException {
    // given
    StoredNode node = StoredNode.released("three-nodes/node-2", scratch);
    node.startInCluster();
    node.write(file, new byte[100]);

    // when
    stopped(node).rejoin(random);

    // then
    assertThat(node.startInCluster().nodeId()).contains(new NodeId(2));
  }

  @Test
  void shouldNotLetASingleNodeRejoin() throws IOException {
    // given
    StoredNode node = new StoredNode(new SimulatedDisk());
    node.runAlone(1);

    // when // then
    assertThatThrownBy(() -> stopped(node).rejoin(random)).hasMessageContaining("cluster recover");
  }

  @Test
  void shouldGoOnWithOneVoterBeyondAllThatTheOthersMayHaveDecided() throws IOException {
    // given
    StoredNode node = StoredNode.released("three-nodes/node-2", scratch);
    NodeId self = new NodeId(2);
    MemberId member = NodeFiles.memberOf(stopped(node).identity());
    MetadataState before =
        StoredJournal.read(node.place().metadata(), member).orElseThrow().metadata().state();
    String lost = folders(node).get(0);
    node.delete(lost);
    int operations = node.disk.operations().size();

    // when
    ForcedRecovery recovery = ForcedRecovery.examine(stopped(node));
    assertThat(node.disk.operations()).as("examining changes nothing").hasSize(operations);
    recovery.force(random);

    // then
    assertThat(recovery.report().absent()).map(Object::toString).contains(lost);
    assertThat(recovery.report().otherNodes()).containsExactly(new NodeId(1), new NodeId(3));
    MetadataState after = node.copy().runAlone(0);
    assertThat(after.cluster().clusterId()).isNotEqualTo(before.cluster().clusterId());
    assertThat(after.nextProducerId()).isGreaterThan(before.nextProducerId() + 1_000_000);
    assertThat(after.cluster().access().users())
        .isNotEmpty()
        .containsExactlyElementsOf(before.cluster().access().users());
    for (TopicImage old : before.cluster().topics()) {
      TopicImage topic = after.cluster().topic(old.id()).orElseThrow();
      assertThat(topic.replicationFactor()).isEqualTo(old.replicationFactor());
      for (PartitionImage partition : topic.partitions()) {
        boolean isHeld = folders(node).contains(topic.name() + "-" + partition.partition());
        assertThat(partition.mayLead(self)).isEqualTo(isHeld);
        assertThat(partition.replicas().equals(List.of(self))).isEqualTo(isHeld);
        assertThat(
                RecoveryEpochs.separate(
                    old.partitions().get(partition.partition()).leaderEpoch() + 1_000,
                    partition.leaderEpoch()))
            .isTrue();
      }
    }
    ClusterStart start = node.startInCluster();
    assertThat(start.founder()).isEqualTo(new MemberId(self, start.directoryId()));
  }

  @Test
  void shouldGoOnWithTheEntriesBeforeTheDamageOfASingleNode() throws IOException {
    // given
    StoredNode node = new StoredNode(new SimulatedDisk());
    node.runAlone(1);
    node.disk.flipByte(
        StoredNode.DATA.resolve(node.newestLog()), node.read(node.newestLog()).length - 5);

    // when
    ForcedRecovery recovery = ForcedRecovery.examine(stopped(node));
    recovery.force(random);

    // then
    assertThat(recovery.report().lastEntry()).isEqualTo(2);
    assertThat(recovery.report().damage().orElseThrow()).contains("is truncated, corrupt or stale");
    assertThat(node.runAlone(0).nextProducerId()).isGreaterThan(node.acknowledged);
  }

  @Test
  void shouldGoBeyondAnEarlierRecoveryFromMetadataThatIsOlderThanIt() throws IOException {
    // given
    StoredNode node = new StoredNode(new SimulatedDisk());
    node.runAlone(1);
    String oldLog = node.newestLog();
    byte[] backup = node.read(oldLog);
    ForcedRecovery.examine(stopped(node)).force(random);
    long given = node.runAlone(1).nextProducerId();
    node.delete("metadata");
    node.disk.createDirectories(node.place().metadataPath());
    node.write(oldLog, backup);

    // when
    ForcedRecovery.examine(stopped(node)).force(random);

    // then
    assertThat(node.runAlone(0).nextProducerId()).isGreaterThan(given + 1_000_000);
  }

  @Test
  void shouldRecoverFromTheMetadataThatRejoinSetAside() throws IOException {
    // given
    StoredNode node = StoredNode.released("three-nodes/node-2", scratch);
    Path old = stopped(node).rejoin(random);

    // when
    ForcedRecovery recovery = ForcedRecovery.examine(stopped(node));
    recovery.force(random);

    // then
    assertThat(recovery.report().source()).isEqualTo(old);
    assertThat(node.runAlone(0).cluster().topics()).isNotEmpty();
  }

  @Test
  void shouldSendANodeWithoutMetadataToTheExport() throws IOException {
    // given
    StoredNode node = StoredNode.released("three-nodes/node-2", scratch);
    node.delete("metadata");

    // when // then
    assertThatThrownBy(() -> ForcedRecovery.examine(stopped(node)))
        .hasMessageContaining("log export");
  }

  @Test
  void shouldFinishARecoveryThatAPowerLossInterrupted() throws IOException {
    // given
    StoredNode node = new StoredNode(new SimulatedDisk());
    node.runAlone(6);
    List<SimulatedDisk> crashes = new ArrayList<>();
    node.disk.observe(
        operation -> {
          for (Loss loss : List.of(Loss.ALL_DROPPED, Loss.BYTES_DROPPED, Loss.TORN)) {
            crashes.add(node.disk.afterPowerLoss(loss, operation.number()));
          }
        });
    ForcedRecovery.examine(stopped(node)).force(random);
    assertThat(crashes).hasSizeGreaterThan(50);

    for (SimulatedDisk crash : crashes) {
      // when
      StoredNode again = new StoredNode(crash);
      ForcedRecovery.examine(stopped(again)).force(random);

      // then
      assertThat(again.runAlone(0).nextProducerId() % 1_000).isEqualTo(6);
    }
  }

  private static StoppedNode stopped(StoredNode node) throws IOException {
    return StoppedNode.open(node.place(), StoredNode.MACHINE);
  }

  private static List<String> folders(StoredNode node) throws IOException {
    return node.disk.list(StoredNode.DATA).stream()
        .filter(DataDirectory::isPartitionName)
        .sorted()
        .toList();
  }
}
