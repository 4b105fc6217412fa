package io.millrace.model.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import io.millrace.model.ReplyRoute;
import org.junit.jupiter.api.Test;

class PeerTrafficTest {
  private static final long MS = 1_000_000;
  private static final ReplyRoute ROUTE = ReplyRoute.inSync(new NodeId(1), 0);
  private static final ReplyRoute OTHER = ReplyRoute.catchUp(new NodeId(1));

  private final PeerTraffic traffic = new PeerTraffic();

  @Test
  void shouldFollowALongerRoundTripButNotAPingThatQueued() {
    // given
    traffic.onRoundTrip(MS, 0);

    // when
    for (long ms = 1_000; ms <= 4_000; ms += 1_000) {
      traffic.onRoundTrip(30 * MS, ms * MS);
      traffic.onRoundTrip(500 * MS, ms * MS);
    }

    // then
    assertThat(traffic.roundTripNanos()).isEqualTo(30 * MS);
  }

  @Test
  void shouldExpectAReplyUntilItsConnectionIsIdleOrItIsOvertaken() {
    // when
    traffic.onPiece(ROUTE, 1_000, 0, 50);
    traffic.onAnswered(ROUTE, 10);

    // then
    assertThat(traffic.mayStillArrive(ROUTE, 20, 40)).isTrue();
    assertThat(traffic.mayStillArrive(OTHER, 20, 40)).as("another connection").isFalse();
    assertThat(traffic.mayStillArrive(ROUTE, 20, 60)).as("idle").isFalse();
    assertThat(traffic.mayStillArrive(ROUTE, 5, 40)).as("overtaken").isFalse();
  }

  @Test
  void shouldCountTheTimeOnTheNetworkOnceForAllConnections() {
    // when
    for (long ms = 0; ms <= 10_000; ms += 100) {
      traffic.onPiece(ROUTE, 1_000, 25 * MS, ms * MS);
      traffic.onPiece(OTHER, 1_000, 25 * MS, ms * MS);
    }

    // then
    assertThat(traffic.load(10_000 * MS)).contains(new PeerTraffic.Load(20_000, 0.25, 0));
    assertThat(traffic.load(16_000 * MS)).isEmpty();
  }
}
