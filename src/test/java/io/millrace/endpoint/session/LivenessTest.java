package io.millrace.endpoint.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.config.BrokerSettings;
import java.util.Map;
import java.util.concurrent.TimeUnit;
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

  @ParameterizedTest
  @CsvSource({"1, 100, 100", "1500, 25, 50", "15000, 10, 40"})
  void shouldPingAsOftenWithFewerChecksIfItSkipsSparedIntervals(
      int sessions, int expectedPings, int expectedChecks) {
    // given
    SessionLimits limits = SessionLimits.of(BrokerSettings.of(Map.of()));
    Liveness liveness = new Liveness(limits, 0, 0);
    liveness.onHello(false);
    long intervalNanos = limits.pingIntervalNanos();

    // when
    int pings = 0;
    int checks = 0;
    for (long nowNanos = intervalNanos + 1; nowNanos < 101 * intervalNanos; checks++) {
      if (liveness.check(nowNanos, false, false, sessions) == Liveness.Action.PING) {
        liveness.heard(nowNanos);
        pings++;
      }
      nowNanos += Math.max(intervalNanos, liveness.skipSparedIntervals()) + 1;
    }

    // then
    assertThat(pings).isEqualTo(expectedPings);
    assertThat(checks).isEqualTo(expectedChecks);
  }

  @ParameterizedTest
  @CsvSource({"0, 29, 0, true", "900, 900, 0, false", "0, 900, 400, false"})
  void shouldTakeOnlyAShrinkingBacklogForAMembersAnswer(
      long first, long second, long third, boolean expires) {
    // given: a ping without an answer
    Liveness liveness = new Liveness(SessionLimits.of(BrokerSettings.of(Map.of())), 0, 0);
    liveness.onHello(false);
    liveness.onMemberSwept(45_000, 0);
    assertThat(liveness.check(TimeUnit.SECONDS.toNanos(3), false, false, 1))
        .isEqualTo(Liveness.Action.PING);

    // when
    for (long unsentBytes : new long[] {first, second, third}) {
      liveness.onMemberSwept(45_000, unsentBytes);
    }

    // then
    assertThat(liveness.hasSessionExpired(TimeUnit.SECONDS.toNanos(49))).isEqualTo(expires);
  }
}
