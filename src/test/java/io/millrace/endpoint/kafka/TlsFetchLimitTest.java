package io.millrace.endpoint.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TlsFetchLimitTest {
  @ParameterizedTest
  @CsvSource({"1, 4", "8, 16", "100, 50"})
  void shouldFollowTheSpeedOfTheLink(int megabytesPerSecond, int expectedMegabytes) {
    // given
    TlsFetchLimit limit = new TlsFetchLimit();
    long nowNanos = 0;
    int bytes = 0;

    // when
    for (int i = 0; i < 10; i++) {
      bytes = limit.next(4_000_000, 50_000_000, nowNanos);
      limit.onResponse(bytes, nowNanos);
      nowNanos += 1_000L * bytes / megabytesPerSecond;
    }

    // then
    assertThat(bytes).isEqualTo(expectedMegabytes * 1_000_000);
  }
}
