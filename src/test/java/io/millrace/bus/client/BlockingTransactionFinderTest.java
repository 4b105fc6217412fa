package io.millrace.bus.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.request.OffsetsReply;
import io.millrace.bus.request.OffsetsRequest;
import io.millrace.endpoint.InMemoryMetadata;
import io.millrace.endpoint.InMemoryPartitions;
import io.millrace.log.ManualTime;
import io.millrace.model.NodeId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BlockingTransactionFinderTest {
  private final List<OffsetsRequest.Entry> asked = new ArrayList<>();
  private final InMemoryPartitions partitions =
      new InMemoryPartitions() {
        @Override
        public Future<OffsetsReply> offsets(OffsetsRequest request) {
          asked.addAll(request.entries());
          return super.offsets(request);
        }
      };

  @Test
  void shouldNotWaitForAnOfflinePartition() {
    // given
    List<NodeId> nodes = List.of(new NodeId(1));
    TopicImage topic =
        new TopicImage(
            new TopicId(1, 2),
            new TopicName("flights"),
            List.of(
                new PartitionImage(0, Optional.empty(), 4, 9, nodes, nodes),
                new PartitionImage(1, Optional.of(nodes.get(0)), 4, 9, nodes, nodes)),
            TopicSettings.of(Map.of()),
            false);
    BlockingTransactionFinder finder =
        new BlockingTransactionFinder(
            partitions, null, new InMemoryMetadata(partitions), new ManualTime());

    // when
    var found = finder.find(topic, Long.MAX_VALUE);

    // then
    assertThat(found.result()).isEmpty();
    assertThat(asked)
        .extracting(OffsetsRequest.Entry::partition)
        .containsExactly(topic.partitionId(1));
  }
}
