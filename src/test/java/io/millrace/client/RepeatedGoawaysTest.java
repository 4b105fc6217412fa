package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class RepeatedGoawaysTest {
  @Test
  void shouldWarnOnceOfASeriesAndNotOfARollingRestart() {
    // given
    RepeatedGoaways goaways = new RepeatedGoaways();

    // when
    LongStream warned =
        LongStream.of(10, 20, 30, 40, 41, 42, 43)
            .filter(second -> goaways.add(TimeUnit.SECONDS.toNanos(second)));

    // then
    assertThat(warned).containsExactly(42L);
  }
}
