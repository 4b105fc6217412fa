package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.InternalTopics;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.image.TopicImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The replication factor under an operator's changes, with the balancer on. */
class ReplicationFactorTest {
  private static final TopicName TOPIC = new TopicName("topic");

  private final MovingCluster cluster = new MovingCluster(Map.of());
  private final RulesFixture rules = cluster.rules;

  @Test
  void shouldAddAndRemoveReplicasWhenTheFactorIsAltered() {
    cluster.start(1, 2, 3);
    create(TOPIC, 6, 1);

    alter(TOPIC, 3);
    assertThat(cluster.underReplicated()).isEqualTo(6);
    assertThat(replicaCounts(TOPIC)).containsOnly(3);

    alter(TOPIC, 2);
    assertThat(replicaCounts(TOPIC)).containsOnly(2);
    assertThat(cluster.underReplicated()).isZero();
  }

  @Test
  void shouldGiveUpTheReplicaThatIsBehind() {
    // given
    cluster.start(1, 2, 3).topic(1, 2, 3).inSync(1, 3);

    // when
    alter(TOPIC, 2);
    rules.verify();

    // then
    assertThat(cluster.replicas()).containsExactly(1, 3);
  }

  @Test
  void shouldRefuseAFactorThatTheNodesCannotHold() {
    cluster.start(1, 2).topic(1);
    assertThat(rules.refusal(brokers -> brokers.alterReplicationFactor(TOPIC, 3)))
        .isEqualTo(ErrorCode.INVALID_REPLICATION_FACTOR);
    assertThat(rules.refusal(brokers -> brokers.alterReplicationFactor(TOPIC, 0)))
        .isEqualTo(ErrorCode.INVALID_REPLICATION_FACTOR);
  }

  @Test
  void shouldFitOnlyAutomaticFactorsToAClusterThatShrinksAndGrows() {
    // given
    TopicName explicit = new TopicName("explicit");
    cluster.start(1, 2, 3);
    create(TOPIC, 4, -1);
    create(explicit, 1, 3);

    // when
    cluster.drain(3, true).settle();

    // then
    assertThat(topic(TOPIC).replicationFactor()).isEqualTo(2);
    assertThat(cluster.underReplicated()).as("the partition of the explicit one").isOne();
    cluster.start(4).settle();
    assertThat(topic(TOPIC).replicationFactor()).isEqualTo(3);
    assertThat(replicaCounts(TOPIC)).containsOnly(3);
    assertThat(cluster.underReplicated()).isZero();
  }

  @Test
  void shouldKeepAnAutomaticFactorWhileANodeIsOnlyDown() {
    // given
    cluster.start(1, 2, 3);
    create(TOPIC, 4, -1);

    // when
    rules.fence(new NodeId(3));
    cluster.maintain();

    // then
    assertThat(topic(TOPIC).replicationFactor()).isEqualTo(3);
    assertThat(cluster.underReplicated()).isEqualTo(4);
  }

  @Test
  void shouldLetInternalTopicsGrowAgainAfterTheyWereFittedToASmallerCluster() {
    // given
    cluster.start(1);
    create(InternalTopics.TRANSACTIONS, 3, -1);
    create(TOPIC, 3, -1);
    cluster.start(2, 3).settle().drain(2, true).drain(3, true).settle();
    alter(InternalTopics.TRANSACTIONS, 1);
    alter(TOPIC, 1);
    assertThat(cluster.underReplicated()).isZero();

    // when
    cluster.start(4, 5);

    // then
    assertThat(replicaCounts(InternalTopics.TRANSACTIONS)).containsOnly(3);
    assertThat(topic(InternalTopics.TRANSACTIONS).replicationFactor()).isEqualTo(3);
    assertThat(replicaCounts(TOPIC)).containsOnly(1);
  }

  @Test
  void shouldLeavePartitionsWhereTheyWerePutByHandUntilARebalanceIsAskedFor() {
    // given
    cluster.start(1, 2, 3);
    create(TOPIC, 6, 1);

    // when
    reassign(6, 1);
    cluster.settle();

    // then
    assertThat(BrokerLoad.of(topic(TOPIC)).replicas(new NodeId(1))).isEqualTo(6);
    rules.decide(BrokerDecisions::rebalance);
    cluster.settle();
    assertThat(BrokerLoad.of(topic(TOPIC)).replicas(new NodeId(1))).isEqualTo(2);
  }

  @Test
  void shouldNeitherUndoNorSpreadAReassignmentToFewerReplicas() {
    // given
    cluster.start(1, 2, 3);
    create(TOPIC, 2, -1);

    // when
    reassign(1, 1, 2);
    rules.decide(BrokerDecisions::rebalance);

    // then
    assertThat(replicaCounts(TOPIC)).containsExactly(2, 3);
    assertThat(cluster.underReplicated()).isZero();
  }

  @Test
  void shouldRaiseTheFactorWithAReassignmentAndLowerItWhenThatIsCancelled() {
    cluster.start(1, 2, 3).topic(1).reassign(1, 2);
    assertThat(topic(TOPIC).replicationFactor()).isEqualTo(2);
    cluster.reassign().settle();
    assertThat(cluster.replicas()).containsExactly(1);
  }

  @Test
  void shouldKeepTheFactorWhenAPartitionThatLacksAReplicaIsReordered() {
    // given
    cluster.start(1, 2, 3).topic(1, 2, 3).drain(3, true).settle();

    // when
    cluster.reassign(2, 1).drain(3, false).settle();

    // then
    assertThat(cluster.replicas()).containsExactly(2, 1, 3);
  }

  @Test
  void shouldMissAReplicaThatIsBeingAddedOnlyWhileTooFewAreInSync() {
    cluster.start(1, 2, 3, 4).topic(1, 2, 3).drain(3, true).maintain();
    assertThat(rules.partition().addingReplicas()).hasSize(1);
    assertThat(cluster.underReplicated()).isZero();

    cluster.inSync(1, 2);

    assertThat(cluster.underReplicated()).isOne();
  }

  private void create(TopicName name, int partitions, int factor) {
    rules.take(rules.controller.createTopic(name, partitions, factor, Map.of(), false));
  }

  private void alter(TopicName name, int factor) {
    rules.decide(brokers -> brokers.alterReplicationFactor(name, factor));
  }

  /** Moves the first partitions by hand. */
  private void reassign(int partitions, int... replicas) {
    Map<PartitionId, Optional<List<NodeId>>> targets = new HashMap<>();
    for (int i = 0; i < partitions; i++) {
      targets.put(topic(TOPIC).partitionId(i), Optional.of(MovingCluster.nodes(replicas)));
    }
    rules.decide(brokers -> brokers.reassign(targets));
  }

  private TopicImage topic(TopicName name) {
    return rules.state().cluster().topic(name).orElseThrow();
  }

  /** The number of replicas of each partition, once nothing moves any more. */
  private List<Integer> replicaCounts(TopicName name) {
    cluster.settle();
    return topic(name).partitions().stream().map(each -> each.replicas().size()).toList();
  }
}
