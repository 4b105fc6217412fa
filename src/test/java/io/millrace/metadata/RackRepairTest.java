package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RackRepairTest {
  private final MovingCluster cluster =
      new MovingCluster(Map.of("cluster.balance.enable", "false"));
  private final RulesFixture rules = cluster.rules;

  @Test
  void shouldSpreadAPartitionOverRacksThatWereSetAfterItWasPlaced() {
    // given
    startIn("a", "a", "b");
    cluster.topic(1, 2);

    // when
    rules.decide(BrokerDecisions::rebalance);
    cluster.settle();

    // then
    assertThat(cluster.replicas()).hasSize(2).contains(3);
    assertThat(rules.decide(BrokerDecisions::rebalance)).isZero();
  }

  @Test
  void shouldReplaceADrainedReplicaWithinItsRack() {
    // given
    startIn("a", "a", "b", "b");
    cluster.topic(1, 3);

    // when
    cluster.drain(3, true).settle();

    // then
    assertThat(cluster.replicas()).containsExactly(1, 4);
  }

  private void startIn(String... racks) {
    for (int i = 0; i < racks.length; i++) {
      NodeId node = new NodeId(i + 1);
      Optional<String> rack = Optional.of(racks[i]);
      rules.decide(
          brokers -> brokers.register(rules.registration(node, "disk" + node, false, rack)));
      rules.unfence(node);
    }
  }
}
