package io.millrace.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.log.simulation.Loss;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.metadata.LogMembers;
import io.millrace.metadata.MemberId;
import io.millrace.metadata.RegistrationRecord;
import io.millrace.metadata.raft.MemberHistory;
import io.millrace.metadata.raft.RaftConfig;
import io.millrace.metadata.raft.RaftMetadataLog;
import io.millrace.metadata.raft.RaftTransport;
import io.millrace.model.NodeId;
import io.millrace.model.RecoveryEpochs;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.control.NodeIdentity;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ProcessIncarnation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterStartTest {
  @TempDir private Path scratch;

  @Test
  void shouldKeepItsDirectoryIdAndCountItsStartsBeforeItHasJoined() throws IOException {
    // given
    StoredNode node = new StoredNode(new SimulatedDisk());

    // when
    ClusterStart first = node.startInCluster();
    ClusterStart second = node.startInCluster();

    // then
    assertThat(second.directoryId()).isEqualTo(first.directoryId()).hasSize(22);
    assertThat(List.of(first.starts(), second.starts())).containsExactly(1L, 2L);
    assertThat(second.clusterId()).isEmpty();
  }

  @Test
  void shouldRefuseACutJournalBeforeItVotes() throws IOException {
    // given
    StoredNode node = voter();
    node.write(node.newestLog(), Arrays.copyOf(node.read(node.newestLog()), 1024));

    // when // then
    assertThatThrownBy(node::startInCluster)
        .hasMessageContainingAll(node.newestLog(), "millrace node rejoin");
  }

  @Test
  void shouldRefuseTheJournalOfAnotherVoter(@TempDir Path other) throws IOException {
    // given
    StoredNode node = voter();
    StoredNode second = StoredNode.released("three-nodes/node-2", other);
    node.write("metadata/00000000000000000099.raft", second.read(second.newestLog()));

    // when // then
    assertThatThrownBy(node::startInCluster).hasMessageContaining("was written by member 2@");
  }

  @Test
  void shouldKnowItsFounderWithoutClusterProperties() throws IOException {
    // given
    StoredNode node = StoredNode.joined(new SimulatedDisk());

    // when
    node.delete("cluster.properties");

    // then
    assertThat(node.startInCluster().founder()).isEqualTo(StoredNode.FOUNDER);
    assertThat(ClusterProperties.read(node.disk, StoredNode.DATA).founder())
        .isEqualTo(StoredNode.FOUNDER.key());
  }

  @Test
  void shouldNotFoundAnEmptyLogInADirectoryOfAnEarlierRelease() throws IOException {
    // given
    StoredNode node = StoredNode.released("three-nodes/node-2", scratch);

    // when
    node.delete("cluster.properties");
    node.delete("metadata");

    // then
    assertThatThrownBy(node::startInCluster)
        .hasMessageContainingAll("metadata/", "cluster.properties");
  }

  @Test
  void shouldLeaveNoLogBehindIfItIsStartedWithoutSeeds() throws IOException {
    // given
    StoredNode node = StoredNode.joined(new SimulatedDisk());

    // when // then
    assertThatThrownBy(() -> node.runAlone(0)).hasMessageContaining("set cluster.seeds again");
    assertThat(node.place().newestLog()).isEmpty();
  }

  @Test
  void shouldNotGoBackToBeingAlone() throws IOException {
    // given
    StoredNode founder = voter();

    // when // then
    assertThatThrownBy(() -> founder.runAlone(0)).hasMessageContaining("set cluster.seeds again");
  }

  @Test
  void shouldStartAndRegisterOnAFullDisk() throws IOException {
    // given
    StoredNode node = voter();
    node.disk.setCapacityBytes(0);

    // when
    RegistrationRecord record = node.register();
    record.granted(record.own(), 9);

    // then
    assertThat(node.register().own().start()).isEqualTo(record.own().start() + 1);
  }

  @Test
  void shouldKeepAnOlderCopyBehindHoweverOftenItIsStarted() throws IOException {
    // given
    StoredNode node = voter();
    StoredNode copy = node.copy();
    RegistrationRecord original = node.register();

    for (int attempt = 0; attempt < 4; attempt++) {
      // when
      RegistrationRecord again = copy.register();
      if (attempt % 2 == 0) {
        assertThat(again.superseded("refused")).hasMessageContaining("millrace node rejoin");
      }

      // then
      assertThat(again.next().isSupersededBy(original.own())).isTrue();
    }
  }

  @Test
  void shouldRepeatTheRegistrationOfAProcessThatEndedBeforeItsAnswer() throws IOException {
    // given
    StoredNode node = voter();
    ProcessIncarnation ended = node.register().own();

    // when
    RegistrationRecord record = node.register();

    // then
    assertThat(record.next()).isEqualTo(ended);
    record.granted(ended, 8);
    assertThat(record.next()).isEqualTo(record.own());
    assertThat(record.own().isSupersededBy(ended)).isFalse();
  }

  @Test
  void shouldNotVoteIfAPeerKnowsItInALaterEpoch() throws IOException {
    // given
    ClusterStart start = voter().startInCluster();

    // when // then
    assertThat(start.mayOpenLog(List.of())).as("one of the two other voters must answer").isFalse();
    assertThat(start.mayOpenLog(List.of(peer(start, 7)))).isTrue();
    assertThatThrownBy(() -> start.mayOpenLog(List.of(peer(start, 7), peer(start, 8))))
        .hasMessageContainingAll("is stale", "broker epoch 7", "knows of epoch 8");
  }

  @Test
  void shouldNotCountAFormerVoterThatKnowsLessThanItself() throws IOException {
    // given
    ClusterStart start = voter().startInCluster();

    // when // then
    assertThat(start.mayOpenLog(List.of(peer(start, 9, 6)))).isFalse();
    assertThat(start.mayOpenLog(List.of(peer(start, 9, 7)))).as("it may vote by now").isTrue();
    assertThat(start.mayOpenLog(List.of(peer(start, 2, 6)))).as("a voter that lags").isTrue();
  }

  @Test
  void shouldAllowForTheOneEpochThatItHasAskedFor() throws IOException {
    // given
    StoredNode node = voter();
    node.register();

    // when
    ClusterStart start = node.startInCluster();

    // then
    assertThat(start.mayOpenLog(List.of(peer(start, 8)))).isTrue();
    assertThatThrownBy(() -> start.mayOpenLog(List.of(peer(start, 9))))
        .hasMessageContaining("is stale");
  }

  @Test
  void shouldGoOnAfterAnEarlierReleaseHasRunInBetween() throws IOException {
    // given
    StoredNode node = voter();
    String properties = new String(node.read("cluster.properties"), StandardCharsets.UTF_8);
    node.write(
        "cluster.properties",
        properties.replace("manifest=true", "starts=40").getBytes(StandardCharsets.UTF_8));

    // when
    ClusterStart start = node.startInCluster();

    // then
    assertThat(start.mayOpenLog(List.of(peer(start, 30)))).isTrue();
    assertThat(start.registration(new Random(1)).next().start()).isEqualTo(41);
  }

  @Test
  void shouldRefuseABackupFromBeforeItsClusterGrew() throws IOException {
    // given
    StoredNode backup = new StoredNode(new SimulatedDisk());
    backup.runAlone(1);
    ClusterStart start = backup.startInCluster();

    // when // then
    assertThat(start.mayOpenLog(List.of())).isTrue();
    assertThatThrownBy(() -> start.mayOpenLog(List.of(peer(start, 1))))
        .hasMessageContainingAll("the only voter", "millrace node rejoin");
  }

  @Test
  void shouldRefuseEveryStartAfterAForkUntilItRejoins() throws IOException {
    // given
    StoredNode running = voter();

    // when
    running.startInCluster().history(BrokerSettings.of(Map.of())).onFork();
    StoredNode node = new StoredNode(running.disk.afterPowerLoss(Loss.ALL_DROPPED, 0));

    // then
    assertThatThrownBy(node::startInCluster)
        .hasMessageContainingAll("has lost metadata", "millrace node rejoin", "forked");
    try (StoppedNode stopped = StoppedNode.open(node.place(), StoredNode.MACHINE)) {
      stopped.rejoin(new Random(2));
    }
    assertThat(node.startInCluster().rejoins()).isTrue();
  }

  @Test
  void shouldSkipEpochsAsASoleVoterOnlyIfANodeHasNotAnswered() throws IOException {
    // given
    ClusterStart start = voter().startInCluster();
    MemberHistory history = start.history(BrokerSettings.of(Map.of()));
    List<NodeIdentity> peers =
        start.brokers().stream()
            .filter(broker -> !broker.id().equals(StoredNode.ID))
            .map(broker -> peer(start, broker.id().value(), 7))
            .toList();

    // when
    start.mayOpenLog(peers.subList(0, 1));
    int withoutOne = history.termsToSkip(new Random(1));
    start.mayOpenLog(peers);

    // then
    assertThat(withoutOne).isGreaterThanOrEqualTo(RecoveryEpochs.SKIP);
    assertThat(history.termsToSkip(new Random(1))).isBetween(1, RecoveryEpochs.SKIP / 2 - 2);
  }

  @Test
  void shouldRefuseASoleVoterBesideAControllerThatKnowsALaterRegistration() throws IOException {
    // given
    StoredNode node = StoredNode.released("one-node", scratch);
    MemberId self = node.startInCluster().founder();
    RaftConfig config =
        new RaftConfig(
            StoredNode.DATA,
            self,
            new LogMembers(Set.of(self), Set.of()),
            BrokerSettings.of(Map.of()),
            MemberHistory.NONE);
    RaftTransport nobody =
        new RaftTransport() {
          @Override
          public void send(String member, ByteBuffer message) {}

          @Override
          public void onReceive(Consumer<ByteBuffer> handler) {}
        };
    RaftMetadataLog.open(config, node.place().metadata(), nobody, Runnable::run)
        .close()
        .toCompletableFuture()
        .join();
    ClusterStart start = node.startInCluster();

    // when // then
    assertThat(start.mayOpenLog(List.of(controller(start, 0)))).isTrue();
    assertThatThrownBy(() -> start.mayOpenLog(List.of(controller(start, 1))))
        .hasMessageContaining("has lost metadata");
  }

  private static NodeIdentity controller(ClusterStart start, int laterEpochs) {
    BrokerImage known = start.brokers().get(0);
    Optional<NodeId> id = Optional.of(new NodeId(7));
    return new NodeIdentity(
        start.clusterId(),
        id,
        "other",
        id,
        Set.of(),
        start.founder().key(),
        List.of(
            new NodeIdentity.Broker(
                known.id(), known.directoryId(), known.incarnation() + laterEpochs, "host", 1)));
  }

  /** One of three voters, which was last registered in epoch 7. */
  private StoredNode voter() throws IOException {
    StoredNode node = StoredNode.released("three-nodes/node-1", scratch);
    RegistrationRecord record = node.register();
    record.granted(record.own(), 7);
    return node;
  }

  private static NodeIdentity peer(ClusterStart start, long epoch) {
    return peer(start, 2, epoch);
  }

  private static NodeIdentity peer(ClusterStart start, int node, long epoch) {
    return new NodeIdentity(
        start.clusterId(),
        Optional.of(new NodeId(node)),
        "other",
        Optional.empty(),
        Set.of(),
        StoredNode.FOUNDER.key(),
        List.of(new NodeIdentity.Broker(StoredNode.ID, start.directoryId(), epoch, "host", 1)));
  }
}
