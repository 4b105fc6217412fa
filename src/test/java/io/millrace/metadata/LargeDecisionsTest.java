package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.MetadataRecord.TopicCreated;
import io.millrace.metadata.codec.MetadataRecordCodec;
import io.millrace.metadata.file.ProposalBytes;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.RaftSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.TopicDefaults;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.IsrChange;
import io.millrace.model.control.PartitionResult;
import io.millrace.model.control.ReplicaPosition;
import io.millrace.model.control.VerifiedReplica;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.testing.LongRun;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Each kind of decision in a cluster of {@code max.partitions}, encoded as the Raft log does. */
class LargeDecisionsTest {
  private static final int PARTITIONS =
      BrokerSettings.of(Map.of()).get(ServerSettings.MAX_PARTITIONS);

  // Large ids take the most bytes.
  private static final NodeId A = new NodeId(2_000_000_001);
  private static final NodeId B = new NodeId(2_000_000_002);
  private static final NodeId C = new NodeId(2_000_000_003);
  private static final NodeId D = new NodeId(2_000_000_004);
  private static final TopicName LARGE = new TopicName("t0");

  private final ProposalBytes bytes = new ProposalBytes(new MetadataRecordCodec());
  private final RulesFixture rules = new RulesFixture();
  private int entries;

  /** Nine topics of the largest size and 10,000 of one partition, all led by A. */
  private void cluster(NodeId... replicas) {
    rules.brokers(A, B, C, D);

    List<NodeId> nodes = List.of(replicas);
    List<MetadataRecord> topics = new ArrayList<>();
    for (int left = PARTITIONS; left > 0; ) {
      List<PartitionImage> partitions =
          IntStream.range(0, left > 10_000 ? 10_000 : 1)
              .mapToObj(
                  number ->
                      new PartitionImage(number, Optional.of(A), 1 << 30, 1 << 30, nodes, nodes))
              .toList();
      topics.add(
          new TopicCreated(
              new TopicId(1, topics.size()),
              new TopicName("t" + topics.size()),
              partitions,
              Map.of(),
              false));
      left -= partitions.size();
    }
    rules.commit(new Proposal(1, rules.state().lastProposal(), topics));
    rules.controller.parts().setLimit(bytes.limit(RaftSettings.MAX_ENTRY_BYTES));
    rules.onCommit =
        proposal -> {
          entries++;
          assertThat(bytes.encode(proposal).length)
              .isLessThanOrEqualTo(RaftSettings.MAX_ENTRY_BYTES);
        };
  }

  private List<PartitionId> partitions(Predicate<PartitionImage> some) {
    return rules.state().cluster().topics().stream()
        .flatMap(
            topic ->
                topic.partitions().stream()
                    .filter(some)
                    .map(each -> topic.partitionId(each.partition())))
        .toList();
  }

  private void assertAll(Predicate<PartitionImage> expected) {
    assertThat(partitions(expected).size()).isEqualTo(PARTITIONS);
    assertThat(entries).isGreaterThan(1);
  }

  private static void assertDone(List<PartitionResult> results, List<PartitionId> partitions) {
    assertThat(results.equals(partitions.stream().map(PartitionResult::done).toList())).isTrue();
  }

  @Test
  @LongRun
  void shouldFailOverAndBack() {
    // given
    cluster(A, B);

    // when // then
    rules.fence(A);
    assertAll(each -> each.isLedBy(B) && !each.inSyncReplicas().contains(A));

    rules.unfence(A);
    List<PartitionId> all = partitions(each -> true);
    List<IsrChange.Member> both = List.of(new IsrChange.Member(A, 1), new IsrChange.Member(B, 1));
    int epoch = (1 << 30) + 1;
    List<IsrChange> changes =
        all.stream().map(id -> new IsrChange(id, epoch, epoch, both, List.of())).toList();
    assertDone(rules.decide(brokers -> brokers.alterIsr(B, 1, changes)), all);

    rules.settleVoters();
    for (int second = 0; second < 30; second++) {
      rules.maintain();
    }
    assertAll(each -> each.isLedBy(A));
  }

  @Test
  @LongRun
  void shouldRegisterANodeThatLostRecordsAndElectIt() {
    // given
    cluster(A);

    // when // then
    rules.register(A, "disk" + A, true);
    assertAll(each -> !each.mayLead(A));

    report(A);
    rules.elect();
    assertAll(each -> each.isLedBy(A));
  }

  @Test
  @LongRun
  void shouldContinueWithoutANodeAfterAPowerCut() {
    // given
    cluster(A, B);
    rules.controller.brokers().onElected();
    rules.register(B, "disk" + B, true);
    assertAll(each -> each.leader().isEmpty() && each.lastKnownInSync().size() == 2);
    rules.fence(A);
    report(B);

    // when
    for (TopicImage topic : rules.state().cluster().topics()) {
      List<Integer> all = IntStream.range(0, topic.partitions().size()).boxed().toList();
      rules.decide(
          brokers ->
              brokers.acceptLoss(new ControllerCommand.AcceptLoss(topic.name(), all, false)));
    }

    // then
    assertAll(each -> each.isLedBy(B));
  }

  private void report(NodeId node) {
    BrokerImage broker = rules.unfence(node);
    rules
        .controller
        .brokers()
        .onPositions(
            broker,
            rules.positionsWanted(node).stream()
                .collect(Collectors.toMap(id -> id, id -> new ReplicaPosition(0, 10))));
  }

  @Test
  @LongRun
  void shouldDrainAndElectThePreferredLeaders() {
    // given
    cluster(A, B);

    // when // then
    rules.decide(brokers -> brokers.drain(A, true));
    assertAll(each -> each.isLedBy(B));

    rules.decide(brokers -> brokers.drain(A, false));
    assertDone(rules.decide(brokers -> brokers.elect(List.of(), false)), partitions(each -> true));
    assertAll(each -> each.isLedBy(A));
  }

  @Test
  @LongRun
  void shouldDropEligibleReplicas() {
    // given
    cluster(A, B, C);
    rules.fence(B, C);
    assertAll(each -> each.eligibleLeaderReplicas().size() == 2);

    // when // then
    rules.decide(brokers -> brokers.forget(C));
    assertAll(each -> each.eligibleLeaderReplicas().equals(List.of(B)));

    rules.take(rules.controller.alterTopic(LARGE, Map.of("min.insync.replicas", "1")));
    String setting = TopicDefaults.brokerWide(TopicSettings.MIN_INSYNC_REPLICAS);
    rules.take(rules.controller.alterBrokerSettings(Optional.empty(), Map.of(setting, "1"), false));
    assertAll(each -> each.eligibleLeaderReplicas().isEmpty());
  }

  @Test
  @LongRun
  void shouldMoveReplicas() {
    // given
    cluster(A, B, C);
    List<PartitionId> all = partitions(each -> true);
    Map<PartitionId, Optional<List<NodeId>>> targets = new LinkedHashMap<>();
    all.forEach(id -> targets.put(id, Optional.of(List.of(A))));

    // when // then
    rules.decide(brokers -> brokers.alterReplicationFactor(LARGE, 2));
    assertDone(rules.decide(brokers -> brokers.reassign(targets)), all);

    ClusterImage image = rules.state().cluster();
    List<VerifiedReplica> verified =
        all.stream()
            .map(id -> new VerifiedReplica(id, image.partition(id).orElseThrow().partitionEpoch()))
            .toList();
    int confirmed = rules.decide(brokers -> brokers.confirmReplicas(A, verified));
    assertThat(confirmed).isEqualTo(PARTITIONS);
    assertAll(each -> each.replicas().equals(List.of(A)));
  }
}
