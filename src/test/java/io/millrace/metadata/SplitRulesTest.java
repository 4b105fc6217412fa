package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.Feature;
import io.millrace.model.NodeId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.testing.TestImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class SplitRulesTest {
  @Test
  void shouldSayThatTheChildrenLackANodeWhileOneIsDown() {
    // given
    List<NodeId> nodes = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
    List<NodeId> running = nodes.subList(0, 2);
    TopicImage topic =
        new TopicImage(
            new TopicId(1, 2),
            new TopicName("orders"),
            List.of(new PartitionImage(0, Optional.of(nodes.get(0)), 0, 0, nodes, running)),
            TopicSettings.of(Map.of()),
            false);
    ClusterImage image =
        TestImage.of(
                1,
                "c",
                nodes.stream().map(id -> TestImage.broker(id, 1, !running.contains(id))).toList(),
                List.of(topic))
            .withMetadataVersion(Feature.OLDEST_VERSION);
    NodeSettings settings = new NodeSettings(BrokerSettings.of(Map.of()), () -> image);

    // when
    RuleResult<TopicImage> plan =
        new TopicRules(settings, new SplittableRandom(1), false)
            .splits()
            .plan(image, topic.name(), 1);

    // then
    assertThat(plan)
        .isInstanceOfSatisfying(
            RuleResult.Deny.class,
            denied -> {
              assertThat(denied.code()).isEqualTo(ErrorCode.INVALID_REPLICATION_FACTOR);
              assertThat(denied.sentence()).contains("need 3 nodes, and only 2 are available");
            });
  }
}
