package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.diagnosis.Readiness;
import io.millrace.model.NodeId;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.BrokerListener;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SuccessionTest {
  private static final NodeId ONE = new NodeId(1);
  private static final NodeId LOST = new NodeId(7);
  private static final NodeId THREE = new NodeId(3);
  private static final BrokerEndpoint ITS_BUS =
      new BrokerEndpoint(BrokerListener.BUS, "host7", 7801);
  private final RulesFixture rules = new RulesFixture();

  @BeforeEach
  void start() {
    rules.brokers(ONE, THREE, LOST);
  }

  private NodeId idAt(BrokerEndpoint bus) {
    return rules.decide(brokers -> brokers.allocateNodeId("new", bus));
  }

  @Test
  void shouldPassAnIdOnOnlyOnceItsNodeIsFenced() {
    // given
    assertThat(rules.refusal(brokers -> brokers.allocateNodeId("new", ITS_BUS)).retriable())
        .isTrue();

    // when
    rules.fence(LOST);

    // then
    assertThat(idAt(ITS_BUS)).isEqualTo(LOST);
    assertThat(idAt(new BrokerEndpoint(BrokerListener.BUS, "host7", 7811)).value()).isZero();
  }

  @Test
  void shouldGiveAFreeIdAtTheAddressOfADrainedNode() {
    // given
    rules.decide(brokers -> brokers.drain(LOST, true));
    rules.fence(LOST);

    // when // then
    assertThat(idAt(ITS_BUS).value()).isZero();
  }

  @Test
  void shouldNotBeReadyWithTheVoteOfTheOldDirectory() {
    // given
    rules.maintain();
    rules.maintain();
    assertThat(rules.state().cluster().voters()).contains(LOST);
    rules.fence(LOST);

    // when
    rules.register(LOST, "new", false);
    rules.unfence(LOST);

    // then
    assertThat(Readiness.hasCaughtUp(rules.state().cluster(), LOST)).isFalse();
    rules.maintain();
    assertThat(Readiness.hasCaughtUp(rules.state().cluster(), LOST)).isTrue();
  }

  @Test
  void shouldNotBeReadyWhileAnotherNodeIsAboutToLeadItsRecords() {
    // given
    rules.topic(List.of(LOST, ONE));
    rules.fence(LOST, ONE);

    // when
    rules.register(LOST, "new", false);
    rules.unfence(ONE);

    // then
    assertThat(rules.partition().leader()).isEmpty();
    assertThat(Readiness.hasFallenBehind(rules.state().cluster(), LOST)).isTrue();
    assertThat(Readiness.hasFallenBehind(rules.state().cluster(), ONE)).isFalse();
  }
}
