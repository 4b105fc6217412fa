package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import io.millrace.model.TopicName;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Function;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Nodes go away and return, and are drained and forgotten, while the factor of a topic changes. */
class OperatorMovesPropertyTest {
  private static final int NODES = 5;
  private static final TopicName TOPIC = new TopicName("topic");

  @Property(tries = 50)
  void shouldLowerSafetyOnlyOnRequestAndEndWhole(@ForAll long seed) {
    // given
    SplittableRandom random = new SplittableRandom(seed);
    MovingCluster cluster = new MovingCluster(Map.of()).start(1, 2, 3).topic(1, 2, 3);
    RulesFixture rules = cluster.rules;

    for (int step = 0; step < 60; step++) {
      // when
      act(cluster, random);
      PartitionImage before = rules.partition();
      if (random.nextBoolean()) {
        cluster.settle();
      } else {
        rules.maintain();
      }

      // then
      assertThat(rules.partition().targetReplicas().size())
          .isGreaterThanOrEqualTo(
              Math.min(before.targetReplicas().size(), wanted(rules.state().cluster())));
      assertThat(ImageApplier.restore(rules.state().index(), rules.state().toRecords()).toRecords())
          .isEqualTo(rules.state().toRecords());
    }
    rules.state().cluster().brokers().forEach(broker -> comeBack(rules, broker));
    cluster.settle();
    ClusterImage image = rules.state().cluster();
    assertThat(rules.partition().isMoving()).isFalse();
    assertThat(rules.partition().inSyncReplicas())
        .hasSize(wanted(image))
        .isEqualTo(rules.partition().replicas());
    assertThat(staying(image))
        .containsAll(rules.partition().replicas())
        .containsAll(image.voters());
  }

  private static void act(MovingCluster cluster, SplittableRandom random) {
    RulesFixture rules = cluster.rules;
    NodeId node = new NodeId(1 + random.nextInt(NODES));
    switch (random.nextInt(7)) {
      case 0 -> rules.state().cluster().broker(node).ifPresent(broker -> rules.fence(node));
      case 1, 2 ->
          rules
              .state()
              .cluster()
              .broker(node)
              .ifPresentOrElse(broker -> comeBack(rules, broker), () -> rules.brokers(node));
      case 3 -> ask(rules, brokers -> brokers.drain(node, true));
      case 4 -> ask(rules, brokers -> brokers.drain(node, false));
      case 5 -> ask(rules, brokers -> brokers.forget(node));
      default -> ask(rules, brokers -> brokers.alterReplicationFactor(TOPIC, node.value()));
    }
  }

  private static void comeBack(RulesFixture rules, BrokerImage broker) {
    rules.unfence(broker.id());
    rules.compare();
  }

  /** Makes a request that the controller may refuse. */
  private static <T> void ask(RulesFixture rules, Function<BrokerDecisions, Decision<T>> request) {
    Decision<T> decision = request.apply(rules.controller.brokers());
    if (!(decision instanceof Decision.Refused<T>)) {
      rules.take(decision);
    }
  }

  private static int wanted(ClusterImage image) {
    TopicImage topic = image.topic(TOPIC).orElseThrow();
    return Math.min(topic.replicationFactor(), staying(image).size());
  }

  private static List<NodeId> staying(ClusterImage image) {
    return image.brokers().stream().filter(BrokerImage::isStaying).map(BrokerImage::id).toList();
  }
}
