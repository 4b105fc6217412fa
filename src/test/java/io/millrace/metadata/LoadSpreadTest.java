package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.MetadataRecord.TopicCreated;
import io.millrace.model.NodeId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The spread of replicas and leaders after a creation, a growth and a failover. */
class LoadSpreadTest {
  private static final TopicName TOPIC = new TopicName("topic");

  private final MovingCluster cluster = new MovingCluster(Map.of());
  private final RulesFixture rules = cluster.rules;

  /** Starts the nodes with these numbers; without racks if there are 0. */
  private void start(int first, int last, int racks) {
    for (int id = first; id <= last; id++) {
      NodeId node = new NodeId(id);
      Optional<String> rack = racks == 0 ? Optional.empty() : Optional.of("rack" + id % racks);
      rules.decide(
          brokers -> brokers.register(rules.registration(node, "disk" + node, false, rack)));
      rules.unfence(node);
    }
  }

  private void create(String name, int partitions) {
    rules.take(rules.controller.createTopic(new TopicName(name), partitions, 3, Map.of(), false));
  }

  /** Creates a topic of 24 partitions on three nodes, each with the same first follower. */
  private void createOn(String name, int firstNode) {
    List<PartitionImage> partitions = new ArrayList<>();
    for (int i = 0; i < 24; i++) {
      List<NodeId> nodes =
          MovingCluster.nodes(firstNode + i % 3, firstNode + (i + 1) % 3, firstNode + (i + 2) % 3);
      partitions.add(new PartitionImage(i, Optional.of(nodes.get(0)), 0, 0, nodes, nodes));
    }
    rules.commit(
        new Proposal(
            1,
            rules.state().lastProposal(),
            List.of(
                new TopicCreated(
                    new TopicId(7, firstNode), new TopicName(name), partitions, Map.of(), false))));
  }

  private ClusterImage image() {
    return rules.state().cluster();
  }

  private TopicImage topic() {
    return image().topic(TOPIC).orElseThrow();
  }

  private List<Integer> perNode(Function<NodeId, Integer> count) {
    return ReplicaPlacement.candidates(image()).stream().map(count).toList();
  }

  private int ledBy(NodeId node) {
    return (int)
        image().topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .filter(each -> each.isLedBy(node))
            .count();
  }

  /** The most leaderships that one node inherits if this one stops. */
  private int mostInheritedFrom(NodeId stopped) {
    TopicImage after = fenced(stopped).topic(TOPIC).orElseThrow();
    Map<NodeId, Integer> inherited = new HashMap<>();
    topic().partitions().stream()
        .filter(each -> each.isLedBy(stopped))
        .forEach(
            each ->
                inherited.merge(
                    after.partitions().get(each.partition()).leader().orElseThrow(),
                    1,
                    Integer::sum));
    return Collections.max(inherited.values());
  }

  private ClusterImage fenced(NodeId node) {
    RecordDraft draft = new RecordDraft(rules.state());
    draft.add(BrokerRules.fence(rules.state(), List.of(rules.broker(node))));
    return draft.image();
  }

  @ParameterizedTest
  @CsvSource({"3, 0, 6", "7, 0, 4", "9, 3, 4", "30, 3, 2"})
  void shouldShareTwelveLeadershipsOfAStoppedNode(int nodes, int racks, int most) {
    start(1, nodes, racks);
    create("other", 5);
    for (int round = 0; round < 5; round++) {
      // when
      create("topic", 12 * nodes);

      // then
      assertThat(perNode(this::mostInheritedFrom)).allMatch(count -> count <= most);
      assertThat(topic().partitions())
          .allMatch(each -> ReplicaPlacement.racks(image(), each.replicas()).size() == 3);
      rules.take(rules.controller.deleteTopic(TOPIC));
    }
  }

  @Test
  void shouldShareLeadershipsInAClusterThatHasGrown() {
    // given
    start(1, 3, 0);
    create("topic", 84);

    // when
    start(4, 7, 0);
    cluster.settle();

    // then
    assertThat(perNode(this::mostInheritedFrom)).allMatch(count -> count <= 4);
  }

  @ParameterizedTest
  @ValueSource(strings = {"restart", "stop", "drain", "restart"})
  void shouldShareLeadershipsWhateverTheOrderOfReplicas(String event) {
    // given
    start(1, 3, 0);
    createOn("topic", 1);
    rules.controller.parts().setLimit(new EntryLimit(0, (record, version) -> 1));
    NodeId node = new NodeId(1);

    // when
    switch (event) {
      case "stop" -> rules.fence(node);
      case "drain" -> cluster.drain(1, true);
      default -> rules.register(node, "disk1", false);
    }

    // then
    assertThat(perNode(this::ledBy)).containsExactly(12, 12);
  }

  @Test
  void shouldSpreadATopicThatIsCreatedDuringGrowth() {
    // given
    start(1, 3, 0);
    create("old", 100);
    start(4, 7, 0);

    // when
    create("topic", 24);

    // then
    assertThat(perNode(BrokerLoad.of(topic())::replicas)).containsOnly(10, 11);
    assertThat(perNode(BrokerLoad.of(topic())::leaders)).containsOnly(3, 4);
    cluster.settle();
    assertThat(perNode(BrokerLoad.of(topic())::replicas)).containsOnly(10, 11);
  }

  @Test
  void shouldAddPartitionsWhereTheTopicHasNone() {
    // given
    start(1, 6, 0);
    createOn("topic", 1);
    createOn("other", 4);

    // when
    rules.take(rules.controller.createPartitions(TOPIC, 48));

    // then
    assertThat(perNode(BrokerLoad.of(topic())::replicas)).containsOnly(24);
  }

  @Test
  void shouldSpreadOlderTopicsOnlyOnRequest() {
    // given
    start(1, 6, 0);
    createOn("topic", 1);
    createOn("other", 4);
    TopicImage before = topic();
    cluster.settle();
    assertThat(topic()).isEqualTo(before);

    // when
    for (int round = 0; rules.decide(BrokerDecisions::rebalance) > 0; round++) {
      assertThat(round).isLessThan(20);
      cluster.settle();
    }

    // then
    assertThat(perNode(BrokerLoad.of(topic())::replicas)).containsOnly(12);
    assertThat(perNode(BrokerLoad.of(topic())::leaders)).isSubsetOf(3, 4, 5);
  }

  @Test
  void shouldPlanOnlyAfterAChange() {
    // given
    start(1, 5, 3);
    create("topic", 30);
    cluster.settle();
    NodeSettings settings = new NodeSettings(BrokerSettings.of(Map.of()), this::image);
    MaintenanceRules maintenance =
        new MaintenanceRules(
            settings,
            new RecoveryRules(settings),
            new AccessRules(settings, new SplittableRandom(1)),
            new MoveSchedule(settings, this::image));
    maintenance.next(rules.state(), true);

    // when
    rules.take(rules.controller.allocateProducerIds(new NodeId(1)));
    maintenance.next(rules.state(), true);

    // then
    assertThat(maintenance.plans()).isEqualTo(1);
    start(6, 6, 3);
    rules.settleVoters();
    assertThat(maintenance.next(rules.state(), true).records()).isNotEmpty();
    assertThat(maintenance.plans()).isEqualTo(2);
  }
}
