package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import io.millrace.model.TopicName;
import io.millrace.model.control.VerifiedReplica;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Replicas are removed only once a copy that stays is known to be intact. */
class VerifiedRemovalTest {
  private static final TopicName TOPIC = new TopicName("topic");

  private final MovingCluster cluster = new MovingCluster(Map.of()).start(1, 2, 3).topic(1, 2, 3);
  private final RulesFixture rules = cluster.rules;

  @Test
  void shouldKeepAllReplicasOfALoweredFactorUntilOneThatStaysIsVerified() {
    rules.decide(brokers -> brokers.alterReplicationFactor(TOPIC, 1));

    assertKeptUntilVerified(1);
  }

  @Test
  void shouldKeepAllReplicasOfAReassignmentUntilOneThatStaysIsVerified() {
    cluster.reassign(1, 3);

    assertKeptUntilVerified(1, 3);
  }

  @Test
  void shouldKeepADrainedReplicaWithoutASuccessorUntilOneThatStaysIsVerified() {
    cluster.drain(3, true);

    assertKeptUntilVerified(1, 2);
  }

  @Test
  void shouldIgnoreReplicasThatLeaveAndReportsFromBeforeARepair() {
    // given
    cluster.reassign(2);
    int before = rules.partition().partitionEpoch();

    // when
    confirm(1, before);
    cluster.inSync(1, 3);
    confirm(2, rules.partition().partitionEpoch());
    cluster.inSync(1, 2, 3);
    confirm(2, before);

    // then
    assertKeptUntilVerified(2);
  }

  @Test
  void shouldTakeAFreshCopyAsVerified() {
    cluster.start(4).reassign(4).inSync(1, 2, 3, 4);

    assertThat(cluster.replicas()).containsExactly(4);
  }

  private void assertKeptUntilVerified(Integer... staying) {
    for (int round = 0; round < 10; round++) {
      rules.maintain();
    }
    assertThat(cluster.replicas()).containsExactlyInAnyOrder(1, 2, 3);
    confirm(staying[0], rules.partition().partitionEpoch());
    assertThat(cluster.replicas()).containsExactly(staying);
  }

  private void confirm(int node, int partitionEpoch) {
    VerifiedReplica replica = new VerifiedReplica(rules.partitionId(), partitionEpoch);
    rules.decide(brokers -> brokers.confirmReplicas(new NodeId(node), List.of(replica, replica)));
  }
}
