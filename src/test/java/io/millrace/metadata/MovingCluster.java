package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.TopicName;
import io.millrace.model.control.IsrChange;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.ReplicationSummary;
import io.millrace.model.image.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** A controller, an operator, and replicas that catch up when the test says so. */
final class MovingCluster {
  private static final int MOST_STEPS = 200;

  final RulesFixture rules;

  MovingCluster(Map<String, String> settings) {
    rules = new RulesFixture(settings);
  }

  MovingCluster start(int... nodes) {
    rules.brokers(nodes(nodes).toArray(NodeId[]::new));
    return this;
  }

  /** Creates the one topic that the methods without a name are about. */
  MovingCluster topic(int... replicas) {
    return topic(new TopicName("topic"), replicas);
  }

  MovingCluster topic(TopicName name, int... replicas) {
    rules.topic(name, nodes(replicas));
    return this;
  }

  MovingCluster drain(int node, boolean draining) {
    rules.decide(brokers -> brokers.drain(new NodeId(node), draining));
    return this;
  }

  /** Moves the partition by hand, or cancels its move if no node is given. */
  MovingCluster reassign(int... replicas) {
    Optional<List<NodeId>> target = Optional.of(nodes(replicas)).filter(all -> !all.isEmpty());
    assertThat(
            rules
                .decide(brokers -> brokers.reassign(Map.of(rules.partitionId(), target)))
                .get(0)
                .error())
        .isEqualTo(ErrorCode.NONE);
    return this;
  }

  MovingCluster inSync(int... nodes) {
    inSync(
        rules.state().cluster().topic(rules.partitionId().topicId()).orElseThrow(),
        rules.partition(),
        nodes(nodes));
    return this;
  }

  private void inSync(TopicImage topic, PartitionImage partition, List<NodeId> nodes) {
    NodeId leader = partition.leader().orElseThrow();
    IsrChange change =
        new IsrChange(
            topic.partitionId(partition.partition()),
            partition.leaderEpoch(),
            partition.partitionEpoch(),
            nodes.stream()
                .map(node -> new IsrChange.Member(node, rules.broker(node).incarnation()))
                .toList(),
            List.of());
    assertThat(rules.alter(leader, rules.broker(leader).incarnation(), change))
        .isEqualTo(ErrorCode.NONE);
  }

  /** Maintenance until there is nothing left to do, while no replica catches up. */
  MovingCluster maintain() {
    return repeat(
        () -> {
          rules.maintain();
          rules.verify();
        });
  }

  /** The same, while all replicas catch up that may. */
  MovingCluster settle() {
    return repeat(
        () -> {
          rules.maintain();
          rules.verify();
          rules
              .state()
              .cluster()
              .topics()
              .forEach(topic -> topic.partitions().forEach(partition -> catchUp(topic, partition)));
        });
  }

  private void catchUp(TopicImage topic, PartitionImage partition) {
    List<NodeId> usable = ReplicaPlacement.candidates(rules.state().cluster());
    List<NodeId> inSync =
        partition.replicas().stream()
            .filter(node -> usable.contains(node) || partition.inSyncReplicas().contains(node))
            .toList();
    if (partition.leader().isPresent() && inSync.size() > partition.inSyncReplicas().size()) {
      inSync(topic, partition, inSync);
    }
  }

  private MovingCluster repeat(Runnable step) {
    for (int i = 0; i < MOST_STEPS; i++) {
      long before = rules.state().index();
      step.run();
      if (rules.state().index() == before) {
        return this;
      }
    }
    throw new AssertionError("it moves for ever");
  }

  List<Integer> replicas() {
    return rules.partition().replicas().stream().map(NodeId::value).toList();
  }

  int underReplicated() {
    return ReplicationSummary.of(rules.state().cluster()).underReplicated();
  }

  static List<NodeId> nodes(int... ids) {
    return IntStream.of(ids).mapToObj(NodeId::new).toList();
  }
}
