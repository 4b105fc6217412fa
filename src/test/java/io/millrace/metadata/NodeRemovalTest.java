package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.TopicName;
import io.millrace.model.control.BrokerRegistration;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeRemoval;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Draining and forgetting nodes: what is kept, what is refused, and what the operator is told. */
class NodeRemovalTest {
  private final MovingCluster cluster =
      new MovingCluster(Map.of("cluster.balance.enable", "false"));
  private final RulesFixture rules = cluster.rules;

  @Test
  void shouldTellOfTheReplicaThatADrainDropsAndRestoreItWhenCancelled() {
    // given
    cluster.start(1, 2, 3).topic(1, 2, 3);
    assertThat(removal(3).report(topic -> true).warnings())
        .containsExactly(
            "Too few nodes remain for all replicas of 1 topic (topic): each partition keeps 2, until a node is added.",
            "1 of 3 voters remains: the cluster stops whenever that node does.");
    cluster.drain(3, true).settle();
    assertThat(cluster.replicas()).containsExactly(1, 2);
    assertThat(cluster.underReplicated()).isOne();

    // when
    cluster.drain(3, false).settle();

    // then
    assertThat(cluster.replicas()).containsExactly(1, 2, 3);
    assertThat(cluster.underReplicated()).isZero();
  }

  @Test
  void shouldWarnOfNothingWhereReplicasOnlyMoveAndNameNoHiddenTopic() {
    cluster.start(1, 2, 3).topic(new TopicName("secret"), 1, 2, 3);
    assertThat(removal(3).report(topic -> false).toString())
        .contains("of 1 topic:")
        .doesNotContain("secret");
    cluster.start(4);
    assertThat(removal(3).report(topic -> true).warnings()).isEmpty();
  }

  @Test
  void shouldKeepTheReplicaWhileTheSpareNodeIsMerelyAway() {
    // given
    cluster.start(1, 2, 3, 4).topic(1, 2, 3);
    rules.fence(node(4));

    // when
    cluster.drain(3, true).settle();

    // then
    assertThat(cluster.replicas()).containsExactly(1, 2, 3);
    assertThat(removal(3).report(topic -> true).warnings())
        .singleElement()
        .asString()
        .contains("down: [4]");
    cluster.start(4).settle();
    assertThat(cluster.replicas()).containsExactly(1, 2, 4);
  }

  @Test
  void shouldKeepAnInSyncCopyUntilTheLaggingReplicaHasCaughtUp() {
    // given
    cluster.start(1, 2, 3).topic(1, 2, 3).inSync(1, 3);

    // when
    cluster.drain(3, true).maintain();

    // then
    assertThat(rules.partition().inSyncReplicas()).containsExactly(node(1), node(3));
    cluster.inSync(1, 2, 3);
    rules.verify();
    assertThat(cluster.replicas()).containsExactly(1, 2);
  }

  @Test
  void shouldKeepACopyThatWasAboutToGoWhenTheDrainIsCancelled() {
    // given
    cluster.start(1, 2, 3).topic(1, 2, 3).inSync(1, 3).drain(3, true).maintain();

    // when
    cluster.drain(3, false).maintain().inSync(1, 2, 3);

    // then
    assertThat(cluster.replicas()).containsExactly(1, 2, 3);
  }

  @Test
  void shouldTurnAMoveAwayFromANodeThatIsDrainedMeanwhile() {
    // given
    cluster.start(1, 2, 3, 4).topic(1, 2).reassign(1, 3);

    // when
    cluster.drain(3, true).settle();

    // then
    assertThat(cluster.replicas()).containsExactly(1, 2);
    assertThat(rules.partition().isMoving()).isFalse();
  }

  @Test
  void shouldCompleteAMoveThatOnlyWaitedForALeader() {
    // given
    cluster.start(1, 2, 3).topic(1, 2);
    rules.fence(node(1), node(2));
    cluster.reassign(1);

    // when
    rules.unfence(node(1));
    rules.compare();
    cluster.maintain();

    // then
    assertThat(cluster.replicas()).containsExactly(1);
  }

  @Test
  void shouldNotDrainARunningNodeThatTheMajorityNeeds() {
    // given
    cluster.start(1, 2, 3, 4, 5).maintain();
    rules.fence(node(4), node(5));
    cluster.drain(3, true);

    // when // then
    assertThat(rules.refusal(brokers -> brokers.drain(node(2), true)))
        .isEqualTo(ErrorCode.POLICY_VIOLATION);
    cluster.drain(5, true).drain(2, true);
  }

  @Test
  void shouldMoveTheReplicasAndTheVoteOfAForgottenNode() {
    // given
    cluster.start(1, 2, 3).topic(1, 2, 3).maintain();
    rules.fence(node(3));
    cluster.start(4);

    // when
    rules.decide(brokers -> brokers.forget(node(3)));
    cluster.settle();

    // then
    assertThat(image().broker(node(3))).isEmpty();
    assertThat(cluster.replicas()).containsExactly(1, 2, 4);
    assertThat(image().voters()).containsExactly(node(1), node(2), node(4));
    assertThat(rules.refusal(brokers -> brokers.forget(node(3)))).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void shouldNotForgetARunningNodeALastCopyOrAStranger() {
    cluster.start(1, 2, 3).topic(3);
    rules.fence(node(3));
    assertThat(rules.refusal(brokers -> brokers.forget(node(2))))
        .isEqualTo(ErrorCode.POLICY_VIOLATION);
    assertThat(removal(3).forgetRefusal().orElseThrow()).hasMessageContaining("last copy");
    assertThat(rules.refusal(brokers -> brokers.forget(node(3))))
        .isEqualTo(ErrorCode.POLICY_VIOLATION);
    assertThat(rules.refusal(brokers -> brokers.forget(node(9))))
        .isEqualTo(ErrorCode.BROKER_NOT_FOUND);
  }

  @Test
  void shouldNotLetAForgottenNodeLeadOnWhatItOnceHad() {
    // given
    cluster.start(1, 2, 3).topic(1, 2, 3);
    rules.fence(node(2));
    rules.fence(node(3));
    assertThat(rules.partition().mayLead(node(3))).isTrue();

    // when
    rules.decide(brokers -> brokers.forget(node(3)));

    // then
    assertThat(rules.partition().mayLead(node(3))).isFalse();
  }

  @Test
  void shouldContinueTheEpochsOfAForgottenNodeThatReturns() {
    // given
    cluster.start(0, 1);
    BrokerRegistration paused = rules.registration(node(2), "disk2", false);
    long epoch = rules.decide(brokers -> brokers.register(paused)).incarnation();
    rules.decide(brokers -> brokers.forget(node(2)));
    ClusterImage restored =
        ImageApplier.restore(rules.state().index(), rules.state().toRecords()).cluster();
    assertThat(restored.broker(node(2))).isEmpty();
    assertThat(restored.lastRegistration(node(2))).isEqualTo(image().lastRegistration(node(2)));

    // when // then
    assertThat(rules.<NodeId>decide(brokers -> brokers.allocateNodeId("new", -1)))
        .isEqualTo(node(3));
    assertThat(rules.decide(brokers -> brokers.register(paused)).incarnation())
        .isEqualTo(epoch + 1);
    assertThat(image().forgottenBrokers()).isEmpty();
  }

  private ClusterImage image() {
    return rules.state().cluster();
  }

  private NodeRemoval removal(int node) {
    cluster.maintain();
    return new NodeRemoval(image(), node(node));
  }

  private static NodeId node(int id) {
    return new NodeId(id);
  }
}
