package io.millrace.endpoint.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.config.BrokerSettings;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LivenessTest {
  @ParameterizedTest
  @CsvSource({
    "1,,false,100",
    "1500,,false,25",
    "15000,,false,10",
    "15000,2000,false,100",
    "15000,,true,100"
  })
  void shouldPingACrowdOfIdleClientsLessOften(
      int sessions, String intervalMs, boolean heartbeat, int expectedPings) {
    // given
    SessionLimits limits =
        SessionLimits.of(
            BrokerSettings.of(
                intervalMs == null ? Map.of() : Map.of("stream.ping.interval.ms", intervalMs)));
    Liveness liveness = new Liveness(limits, 0, 0);
    liveness.onHello(heartbeat);

    // when
    int pings = 0;
    for (int interval = 1; interval <= 100; interval++) {
      long nowNanos = interval * (limits.pingIntervalNanos() + 1);
      if (liveness.check(nowNanos, false, false, sessions) == Liveness.Action.PING) {
        liveness.heard(nowNanos);
        pings++;
      }
    }

    // then
    assertThat(pings).isEqualTo(expectedPings);
  }
}
