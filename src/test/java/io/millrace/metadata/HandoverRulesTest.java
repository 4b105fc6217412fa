package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.Feature;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.control.IsrChange;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HandoverRulesTest {
  private static final NodeId ONE = new NodeId(1);
  private static final NodeId TWO = new NodeId(2);
  private static final NodeId THREE = new NodeId(3);

  private RulesFixture rules = cluster(MetadataState.SUPPORTED_VERSION);

  private static RulesFixture cluster(int metadataVersion) {
    RulesFixture rules =
        new RulesFixture(Map.of("cluster.balance.enable", "false"), metadataVersion);
    rules.handsOver = false;
    rules.brokers(ONE, TWO, THREE);
    return rules;
  }

  private void reassign(NodeId... target) {
    rules.decide(
        brokers -> brokers.reassign(Map.of(rules.partitionId(), Optional.of(List.of(target)))));
  }

  private ErrorCode elect() {
    return rules
        .decide(brokers -> brokers.elect(List.of(rules.partitionId()), false))
        .getFirst()
        .error();
  }

  private void handOver() {
    IsrChange request = RulesFixture.handoverOf(rules.partitionId(), rules.partition());
    assertThat(rules.alter(ONE, 1, request)).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void shouldElectThePreferredReplicaOnlyWhenTheLeaderHandsOver() {
    // given
    rules.topic(List.of(ONE, TWO, THREE));
    reassign(THREE, TWO, ONE);
    assertThat(List.of(elect(), elect())).containsOnly(ErrorCode.NONE);
    assertThat(rules.partition().leader()).contains(ONE);
    assertThat(rules.partition().nextLeader()).contains(THREE);

    // when
    handOver();

    // then
    assertThat(rules.partition().leader()).contains(THREE);
    assertThat(rules.partition().nextLeader()).isEmpty();
    assertThat(rules.partition().inSyncReplicas()).containsExactly(THREE, TWO, ONE);
  }

  @Test
  void shouldElectAtOnceBelowTheMetadataVersionOfHandovers() {
    // given
    rules = cluster(Feature.HANDOVER.version() - 1);
    rules.topic(List.of(ONE, TWO, THREE));
    reassign(THREE, TWO, ONE);

    // when
    elect();

    // then
    assertThat(rules.partition().leader()).contains(THREE);
    assertThat(rules.partition().nextLeader()).isEmpty();
  }

  @Test
  void shouldReturnEachTopicsLeadershipsInStepsThatDouble() {
    // given
    List<TopicName> names = List.of(new TopicName("audit"), new TopicName("orders"));
    restartThirdNodeWith(names, 21);

    // when
    List<List<Long>> led = new ArrayList<>();
    for (int step = 0; step < 6; step++) {
      rules.maintain();
      led.add(names.stream().map(this::ledByThirdNode).sorted().toList());
    }

    // then
    assertThat(led)
        .containsExactly(
            List.of(0L, 1L),
            List.of(0L, 3L),
            List.of(0L, 7L),
            List.of(1L, 7L),
            List.of(3L, 7L),
            List.of(7L, 7L));
  }

  @Test
  void shouldReturnTheLeadershipsOfManyTopicsInStepsThatDouble() {
    // given
    List<TopicName> names = IntStream.range(0, 10).mapToObj(i -> new TopicName("t" + i)).toList();
    restartThirdNodeWith(names, 3);

    // when
    List<Long> led = new ArrayList<>();
    for (int step = 0; step < 4; step++) {
      rules.maintain();
      led.add(names.stream().mapToLong(this::ledByThirdNode).sum());
    }

    // then
    assertThat(led).containsExactly(1L, 3L, 7L, 10L);
  }

  private void restartThirdNodeWith(List<TopicName> names, int partitions) {
    rules.handsOver = true;
    names.forEach(
        name -> rules.take(rules.controller.createTopic(name, partitions, 3, Map.of(), false)));
    rules.settleVoters();
    rules.fence(THREE);
    rules.unfence(THREE);
    for (TopicImage topic : rules.state().cluster().topics()) {
      for (PartitionImage each : topic.partitions()) {
        List<IsrChange.Member> all =
            each.replicas().stream().map(node -> new IsrChange.Member(node, 1)).toList();
        PartitionId id = topic.partitionId(each.partition());
        rules.alter(
            each.leader().orElseThrow(),
            1,
            new IsrChange(id, each.leaderEpoch(), each.partitionEpoch(), all, List.of()));
      }
    }
  }

  private long ledByThirdNode(TopicName name) {
    return rules.state().cluster().topic(name).orElseThrow().partitions().stream()
        .filter(each -> each.isLedBy(THREE))
        .count();
  }

  @Test
  void shouldLetADrainedLeaderHandOver() {
    // given
    rules.topic(List.of(ONE, TWO));

    // when
    rules.decide(brokers -> brokers.drain(ONE, true));

    // then
    assertThat(rules.partition().leader()).contains(ONE);
    assertThat(rules.partition().nextLeader()).contains(TWO);
  }

  @Test
  void shouldRemoveALeaderOnlyWithItsHandover() {
    // given
    rules.topic(List.of(ONE));
    reassign(TWO);
    rules.alter(ONE, 1, rules.change(0, 1, Map.of(ONE, 1L, TWO, 1L)));
    assertThat(rules.partition().leader()).contains(ONE);
    assertThat(rules.partition().nextLeader()).contains(TWO);

    // when
    handOver();

    // then
    assertThat(rules.partition().leader()).contains(TWO);
    assertThat(rules.partition().replicas()).containsExactly(TWO);
  }

  @Test
  void shouldEndAHandoverWhoseSuccessorFails() {
    // given
    rules.topic(List.of(ONE, TWO, THREE));
    reassign(THREE, TWO, ONE);
    elect();
    IsrChange late = RulesFixture.handoverOf(rules.partitionId(), rules.partition());

    // when
    rules.fence(THREE);

    // then
    assertThat(rules.partition().nextLeader()).isEmpty();
    assertThat(rules.alter(ONE, 1, late)).isEqualTo(ErrorCode.INVALID_UPDATE_VERSION);
    assertThat(rules.partition().leader()).contains(ONE);
  }

  @Test
  void shouldAnswerARequestWithoutASuccessorByALaterPartitionEpoch() {
    // given
    rules.topic(List.of(ONE, TWO));

    // when
    ErrorCode error = rules.alter(ONE, 1, rules.change(0, 0, Map.of(THREE, 1L)));

    // then
    assertThat(error).isEqualTo(ErrorCode.NONE);
    assertThat(rules.partition().leader()).contains(ONE);
    assertThat(rules.partition().partitionEpoch()).isOne();
  }
}
