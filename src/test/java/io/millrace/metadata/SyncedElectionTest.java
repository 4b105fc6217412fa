package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.diagnosis.Problem;
import io.millrace.diagnosis.SingleLogProblems;
import io.millrace.model.NodeId;
import io.millrace.model.control.BrokerRegistration;
import io.millrace.model.control.ReplicaPosition;
import java.util.List;
import java.util.Map;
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
  void shouldReportAnElectionFromASingleLogUntilAnotherIsInSync() {
    // given
    var source = new SingleLogProblems(rules.controller.brokers()::singleLogElections);
    electAt(20);
    assertThat(source.problems(rules.controller.committed().cluster())).isEmpty();

    // when
    electAt(30);

    // then
    assertThat(source.problems(rules.controller.committed().cluster()))
        .extracting(Problem::text)
        .containsExactly("Node 1 was elected for 1 partition from its own log alone.");
    returnWith(TWO, 10);
    long life = rules.broker(ONE).incarnation();
    rules.alter(
        ONE,
        life,
        rules.change(
            rules.partition().leaderEpoch(),
            rules.partition().partitionEpoch(),
            Map.of(ONE, life, TWO, rules.broker(TWO).incarnation())));
    assertThat(rules.controller.brokers().singleLogElections()).isEmpty();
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
    assertThat(rules.controller.brokers().singleLogElections()).isEmpty();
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
