package io.millrace.metadata;

import static io.millrace.metadata.DiskCluster.GB;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ByteRates;
import io.millrace.model.MovePlan;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.testing.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Fifty nodes in five racks, with 10,000 partitions of which a few have much of the traffic. */
class TrafficBalanceSimulationTest {
  private static final int NODES = 50;

  static List<Arguments> clusters() {
    List<Arguments> clusters = new ArrayList<>();
    LongStream.range(0, Seeds.sample(1, 10))
        .forEach(seed -> clusters.addAll(List.of(Arguments.of(seed, 1), Arguments.of(seed, 3))));
    return clusters;
  }

  @ParameterizedTest(name = "seed {0}, {1} replicas")
  @MethodSource("clusters")
  void shouldEndNearTheLeastPossibleLoadAndStayThere(long seed, int factor) {
    // given
    DiskCluster cluster = new DiskCluster(seed, Map.of("cluster.balance.moves.max", "1000"));
    for (int node = 1; node <= NODES; node++) {
      cluster.join(node, 1_000 * GB, Optional.of("rack" + node % 5));
    }
    for (int topic = 0; topic < 40; topic++) {
      cluster.create("topic" + topic, topic % 2 == 0 ? 480 : 20, factor, any -> GB / 10);
    }
    for (TopicImage topic : cluster.image().topics()) {
      for (PartitionImage partition : topic.partitions()) {
        long rate =
            Math.min(3_000_000, (long) (2_000 * Math.exp(2.2 * cluster.random.nextGaussian())));
        cluster.rates.put(topic.partitionId(partition.partition()), new ByteRates(rate, rate));
      }
    }
    double least =
        cluster.rates.values().stream().mapToLong(ByteRates::bytesPerSecond).sum() / (double) NODES;
    assertThat((double) Collections.max(cluster.traffic().values())).isGreaterThan(1.5 * least);
    cluster.maintain(3);

    // when
    cluster.rebalance();
    cluster.settle();

    // then
    assertThat((double) Collections.max(cluster.traffic().values())).isLessThan(1.2 * least);
    assertThat(cluster.copies).isLessThan(500);
    assertThat(cluster.preview(MovePlan.Action.REBALANCE).moves()).isZero();
  }
}
