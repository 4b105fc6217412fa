package io.millrace.endpoint.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class IsolationDetectorTest {
  @Test
  void shouldReportOnceAfterItsTimeout() {
    // given
    IsolationDetector detector = new IsolationDetector(() -> false);

    // when
    LongStream isolated =
        LongStream.range(0, 60)
            .filter(second -> detector.hasBecomeIsolated(TimeUnit.SECONDS.toNanos(second)));

    // then
    assertThat(isolated).containsExactly(2L);
  }
}
