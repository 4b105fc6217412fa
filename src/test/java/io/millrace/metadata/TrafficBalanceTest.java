package io.millrace.metadata;

import static io.millrace.metadata.DiskCluster.GB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.millrace.model.ByteRates;
import io.millrace.model.MovePlan;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.PlannedTraffic;
import io.millrace.model.TopicName;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TrafficBalanceTest {
  private static final long BUSY = 3_000_000;
  private static final int STEPS_IN_A_MINUTE = 12;

  private DiskCluster cluster = new DiskCluster(1, Map.of());

  private TopicImage topic() {
    return cluster.image().topic(new TopicName("orders")).orElseThrow();
  }

  private void start(int factor) {
    cluster.join(100 * GB, 1, 2, 3).create("orders", 24, factor, any -> GB / 100);
    write(ledBy(1, 8), 10_000);
    write(ledBy(2, 8), 10_000);
    write(ledBy(3, 8), 10_000);
  }

  private List<PartitionId> ledBy(int node, int count) {
    return topic().partitions().reversed().stream()
        .filter(each -> each.isLedBy(new NodeId(node)))
        .limit(count)
        .map(each -> topic().partitionId(each.partition()))
        .toList();
  }

  private void write(List<PartitionId> partitions, long bytesPerSecond) {
    partitions.forEach(id -> cluster.rates.put(id, new ByteRates(bytesPerSecond, 0)));
  }

  private void passMinutes(int minutes) {
    cluster.maintain(minutes * STEPS_IN_A_MINUTE);
  }

  private long busiestPercent() {
    Map<Integer, Long> traffic = cluster.traffic();
    return 100
        * Collections.max(traffic.values())
        / traffic.values().stream().mapToLong(each -> each).sum();
  }

  @ParameterizedTest
  @CsvSource({"1, false", "1, true", "3, false", "3, true"})
  void shouldSpreadBusyPartitionsWhenANodeJoins(int factor, boolean sharesVolume) {
    // given
    cluster.sharesVolume = sharesVolume;
    start(factor);
    write(ledBy(2, 3), BUSY);
    passMinutes(1);

    // when
    cluster.join(100 * GB, 4).settle();
    int copies = cluster.copies;
    long afterJoin = busiestPercent();
    cluster.rebalance();
    cluster.settle();

    // then
    assertThat(afterJoin).as("only the new node gets copies").isLessThan(factor == 1 ? 70 : 35);
    assertThat(copies).isEqualTo(6 * factor);
    assertThat(busiestPercent()).isLessThan(35);
    assertThat(cluster.replicas(4)).isEqualTo(6 * factor);
    assertThat(cluster.preview(MovePlan.Action.REBALANCE).moves()).isZero();
  }

  @Test
  void shouldSpreadTheBusyPartitionsOfADrainedNode() {
    // given
    start(1);
    write(ledBy(2, 8).stream().filter(id -> ledBy(2, 8).indexOf(id) % 4 == 0).toList(), BUSY);
    passMinutes(1);

    // when
    cluster.drain(2);
    cluster.settle();

    // then
    assertThat(busiestPercent()).isEqualTo(50);
    assertThat(cluster.copies).isEqualTo(8);
  }

  @Test
  void shouldPreviewTheTrafficThatARebalanceLeaves() {
    // given
    start(3);
    write(ledBy(2, 3), BUSY);
    passMinutes(1);
    Map<Integer, Long> before = cluster.traffic();

    // when
    List<PlannedTraffic> planned =
        cluster.plan(MovePlan.Action.REBALANCE, Optional.empty()).traffic();
    cluster.rebalance();
    cluster.settle();

    // then
    assertThat(planned)
        .hasSize(3)
        .allSatisfy(
            node -> {
              assertThat(node.bytesPerSecond())
                  .isCloseTo(before.get(node.nodeId()), withinPercentage(10));
              assertThat(node.bytesPerSecondAfter())
                  .isCloseTo(cluster.traffic().get(node.nodeId()), withinPercentage(10));
            });
    assertThat(busiestPercent()).isEqualTo(33);
    assertThat(cluster.copies).isZero();
  }

  @Test
  void shouldMoveLeadersByItselfOnceAnImbalanceHasLasted() {
    // given
    start(3);
    write(ledBy(2, 3), BUSY);
    passMinutes(14);
    assertThat(busiestPercent()).isGreaterThan(95);

    // when
    passMinutes(2);
    long index = cluster.rules.state().index();
    passMinutes(40);

    // then
    assertThat(busiestPercent()).isEqualTo(33);
    assertThat(cluster.copies).isZero();
    assertThat(cluster.rules.state().index()).isEqualTo(index);
  }

  @Test
  void shouldNotMoveAPartitionAgainOnTheSameDay() {
    // given
    start(3);
    List<PartitionId> busy = ledBy(2, 3);
    write(busy, BUSY);
    passMinutes(16);
    PartitionId moved =
        busy.stream().filter(id -> !ledBy(2, 8).contains(id)).findFirst().orElseThrow();
    PartitionImage before = cluster.image().partition(moved).orElseThrow();

    // when
    write(busy, 0);
    write(ledBy(before.leader().orElseThrow().value(), 8), BUSY / 4);
    write(List.of(moved), BUSY * 3 / 4);
    passMinutes(20);

    // then
    assertThat(busiestPercent()).isLessThan(50);
    assertThat(cluster.image().partition(moved)).contains(before);
  }

  @ParameterizedTest
  @CsvSource({
    "a burst, 1, 1000000000",
    "a nightly job, 12, 50000000",
    "a small load, 60, 200000",
    "an even load, 60, 10000"
  })
  void shouldMoveNothingFor(String what, int minutes, long bytesPerSecond) {
    // given
    start(3);
    write(List.copyOf(cluster.rates.keySet()), what.contains("even") ? BUSY : 10_000);
    List<PartitionId> some = what.contains("even") ? List.of() : ledBy(2, 3);
    passMinutes(1);
    long index = cluster.rules.state().index();

    // when
    for (int time = 0; time < 2; time++) {
      write(some, bytesPerSecond);
      passMinutes(minutes);
      write(some, 10_000);
      passMinutes(20);
    }

    // then
    assertThat(cluster.rules.state().index()).isEqualTo(index);
  }

  @ParameterizedTest
  @ValueSource(strings = {"cluster.balance.enable", "auto.leader.rebalance.enable"})
  void shouldMoveNothingByItselfWithout(String setting) {
    // given
    cluster = new DiskCluster(1, Map.of(setting, "false"));
    start(3);
    write(ledBy(2, 3), BUSY);
    List<PartitionImage> before = topic().partitions();

    // when
    passMinutes(20);

    // then
    assertThat(topic().partitions()).isEqualTo(before);
  }

  @Test
  void shouldLeaveATopicThatWasPlacedByHand() {
    // given
    start(3);
    write(ledBy(2, 3), BUSY);
    List<NodeId> replicas = topic().partitions().getFirst().replicas();
    cluster.rules.decide(
        brokers ->
            brokers.reassign(
                Map.of(
                    topic().partitionId(0),
                    Optional.of(List.of(replicas.get(0), replicas.get(2), replicas.get(1))))));

    // when
    passMinutes(20);

    // then
    assertThat(busiestPercent()).isGreaterThan(95);
  }

  @Test
  void shouldWaitAnewUnderAnotherController() {
    // given
    start(3);
    write(ledBy(2, 3), BUSY);
    passMinutes(14);

    // when
    cluster.electAnotherController();
    passMinutes(14);

    // then
    assertThat(busiestPercent()).isGreaterThan(95);
  }

  @Test
  void shouldNotMakeDisksUnevenForTraffic() {
    // given
    start(1);
    List<PartitionId> busy = ledBy(2, 8);
    write(busy, BUSY);
    busy.forEach(id -> cluster.sizes.put(id, 10 * GB));
    cluster.otherBytes.putAll(Map.of(1, 80 * GB, 3, 80 * GB));
    passMinutes(1);

    // when
    cluster.rebalance();
    cluster.settle();

    // then
    assertThat(cluster.copies).isZero();
  }
}
