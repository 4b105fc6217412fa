package io.millrace.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.TopicDetails;
import io.millrace.client.TopicDetails.PartitionDetails;
import io.millrace.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LossPlanTest {
  @Test
  void shouldGiveUpOnlyTheRecordsOfTheNamedNodes() {
    // given
    TopicDetails topic =
        topic(
            List.of(
                partition(0, -1, 1, 3),
                partition(1, 1, 1, 3),
                partition(2, -1, 1, 2),
                partition(3, -1, 1, 3, 4)));

    // when
    LossPlan plan = LossPlan.of(List.of(topic), Set.of(3), Set.of(3, 4));

    // then
    assertThat(plan.requests()).flatMap(LossPlan.Request::partitions).containsExactly(0);
    assertThat(plan.skipped()).singleElement().asString().contains("partition 3", "Nodes [4]");
  }

  @Test
  void shouldCoverTheMostPartitionsInSmallRequests() {
    // given
    List<Integer> all = IntStream.range(0, 100_000).boxed().toList();
    TopicDetails topic = topic(all.stream().map(number -> partition(number, -1, 1, 3)).toList());

    // when
    LossPlan plan = LossPlan.of(List.of(topic), Set.of(3), Set.of(3));

    // then
    assertThat(plan.requests())
        .allMatch(request -> request.partitions().size() <= 500)
        .flatMap(LossPlan.Request::partitions)
        .isEqualTo(all);
  }

  private static TopicDetails topic(List<PartitionDetails> partitions) {
    return new TopicDetails("__consumer_offsets", new TopicId(1, 1), partitions, Map.of());
  }

  private static PartitionDetails partition(int number, int leader, Integer... replicas) {
    return new PartitionDetails(number, leader, 0, List.of(replicas), List.of());
  }
}
