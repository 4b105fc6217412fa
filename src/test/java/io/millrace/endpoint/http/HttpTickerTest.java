package io.millrace.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.SimulatedTimers;
import io.millrace.testing.SimulatedTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HttpTickerTest {
  private final SimulatedTime time = new SimulatedTime(1);
  private final SimulatedTimers timers = new SimulatedTimers(time);
  private final List<Long> tickNanos = new ArrayList<>();
  private boolean isIdle = true;
  private final HttpTicker ticker =
      new HttpTicker(
          timers.context().owner(), time, () -> isIdle, () -> tickNanos.add(time.monotonicNanos()));

  @Test
  void shouldSleepOnlyAfterTwoIdleSeconds() {
    // given
    isIdle = false;
    assertThat(ticksIn(5_000)).isEqualTo(50);

    // when
    isIdle = true;

    // then
    assertThat(ticksIn(2_000)).isEqualTo(20);
    assertThat(ticksIn(5_000)).isEqualTo(5);
  }

  @Test
  void shouldTickAtExactMultiplesOnceItIsWoken() {
    // given
    time.after(5_010_000_123L, ticker::wake);
    time.runMs(5_010);

    // when / then
    assertThat(ticksIn(1_500)).isEqualTo(15);
    assertThat(tickNanos).allMatch(nanos -> nanos % 100_000_000 == 0);
  }

  @Test
  void shouldTickBeforeTheConnectionThatWakesIt() {
    // given
    time.runMs(5_500);
    tickNanos.clear();

    // when
    ticker.beforeConnection();
    ticker.beforeConnection();

    // then
    assertThat(tickNanos).containsExactly(time.monotonicNanos());
    assertThat(ticksIn(1_000)).isEqualTo(10);
  }

  @Test
  void shouldEndWithAVerticleThatFailedToStart() {
    // when
    timers.closeFuture.close();

    // then
    assertThat(ticksIn(2_000)).isZero();
  }

  private int ticksIn(long ms) {
    int before = tickNanos.size();
    time.runMs(ms);
    return tickNanos.size() - before;
  }
}
