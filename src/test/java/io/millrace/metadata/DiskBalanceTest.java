package io.millrace.metadata;

import static io.millrace.metadata.DiskCluster.GB;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.diagnosis.DiskBalanceNotes;
import io.millrace.diagnosis.Problem;
import io.millrace.model.MovePlan;
import io.millrace.model.MovePlan.Action;
import io.millrace.model.NodeId;
import io.millrace.model.image.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DiskBalanceTest {
  private final DiskCluster cluster = new DiskCluster(1, Map.of());

  /** Three disks at 80 %, with nine tenths of that in eight of 120 partitions. */
  private void fillThree(int topics, int stride) {
    cluster.join(100 * GB, 1, 2, 3);
    int[] next = {0};
    for (int topic = 0; topic < topics; topic++) {
      cluster.create(
          "t" + topic,
          120 / topics,
          3,
          any -> next[0]++ % stride == 0 && next[0] <= 8 * stride ? 9 * GB : 8 * GB / 112);
    }
    cluster.settle();
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "1, 15", "10, 1", "10, 12", "15, 1", "40, 7", "120, 3"})
  void shouldRelieveAllDisksWhenANodeJoins(int topics, int stride) {
    // given
    fillThree(topics, stride);

    // when
    cluster.join(100 * GB, 4).settle();

    // then
    assertThat(cluster.gap()).isLessThan(3);
    assertThat(cluster.copiedBytes).isEqualTo(cluster.logBytes(4));
    assertThat(cluster.replicas(4)).isEqualTo(90);
    assertThat(BrokerLoad.of(cluster.image()).leaders(new NodeId(4))).isBetween(29, 31);
  }

  @Test
  void shouldPlanAgainForANodeThatJoinsDuringTheMoves() {
    // given
    fillThree(1, 1);
    cluster.join(100 * GB, 4).maintain(4);
    assertThat(cluster.copies).isEqualTo(20);

    // when
    cluster.join(100 * GB, 5).settle();

    // then
    assertThat(cluster.gap()).isLessThan(10);
    assertThat(cluster.copiedBytes).isLessThan(96 * GB * 13 / 10);
  }

  @Test
  void shouldContinueUnderAnotherController() {
    // given
    fillThree(1, 15);
    cluster.join(100 * GB, 4).maintain(4);

    // when
    cluster.electAnotherController();
    cluster.settle();

    // then
    assertThat(cluster.gap()).isLessThan(3);
    assertThat(cluster.copiedBytes).isEqualTo(cluster.logBytes(4));
  }

  @ParameterizedTest
  @ValueSource(ints = {30, 200})
  void shouldFillANewDiskByItsCapacity(int capacity) {
    // given
    cluster.join(100 * GB, 1, 2, 3).create("t", 240, 1, any -> GB);

    // when
    cluster.join(capacity * GB, 4).settle();

    // then
    assertThat(cluster.gap()).isLessThan(6);
    assertThat(cluster.rebalance()).isZero();
  }

  @Test
  void shouldCopyTheSmallestReplicasIfDisksAreEvenAlready() {
    // given
    cluster.join(1_000 * GB, 1).create("t", 4, 1, each -> each.partition() < 2 ? GB : GB / 10);
    cluster.otherBytes.putAll(Map.of(1, 500 * GB, 2, 500 * GB));

    // when
    cluster.join(1_000 * GB, 2).settle();

    // then
    assertThat(cluster.copiedBytes).isEqualTo(2 * GB / 10);
  }

  @Test
  void shouldMoveNothingForDriftUntilItIsAskedTo() {
    // given
    cluster
        .join(100 * GB, 1, 2, 3)
        .create("t", 27, 1, each -> each.isLedBy(new NodeId(1)) ? 11 * GB : GB);
    cluster.settle().electAnotherController();
    assertThat(cluster.settle().copies).isZero();
    MovePlan preview = cluster.preview(Action.REBALANCE);
    assertThat(DiskBalanceNotes.isUneven(cluster.preview(Action.CURRENT))).isTrue();
    assertThat(why(Optional.of(preview)))
        .isEqualTo(why(Optional.empty()))
        .containsExactly("The disk of node 1 is 99 % full, and that of node 3 only 9 %.");

    // when
    cluster.rebalance();
    cluster.settle();

    // then
    assertThat(cluster.gap()).isZero();
    assertThat(cluster.copiedBytes).isEqualTo(preview.bytesToCopy()).isEqualTo(72 * GB);
    assertThat(preview.nodes()).allMatch(node -> node.usedBytesAfter() == 39 * GB);
  }

  @Test
  void shouldNotSuggestARebalanceThatCannotHelp() {
    // when
    cluster.join(100 * GB, 1).join(400 * GB, 2, 3).create("t", 6, 3, any -> 10 * GB);

    // then
    assertThat(why(Optional.of(cluster.preview(Action.REBALANCE)))).isEmpty();
  }

  @Test
  void shouldHoldADrainUntilTheMissingSpaceIsThere() {
    // given
    cluster.join(100 * GB, 1, 2).create("t", 12, 1, any -> 10 * GB);
    assertThat(cluster.preview(Action.DRAIN, 2).missingBytes()).isBetween(26 * GB, 27 * GB);

    // when
    cluster.drain(2);
    cluster.maintain(4);
    assertThat(cluster.preview(Action.CURRENT).nodes().get(0).usedBytesAfter()).isEqualTo(90 * GB);
    cluster.settle();

    // then
    assertThat(why(Optional.of(cluster.preview(Action.REBALANCE))))
        .containsExactly("3 replicas cannot be placed: 26.3 GB of disk space is missing.");
    cluster.capacities.merge(1, cluster.preview(Action.CURRENT).missingBytes(), Long::sum);
    assertThat(cluster.settle().replicas(2)).isZero();
  }

  @Test
  void shouldSayWhyANewNodeStaysEmpty() {
    // given
    cluster.join(100 * GB, 1).create("t", 4, 1, any -> 10 * GB);
    cluster.otherBytes.put(2, 80 * GB);

    // when
    cluster.join(100 * GB, 2).settle();

    // then
    assertThat(why(Optional.of(cluster.preview(Action.REBALANCE))))
        .containsExactly("2 replicas cannot be placed: 17.6 GB of disk space is missing.");
  }

  @Test
  void shouldKeepNewPartitionsOffANearlyFullNodeAlsoWhenItsSpaceReturns() {
    // given
    cluster.join(100 * GB, 1, 2, 3, 4).otherBytes.put(4, 95 * GB);

    // when
    cluster.create("t", 12, 3, any -> GB);
    cluster.settle().otherBytes.clear();

    // then
    assertThat(cluster.settle().replicas(4)).isZero();
    cluster.rebalance();
    assertThat(cluster.settle().replicas(4)).isEqualTo(9);
  }

  @Test
  void shouldCreateATopicThatNeedsAFullDisk() {
    // given
    cluster.join(100 * GB, 1, 2, 3).otherBytes.put(3, 100 * GB);

    // when
    TopicImage topic = cluster.create("t", 6, 3, any -> 0);

    // then
    assertThat(cluster.replicas(3)).isEqualTo(6);
    assertThat(BrokerLoad.of(topic).leaders(new NodeId(3))).isEqualTo(2);
  }

  @Test
  void shouldBalanceByCountOnALaptopThatOtherFilesFill() {
    // given
    cluster.sharesVolume = true;
    cluster.otherBytes.putAll(Map.of(1, 495 * GB, 2, 495 * GB));
    cluster.join(500 * GB, 1).create("single", 4, 1, any -> GB / 100);
    cluster.create("replicated", 3, -1, any -> GB / 100);

    // when
    cluster.join(500 * GB, 2).settle();

    // then
    assertThat(cluster.replicas(2)).isEqualTo(5);
    assertThat(cluster.preview(Action.CURRENT).nodes()).allMatch(MovePlan.Node::sharesVolume);
  }

  @Test
  void shouldDrainANodeWhoseReportIsMissing() {
    // given
    cluster.join(100 * GB, 1, 2).create("t", 12, 1, any -> GB);
    cluster.silent.add(2);
    cluster.electAnotherController();
    assertThat(cluster.join(100 * GB, 3).settle().replicas(2)).isEqualTo(6);

    // when
    cluster.drain(2);

    // then
    assertThat(cluster.settle().replicas(2)).isZero();
  }

  @Test
  void shouldEndAPlanWhenBalancingIsTurnedOff() {
    // given
    fillThree(1, 1);
    cluster.join(100 * GB, 4).maintain(4);

    // when
    cluster.rules.take(
        cluster.rules.controller.alterBrokerSettings(
            Optional.empty(), Map.of("cluster.balance.enable", "false"), false));

    // then
    assertThat(cluster.settle().copies).isEqualTo(20);
  }

  @Test
  void shouldNotFollowAPlanOntoADiskThatHasFilledMeanwhile() {
    // given
    fillThree(1, 1);
    cluster.join(100 * GB, 4).maintain(4);

    // when
    cluster.otherBytes.put(4, 40 * GB);

    // then
    assertThat(cluster.settle().copies).isEqualTo(20);
    assertThat(cluster.preview(Action.CURRENT).moves()).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void shouldSpreadNewPartitionsOverAllButTheFullestDisk(int factor) {
    // given
    cluster
        .join(100 * GB, 1, 2, 3, 4)
        .otherBytes
        .putAll(Map.of(1, 99 * GB, 2, 86 * GB, 3, 86 * GB, 4, 84 * GB));

    // when
    cluster.create("t", 24, factor, any -> 0);

    // then
    assertThat(cluster.settle().replicas(1)).isZero();
    assertThat(cluster.replicas(4)).isEqualTo(8 * factor);
  }

  @Test
  void shouldNotEvenOutCountsOntoTheFullestDisk() {
    // given
    cluster.join(100 * GB, 1, 2, 3).otherBytes.put(3, 86 * GB);
    cluster.create("t", 40, 1, any -> 2 * GB);
    cluster.settle().otherBytes.put(3, 78 * GB);

    // when
    cluster.create("next", 3, 1, any -> 0);

    // then
    assertThat(cluster.settle().copies).isZero();
  }

  @Test
  void shouldCountTheBytesForANodeThatIsDown() {
    // given
    fillThree(1, 1);
    cluster.join(100 * GB, 4).maintain(4);

    // when
    cluster.rules.fence(new NodeId(4));

    // then
    assertThat(cluster.preview(Action.CURRENT).bytesToCopy()).isBetween(59 * GB, 61 * GB);
  }

  private List<String> why(Optional<MovePlan> rebalance) {
    return DiskBalanceNotes.of(cluster.image(), cluster.preview(Action.CURRENT), rebalance).stream()
        .map(Problem::text)
        .toList();
  }

  @Test
  void shouldDrainOntoAnotherDiskIfThePlannedOneHasFilled() {
    // given
    cluster.join(100 * GB, 1, 2, 3).create("t", 3, 1, any -> 10 * GB);
    cluster.settle().drain(3);
    cluster.awaitPlan();
    int planned = cluster.preview(Action.CURRENT).nodes().get(0).usedBytesAfter() > 10 * GB ? 1 : 2;
    assertThat(cluster.copies).isZero();

    // when
    cluster.otherBytes.put(planned, 85 * GB);
    cluster.maintain(2);

    // then
    assertThat(cluster.logBytes(3 - planned)).isEqualTo(20 * GB);
  }
}
