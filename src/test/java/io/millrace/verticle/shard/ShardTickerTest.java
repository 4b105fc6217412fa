package io.millrace.verticle.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.SimulatedTimers;
import io.millrace.testing.SimulatedTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShardTickerTest {
  private final SimulatedTime time = new SimulatedTime(1);
  private final List<Long> lateNanos = new ArrayList<>();
  private final ShardTicker ticker =
      new ShardTicker(new SimulatedTimers(time).context(), time, lateNanos::add);

  @Test
  void shouldSlowDownAfterTwoSecondsWithoutWork() {
    // when
    int atFirst = ticksIn(2_000);
    int later = ticksIn(2_000);

    // then
    assertThat(atFirst).isEqualTo(80);
    assertThat(later).isEqualTo(20);
    assertThat(lateNanos).containsOnly(0L);
  }

  @Test
  void shouldTickWithin25MsOfWork() {
    // given
    time.runMs(5_010);

    // when
    ticker.onWork();
    ticker.onWork();

    // then
    assertThat(ticksIn(25)).isEqualTo(1);
    assertThat(ticksIn(1_000)).isEqualTo(40);
    assertThat(lateNanos).containsOnly(0L);
  }

  @Test
  void shouldStayFastWithARequestEverySecond() {
    // when
    for (int second = 0; second < 10; second++) {
      ticker.onWork();
      time.runMs(1_000);
    }

    // then
    assertThat(lateNanos).hasSize(400);
  }

  @ParameterizedTest
  @CsvSource({"100, 40", "250, 10"})
  void shouldCountOnlyFrequentTasksAsWork(int everyMs, int ticksInASecond) {
    // given
    time.runMs(5_000);

    // when
    for (int ms = 0; ms < 10_000; ms += everyMs) {
      time.afterMs(ms, ticker::onTaskDone);
    }
    time.runMs(5_000);

    // then
    assertThat(ticksIn(1_000)).isEqualTo(ticksInASecond);
  }

  @Test
  void shouldStayStoppedAfterWork() {
    // given
    time.runMs(5_000);

    // when
    ticker.onWork();
    ticker.stop();

    // then
    assertThat(ticksIn(1_000)).isZero();
  }

  private int ticksIn(long ms) {
    int before = lateNanos.size();
    time.runMs(ms);
    return lateNanos.size() - before;
  }
}
