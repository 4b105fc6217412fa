package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import io.millrace.model.control.BrokerRegistration;
import io.millrace.model.control.ReplicaPosition;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Elections among replicas that are marked as synced, after all of them have lost power. */
class SyncedElectionTest {
  private static final NodeId ONE = new NodeId(1);
  private static final NodeId TWO = new NodeId(2);
  private static final NodeId THREE = new NodeId(3);

  private final RulesFixture rules = new RulesFixture();

  @BeforeEach
  void cutPowerAndStartOneNode() {
    rules.brokers(ONE, TWO, THREE);
    rules.topic(List.of(ONE, TWO, THREE));
    rules.controller.brokers().onElected();
    returnWith(ONE, 10);
    rules.fence(TWO, THREE);
  }

  @Test
  void shouldNotElectAVolumeSnapshotIfAnotherReplicaReturnsSecondsLater() {
    // given
    electAt(20);

    // when
    returnWith(TWO, 50);
    electAt(20);

    // then
    assertThat(rules.partition().leader()).contains(TWO);
  }

  @Test
  void shouldElectTheOnlyReplicaThatReturns() {
    // when
    electAt(30);

    // then
    assertThat(rules.partition().leader()).contains(ONE);
    assertThat(rules.partition().leaderUnclean()).isFalse();
  }

  @Test
  void shouldNotWaitAgainInALaterOutage() {
    // given
    electAt(30);
    electAt(31);
    rules.fence(ONE);

    // when
    rules.unfence(ONE);
    rules.compare();

    // then
    assertThat(rules.partition().leader()).contains(ONE);
  }

  private void electAt(int seconds) {
    rules.controller.brokers().onTime(TimeUnit.SECONDS.toNanos(seconds));
    rules.elect();
  }

  private void returnWith(NodeId node, long endOffset) {
    BrokerRegistration plain = rules.registration(node, "disk" + node, true);
    BrokerRegistration synced =
        new BrokerRegistration(
            node,
            plain.directoryId(),
            plain.rack(),
            plain.endpoints(),
            plain.supportedVersion(),
            true,
            plain.life(),
            Set.of(rules.partitionId()));
    rules.decide(brokers -> brokers.register(synced));
    rules.unfence(node);
    rules.tellPosition(node, new ReplicaPosition(0, endOffset));
  }
}
