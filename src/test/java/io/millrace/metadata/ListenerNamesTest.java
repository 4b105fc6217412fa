package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.BrokerImage;
import java.util.List;
import org.junit.jupiter.api.Test;

class ListenerNamesTest {
  private static final NodeId NODE = new NodeId(1);
  private static final List<BrokerEndpoint> NAMED =
      List.of(BrokerEndpoint.labelled("KAFKA:IN", "a", 1));

  @Test
  void shouldChangeOnlyTheEndpointsOfThePresentRegistrationHoweverOftenItIsAsked() {
    // given
    RulesFixture rules = new RulesFixture();
    rules.brokers(NODE);
    BrokerImage before = rules.broker(NODE);

    // when
    rules.decide(brokers -> brokers.nameListeners(NODE, before.incarnation(), NAMED));
    rules.decide(brokers -> brokers.nameListeners(NODE, before.incarnation(), NAMED));

    // then
    assertThat(rules.broker(NODE)).isEqualTo(before.at(NAMED));
    assertThat(
            rules.refusal(brokers -> brokers.nameListeners(NODE, before.incarnation() - 1, NAMED)))
        .isEqualTo(ErrorCode.STALE_BROKER_EPOCH);
  }
}
