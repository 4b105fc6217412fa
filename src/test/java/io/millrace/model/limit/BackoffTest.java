package io.millrace.model.limit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class BackoffTest {
  private final Backoff backoff = new Backoff(100, 500);

  @Test
  void shouldDoubleWithEachFailureUpToTheLongestDelay() {
    // when
    Stream<Long> delays = Stream.of(0, 1, 2, 3, 4, 65, Integer.MAX_VALUE).map(backoff::delayMs);

    // then
    assertThat(delays).containsExactly(100L, 100L, 200L, 400L, 500L, 500L, 500L);
  }

  @Test
  void shouldFollowEachDelayWithItsDouble() {
    // when
    Stream<Long> delays = Stream.iterate(0L, backoff::nextMs).limit(6);

    // then
    assertThat(delays).containsExactly(0L, 100L, 200L, 400L, 500L, 500L);
  }
}
