package io.millrace.metadata;

import static io.millrace.metadata.DiskCluster.GB;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.MovePlan;
import io.millrace.model.NodeId;
import io.millrace.testing.Seeds;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Growth, a drain and a rebalance of up to 30 brokers with unequal disks and racks. {@link
 * DiskCluster} checks each move's target and racks.
 */
class DiskBalanceSimulationTest {
  static LongStream seeds() {
    return LongStream.rangeClosed(1, Seeds.count(Seeds.sample(1, 4)));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void shouldOverfillNoTargetAndLeaveNothingForASecondPlan(long seed) {
    // given
    DiskCluster cluster =
        new DiskCluster(seed, Map.of("cluster.balance.moves.max", seed % 3 == 0 ? "4" : "20"));
    SplittableRandom random = cluster.random;
    int racks = List.of(0, 2, 3, 5).get(random.nextInt(4));
    int first = random.nextInt(Math.max(4, 2 * racks), 28);
    IntConsumer join =
        id ->
            cluster.join(
                id,
                List.of(100, 100, 150, 200, 400).get(random.nextInt(5)) * GB,
                racks == 0 ? Optional.empty() : Optional.of("rack" + id % racks));
    IntStream.rangeClosed(1, first).forEach(join);
    fill(cluster);
    double before = cluster.gap();

    // when
    IntStream.rangeClosed(first + 1, first + random.nextInt(1, 4)).forEach(join);
    settleOnce(cluster);
    int drained = random.nextInt(2, first + 1);
    cluster.drain(drained);
    settleOnce(cluster);
    MovePlan preview = cluster.preview(MovePlan.Action.REBALANCE);
    long copiedBefore = cluster.copiedBytes;
    cluster.rebalance();
    settleOnce(cluster);

    // then
    System.out.printf(
        "seed %d: %d nodes, %d racks, gap %.0f to %.0f points%n",
        seed, first, racks, before, cluster.gap());
    assertThat(cluster.copiedBytes - copiedBefore).isEqualTo(preview.bytesToCopy());
    assertThat(cluster.replicas(drained)).isEqualTo(preview.blocked());
    assertThat(cluster.rebalance()).as("moves of a second plan").isZero();
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void shouldFinishWhileControllersChangeAndANodeIsSilent(long seed) {
    // given
    DiskCluster cluster = new DiskCluster(seed, Map.of("cluster.balance.moves.max", "4"));
    int nodes = cluster.random.nextInt(4, 8);
    fill(cluster.join(100 * GB, IntStream.rangeClosed(1, nodes).toArray()));
    cluster.join(200 * GB, nodes + 1);
    MovePlan undisturbed = cluster.preview(MovePlan.Action.CURRENT);
    long share = undisturbed.nodes().get(nodes).usedBytesAfter();

    // when
    settleUnderFaults(cluster, nodes);
    long received = cluster.logBytes(nodes + 1);
    long copied = cluster.copiedBytes;
    cluster.sizes.replaceAll(
        (id, size) ->
            cluster.image().partition(id).orElseThrow().replicas().contains(new NodeId(1))
                ? size
                : size / 4);
    assertThat(cluster.rebalance()).isPositive();
    settleUnderFaults(cluster, nodes);

    // then
    System.out.printf(
        "seed %d: %.2f of the share received, %.2f of the plan copied%n",
        seed, (double) received / share, (double) copied / undisturbed.bytesToCopy());
    assertThat(received).isGreaterThan(share * 9 / 10);
    assertThat(cluster.rebalance()).as("moves of a second plan").isZero();
  }

  private static void settleUnderFaults(DiskCluster cluster, int nodes) {
    cluster.silent.add(cluster.random.nextInt(1, nodes + 1));
    for (int term = 0; term < 12; term++) {
      if (term == 3) {
        cluster.silent.clear();
      }
      cluster.electAnotherController();
      for (int steps = cluster.random.nextInt(1, 8); steps > 0; steps--) {
        cluster.advance();
      }
    }
    settleOnce(cluster);
    assertThat(cluster.rules.state().balancing()).isEqualTo(BalanceIntent.NONE);
  }

  /** Creates partitions that differ a hundredfold, until the fullest disk is at 70 to 98 %. */
  private static void fill(DiskCluster cluster) {
    SplittableRandom random = cluster.random;
    int nodes = cluster.capacities.size();
    for (int topic = 0; topic < 10; topic++) {
      cluster.create(
          "t" + topic,
          random.nextInt(1, 3 * nodes),
          random.nextInt(1, 4),
          any -> (long) (1e6 * Math.pow(100, Math.pow(random.nextDouble(), 3))));
    }
    cluster.settle();
    double scale =
        random.nextInt(70, 99)
            / cluster.capacities.keySet().stream()
                .mapToDouble(cluster::percent)
                .max()
                .orElseThrow();
    cluster.sizes.replaceAll((id, size) -> (long) (size * scale));
    int copies = cluster.copies;
    assertThat(cluster.settle().copies).as("copies after sizes have drifted").isEqualTo(copies);
  }

  private static void settleOnce(DiskCluster cluster) {
    int copies = cluster.settle().copies;
    cluster.electAnotherController();
    assertThat(cluster.settle().copies).as("copies under a new controller").isEqualTo(copies);
  }
}
