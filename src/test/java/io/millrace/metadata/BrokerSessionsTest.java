package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.testing.LogLines;
import io.millrace.testing.TestImage;
import java.util.List;
import org.junit.jupiter.api.Test;

class BrokerSessionsTest {
  private static final NodeId ONE = new NodeId(1);
  private static final BrokerImage LIFE = TestImage.broker(ONE, 1, false);

  private final BrokerSessions sessions = new BrokerSessions(3_000, 1_000);
  private long nowMs = Long.MAX_VALUE / 1_000_000 - 500;

  @Test
  void shouldFindNobodyGoneWhoIsHeardOf() {
    // given
    sessions.onImage(image(LIFE), now());

    // then
    for (int i = 0; i < 20; i++) {
      nowMs += 500;
      sessions.onHeartbeat(ONE, 1, now());
      assertThat(sessions.due(now())).isEqualTo(new BrokerSessions.Due(List.of(), List.of()));
    }
  }

  @Test
  void shouldWaitOutTheSessionOfASilentBroker() {
    // given
    sessions.onImage(image(LIFE), now());

    // when
    nowMs += 1_000;
    List<BrokerImage> probed = sessions.due(now()).probe();
    sessions.onProbed(LIFE, false, now());
    nowMs += 1_999;
    List<BrokerImage> early = sessions.due(now()).expired();
    nowMs += 1;

    // then
    assertThat(probed).containsExactly(LIFE);
    assertThat(early).isEmpty();
    assertThat(sessions.due(now()).expired()).containsExactly(LIFE);
  }

  @Test
  void shouldFindGoneWhoRefusesTwice() {
    // given
    sessions.onImage(image(LIFE), now());
    sessions.onHint(ONE);

    // when
    assertThat(sessions.due(now()).probe()).containsExactly(LIFE);
    assertThat(sessions.due(now()).probe()).isEmpty();
    sessions.onProbed(LIFE, true, now());
    BrokerSessions.Due again = sessions.due(now());
    sessions.onProbed(LIFE, true, now());

    // then
    assertThat(again.expired()).isEmpty();
    assertThat(again.probe()).containsExactly(LIFE);
    assertThat(sessions.due(now()).expired()).containsExactly(LIFE);
  }

  @Test
  void shouldFenceWhoRefusesOnlyOnceTheOthersHaveReachedTheNewController() {
    // given
    BrokerImage other = electedWithOneRefusing();
    assertThat(sessions.due(now()).expired()).isEmpty();

    // when
    sessions.onHeartbeat(other.id(), 1, now());

    // then
    assertThat(sessions.due(now()).expired()).containsExactly(LIFE);
  }

  @Test
  void shouldFenceWhoRefusesTogetherWithThoseThatStaySilent() {
    // given
    BrokerImage other = electedWithOneRefusing();
    nowMs += 2_999;
    assertThat(sessions.due(now()).expired()).isEmpty();

    // when
    nowMs += 1;

    // then
    assertThat(sessions.due(now()).expired()).containsExactlyInAnyOrder(LIFE, other);
  }

  /** Returns a second broker, which is silent. */
  private BrokerImage electedWithOneRefusing() {
    BrokerImage other = TestImage.broker(new NodeId(2), 1, false);
    sessions.onElected(image(LIFE).withBroker(other), now());
    sessions.onProbed(LIFE, true, now());
    sessions.onProbed(LIFE, true, now());
    return other;
  }

  @Test
  void shouldForgetARefusalOnceTheBrokerIsHeardOf() {
    // given
    sessions.onImage(image(LIFE), now());
    sessions.onHint(ONE);
    sessions.due(now());
    sessions.onProbed(LIFE, true, now());

    // when
    sessions.onHeartbeat(ONE, 1, now());

    // then
    assertThat(sessions.due(now())).isEqualTo(new BrokerSessions.Due(List.of(), List.of()));
  }

  @Test
  void shouldGiveAllAWholeSessionAndProbeAtOnceWhenNew() {
    // given
    sessions.onElected(image(LIFE), now());

    // then
    assertThat(sessions.due(now()).probe()).containsExactly(LIFE);
    nowMs += 2_999;
    assertThat(sessions.due(now()).expired()).isEmpty();
  }

  @Test
  void shouldNotTakeALateHeartbeatForTheLifeAfter() {
    // given
    sessions.onImage(image(LIFE), now());
    sessions.onImage(image(TestImage.broker(ONE, 2, true)), now());
    sessions.onImage(image(TestImage.broker(ONE, 2, false)), now());

    // when
    nowMs += 2_999;
    sessions.onHeartbeat(ONE, 1, now());
    nowMs += 1;

    // then
    assertThat(sessions.due(now()).expired())
        .extracting(BrokerImage::incarnation)
        .containsExactly(2L);
  }

  private long now() {
    return nowMs * 1_000_000; // Overflows on the way: times are compared by subtraction.
  }

  private static ClusterImage image(BrokerImage... brokers) {
    return TestImage.of(1, "cluster", List.of(brokers), List.of());
  }

  @Test
  void shouldLogOnceWhyANodeIsFenced() {
    try (LogLines lines = new LogLines(BrokerSessions.class)) {
      // given
      BrokerSessions silent = new BrokerSessions(3_000, 1_000);
      silent.onElected(
          ClusterImage.empty().withBroker(TestImage.broker(new NodeId(7), 1, false)), 0);

      // when
      silent.due(3_000_000_000L);
      silent.due(3_100_000_000L);

      // then
      assertThat(lines.all())
          .containsExactly("fencing a node, as it sent no heartbeat for 3000 ms: nodeId=7");
    }
  }
}
