package io.millrace.endpoint.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class IsolationDetectorTest {
  @ParameterizedTest
  @CsvSource({"999, 2", "5000, 17", "100000, 30"})
  void shouldWaitLongerWithMoreClients(int clients, long seconds) {
    // given
    IsolationDetector detector = new IsolationDetector(() -> false);

    // when
    LongStream isolated =
        LongStream.range(0, 60)
            .filter(
                second -> detector.hasBecomeIsolated(TimeUnit.SECONDS.toNanos(second), clients));

    // then
    assertThat(isolated).containsExactly(seconds);
  }
}
