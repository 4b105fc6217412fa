package io.millrace.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.status.PeerTraffic;
import io.millrace.testing.TestImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SlowNetworkTest {
  private static final NodeId LEADER = new NodeId(1);
  private static final NodeId SELF = new NodeId(2);
  private static final List<NodeId> BOTH = List.of(LEADER, SELF);

  @Test
  void shouldNameTheLinkOfALaggingReplica() {
    // when
    Problem found = problems(List.of(LEADER), 0.97).get(0);

    // then
    assertThat(found.text())
        .isEqualTo(
            "Node 2 has 1 lagging replica, and its network link from node 1 carries only 2.4 MB/s.");
    assertThat(found.evidence().get(0).value())
        .isEqualTo("2.4 MB/s, round trip 30.0 ms, busy 97 % of the time");
    assertThat(found.subjects()).containsExactly("node 2", "topic flights", "partition flights 0");
  }

  @Test
  void shouldNotBlameALinkThatIsMostlyIdleOrKeepsUp() {
    assertThat(problems(List.of(LEADER), 0.3)).isEmpty();
    assertThat(problems(BOTH, 0.97)).isEmpty();
  }

  private static List<Problem> problems(List<NodeId> inSync, double busyShare) {
    PartitionImage partition =
        new PartitionImage(
            0,
            Optional.of(LEADER),
            1,
            1,
            BOTH,
            inSync,
            List.of(),
            List.of(),
            List.of(),
            false,
            List.of());
    TopicImage topic =
        new TopicImage(
            new TopicId(7, 1),
            new TopicName("flights"),
            List.of(partition),
            TopicSettings.of(Map.of()),
            false);
    return new SlowNetwork(
            SELF, node -> Optional.of(new PeerTraffic.Load(2_400_000, busyShare, 30_000_000)))
        .problems(
            TestImage.of(
                1,
                "c",
                BOTH.stream().map(node -> TestImage.broker(node, 1, false)).toList(),
                List.of(topic)));
  }
}
