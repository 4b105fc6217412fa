package io.millrace.group;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TimersTest {
  @Test
  void shouldNotKeepStoppedTimersBehindOneThatRuns() {
    // given
    Timers timers = new Timers();
    timers.newTimer(batch -> {}).startAt(1);

    // when
    for (int i = 0; i < 1_000; i++) {
      Timers.Timer session = timers.newTimer(batch -> {});
      session.startAt(2 + i);
      session.stop();
    }

    // then
    assertThat(timers.nextDeadlineNanos()).isEqualTo(1);
    assertThat(timers.size()).isLessThanOrEqualTo(2);
  }
}
