package io.millrace.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.model.ByteRates;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.image.ClusterImage;
import io.millrace.testing.TestImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BusyNodesTest {
  private static final TopicId TOPIC = new TopicId(1, 2);
  private static final long MB = 1_000_000;
  private static final ClusterImage IMAGE =
      TestImage.of(
          1,
          "c",
          Stream.of(1, 2, 3).map(id -> TestImage.broker(new NodeId(id), 1, false)).toList(),
          List.of(TestImage.topic(TOPIC, "orders", 6, Map.of())));

  private static BusyNodes.Load load(long... partitions) {
    Map<PartitionId, ByteRates> busiest = new HashMap<>();
    for (int i = 0; i < partitions.length; i++) {
      busiest.put(new PartitionId(TOPIC, i), new ByteRates(partitions[i], 0));
    }
    return new BusyNodes.Load(new ByteRates(LongStream.of(partitions).sum(), 0), busiest);
  }

  private static List<Problem> notes(BusyNodes.Load first, BusyNodes.Load others) {
    return BusyNodes.of(
        IMAGE, Map.of(new NodeId(1), first, new NodeId(2), others, new NodeId(3), others));
  }

  @Test
  void shouldNameABusyNodeAndItsPartitions() {
    // when
    List<Problem> notes = notes(load(2 * MB, 4 * MB, 3 * MB), load(MB));

    // then
    assertThat(notes).singleElement().extracting(Problem::subjects).isEqualTo(List.of("node 1"));
    assertThat(notes.getFirst().evidence().getFirst())
        .isEqualTo(new Evidence("partition orders 1", Quantities.bytes(4 * MB) + "/s"));
    assertThat(notes.getFirst().command()).isEqualTo("millrace cluster rebalance --dry-run");
    assertThat(notes.getFirst().resources()).contains(Resource.topic("orders"));
  }

  @Test
  void shouldAdviseASplitIfOnePartitionIsTheCause() {
    assertThat(notes(load(MB, 40 * MB), load(MB)).getFirst().todo())
        .startsWith("Split topic orders.");
  }

  @Test
  void shouldBeSilentAboutEvenAndSmallLoads() {
    assertThat(notes(load(6 * MB, 6 * MB), load(10 * MB))).isEmpty();
    assertThat(notes(load(30_000, 30_000), load())).isEmpty();
    assertThat(notes(load(MB), load())).isEmpty();
  }

  @Test
  void shouldBeSilentWhileANodeHasNotReported() {
    assertThat(BusyNodes.of(IMAGE, Map.of(new NodeId(1), load(MB, MB), new NodeId(2), load())))
        .isEmpty();
  }
}
