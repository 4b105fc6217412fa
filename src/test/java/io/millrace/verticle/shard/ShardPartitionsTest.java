package io.millrace.verticle.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.TypedBus;
import io.millrace.link.Mirrors;
import io.millrace.log.DiskFullException;
import io.millrace.log.ManualTime;
import io.millrace.log.compaction.NodeCompaction;
import io.millrace.log.keys.TestKeyIndexes;
import io.millrace.model.Metrics;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.control.ReplicaPosition;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.UnservedPartitions;
import io.millrace.model.status.RecordLoss;
import io.millrace.partition.TransactionVerifier;
import io.millrace.testing.TestImage;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ShardPartitionsTest {
  private static final long RETRY_MS = 5_000;
  private static final RecordLoss LOSS = new RecordLoss(0, 100, 100, 100, true);

  private final UnservedPartitions unserved = new UnservedPartitions();
  private final InMemoryLogs logs = new InMemoryLogs();
  private final QueuedTasks tasks = new QueuedTasks();
  private final ManualTime time = new ManualTime();
  private final Vertx vertx = Vertx.vertx();
  private final TopicImage topic = TestNode.topic("flights", 1, 1, Map.of());
  private final PartitionId partition = topic.partitionId(0);
  private final ShardPartitions partitions =
      new ShardPartitions(
          environment(), tasks, (leader, question, listener) -> {}, TransactionVerifier.NOBODY);

  private ShardEnvironment environment() {
    return new ShardEnvironment(
        0,
        1,
        topic.partitions().get(0).leader().orElseThrow(),
        new TypedBus(vertx),
        logs,
        BrokerSettings.of(Map.of()),
        time,
        Metrics.NONE,
        new TopicMeters(Metrics.NONE),
        new NodeCompaction(BrokerSettings.of(Map.of()), Metrics.NONE, () -> 1),
        TestKeyIndexes.roomy(),
        ReplicationEnvironment.ALONE,
        SlowTransactions::new,
        BatchCheck.NONE,
        unserved,
        new Mirrors(null),
        NoQueues.environment(),
        NoTiers.environment(),
        new NodeLimits(BrokerSettings.of(Map.of()), 1, time));
  }

  @AfterEach
  void stop() throws Exception {
    vertx.close().toCompletionStage().toCompletableFuture().get(20, TimeUnit.SECONDS);
  }

  @Test
  void shouldApplyAnImageOnlyToThePartitionsThatItChanges() {
    // given
    TopicImage wide = TestNode.topic("wide", 2, 2, Map.of());
    PartitionImage first = wide.partitions().get(0);
    PartitionImage reelected = first.withEpochsRaisedBy(1);
    List<PartitionImage> later = List.of(reelected, wide.partitions().get(1));
    List<Integer> followed = new ArrayList<>();
    follow(1, wide);
    partitions.reportTo(
        List.of(
            new ShardListener() {
              @Override
              public void onFollowed(HostedPartition hosted, PartitionImage image) {
                followed.add(image.partition());
              }
            }));

    // when // then
    follow(2, new TopicImage(wide.id(), wide.name(), later, wide.settings(), false));
    assertThat(followed).containsExactly(0);
    follow(
        3,
        new TopicImage(
            wide.id(), wide.name(), later, wide.settings().with(Map.of("flush.ms", "5")), false));
    assertThat(followed).containsExactly(0, 0, 1);
  }

  private void follow(int version, TopicImage only) {
    partitions.follow(TestImage.of(version, "c", List.of(), List.of(only)), () -> {});
    while (tasks.waiting() > 0) {
      tasks.runNext();
    }
  }

  @Test
  void shouldOpenALogByItselfThatFoundNoSpace() {
    // given
    partitions.follow(ClusterImage.empty().withTopic(topic).withVersion(1), () -> {});
    tasks.failNext(new DiskFullException("no space", new IOException("ENOSPC")));
    partitions.onUpkeepTick();
    int tasksAtOnce = tasks.waiting();

    // when
    time.advanceMs(RETRY_MS);
    partitions.onUpkeepTick();
    partitions.onUpkeepTick();

    // then
    assertThat(tasksAtOnce).isZero();
    assertThat(tasks.waiting()).isEqualTo(1);
    assertThat(partitions.failure(partition)).isPresent();
    tasks.runAll();
    assertThat(partitions.failure(partition)).isEmpty();
    assertThat(partitions.get(partition)).isPresent();
  }

  @Test
  void shouldForgetALogThatFoundNoSpaceOnceOthersHaveThePartition() {
    // given
    partitions.follow(ClusterImage.empty().withTopic(topic).withVersion(1), () -> {});
    tasks.failNext(new DiskFullException("no space", new IOException("ENOSPC")));
    NodeId other = new NodeId(99);
    PartitionImage moved =
        new PartitionImage(0, Optional.of(other), 2, 1, List.of(other), List.of(other));
    TopicImage elsewhere =
        new TopicImage(topic.id(), topic.name(), List.of(moved), topic.settings(), false);

    // when
    time.advanceMs(RETRY_MS);
    partitions.follow(ClusterImage.empty().withTopic(elsewhere).withVersion(2), () -> {});
    partitions.onUpkeepTick();

    // then
    tasks.runAll();
    assertThat(logs.removed).containsExactly(partition);
    assertThat(logs.logs).isEmpty();
    assertThat(partitions.failure(partition)).isEmpty();
  }

  @Test
  void shouldReportADamagedLeaderAsUnservedWhileItWaitsForAnother() {
    // given
    NodeId self = topic.partitions().get(0).leader().orElseThrow();
    List<NodeId> both = List.of(self, new NodeId(99));
    PartitionImage led = new PartitionImage(0, Optional.of(self), 1, 1, both, both);
    TopicImage replicated =
        new TopicImage(topic.id(), topic.name(), List.of(led), topic.settings(), false);
    partitions.follow(ClusterImage.empty().withTopic(replicated).withVersion(1), () -> {});
    tasks.runAll();

    // when
    logs.logs.get(partition).damageFrom(0);
    partitions.get(partition).orElseThrow().partition().checkHealth();
    partitions.onUpkeepTick();

    // then
    assertThat(unserved.all()).containsExactly(partition);
  }

  @Test
  void shouldOpenAReplicaAgainWhoseRemovalWasInASkippedImage() {
    // given
    partitions.follow(ClusterImage.empty().withTopic(topic).withVersion(1), () -> {});
    tasks.runAll();
    HostedPartition before = partitions.get(partition).orElseThrow();

    // when
    followAsAdded(3);
    HostedPartition added = partitions.get(partition).orElseThrow();
    followAsAdded(4);

    // then
    assertThat(before.isClosing()).isTrue();
    assertThat(partitions.get(partition)).containsSame(added);
    assertThat(added.isClosing()).isFalse();
  }

  private void followAsAdded(int version) {
    NodeId self = topic.partitions().get(0).leader().orElseThrow();
    NodeId other = new NodeId(99);
    PartitionImage adding =
        new PartitionImage(
            0,
            Optional.of(other),
            version,
            version,
            List.of(other, self),
            List.of(other),
            List.of(self),
            List.of(),
            List.of(),
            false,
            List.of());
    TopicImage next =
        new TopicImage(topic.id(), topic.name(), List.of(adding), topic.settings(), false);
    partitions.follow(ClusterImage.empty().withTopic(next).withVersion(version), () -> {});
    tasks.runAll();
  }

  @Test
  void shouldNotTrustADiskAgainThatFailed() {
    // given
    partitions.follow(ClusterImage.empty().withTopic(topic).withVersion(1), () -> {});
    tasks.failNext(new IOException("EIO"));

    // when
    time.advanceMs(RETRY_MS);
    partitions.onUpkeepTick();

    // then
    assertThat(tasks.waiting()).isZero();
    assertThat(partitions.failure(partition)).isPresent();
    assertThat(unserved.all()).containsExactly(partition);
  }

  @Test
  void shouldGiveUpLostRecordsOnlyWhenThatIsAcceptedWhileItRuns() {
    // given
    logs.lost.put(partition, LOSS);
    followLed(4, 3, Map.of());
    Optional<ReplicaPosition> before = partitions.position(partition);
    followLed(5, 3, Map.of());
    boolean isLostAfterAnOldAcceptance = partitions.failure(partition).isPresent();

    // when
    followLed(6, 6, Map.of());

    // then
    assertThat(before).contains(ReplicaPosition.offline(4, Optional.of(LOSS)));
    assertThat(isLostAfterAnOldAcceptance).isTrue();
    assertThat(partitions.position(partition).orElseThrow().isWhole()).isTrue();
  }

  @Test
  void shouldGiveUpLostRecordsOnASingleNodeWhereTheTopicAllowsIt() {
    // given
    logs.lost.put(partition, LOSS);
    followLed(1, -1, Map.of());

    // when
    followLed(2, -1, Map.of("unclean.leader.election.enable", "true"));

    // then
    assertThat(partitions.get(partition)).isPresent();
  }

  @Test
  void shouldOpenAReplicaThatLostRecordsAgainWhenAnotherLeads() {
    // given
    logs.lost.put(partition, LOSS);
    followLed(1, -1, Map.of());

    // when
    logs.lost.clear(); // The store begins such a log anew by itself.
    followAsAdded(2);

    // then
    assertThat(partitions.get(partition)).isPresent();
  }

  @Test
  void shouldKeepItsPartitionsAsLongAsAnotherNodeDoes() {
    // given
    ClusterImage first = ClusterImage.empty().withTopic(topic).withVersion(1);
    partitions.follow(first, () -> {});
    tasks.runAll();

    // when
    partitions.follow(
        TestImage.withDeclared(
                first, new NodeId(99), Map.of("topic.defaults.retention.ms", "-1"), false)
            .withVersion(2),
        () -> {});

    // then
    assertThat(
            partitions
                .get(partition)
                .orElseThrow()
                .partition()
                .settings()
                .get(TopicSettings.RETENTION_MS))
        .isEqualTo(-1);
  }

  private void followLed(int leaderEpoch, int lossAcceptedEpoch, Map<String, String> settings) {
    List<NodeId> self = topic.partitions().get(0).replicas();
    PartitionImage led =
        new PartitionImage(
            0,
            Optional.of(self.get(0)),
            leaderEpoch,
            leaderEpoch,
            self,
            self,
            List.of(),
            List.of(),
            List.of(),
            false,
            List.of(),
            List.of(),
            lossAcceptedEpoch,
            0,
            Optional.empty());
    TopicImage next =
        new TopicImage(topic.id(), topic.name(), List.of(led), TopicSettings.of(settings), false);
    partitions.follow(ClusterImage.empty().withTopic(next).withVersion(leaderEpoch), () -> {});
    tasks.runAll();
  }
}
