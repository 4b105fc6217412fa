package io.millrace.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.MovePlan;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MovePlanTextTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "0 | at least 20 min, at the throttle of node 4 (replication.throttle.bytes.per.sec=1000)",
        "1100 | about 20 min, limited by the throttle of node 4 (replication.throttle.bytes.per.sec=1000)",
        "100 | about 3 h 20 min"
      })
  void shouldNameTheThrottleOnlyIfItLimitsTheSlowestNode(long rate, String expected) {
    // given
    MovePlan plan =
        new MovePlan(2, 0, List.of(receiving(3, 50, 10, 10), receiving(4, 1_200_000, rate, 1_000)));

    // when
    List<String> lines = MovePlanText.progress(plan);

    // then
    assertThat(lines)
        .containsExactly(
            "whole plan: partitions left: 2, bytes to copy: 1,200,050", "time left: " + expected);
  }

  private static MovePlan.Node receiving(int node, long bytes, long rate, long throttle) {
    return new MovePlan.Node(node, 10_000_000, false, 0, bytes, 0, 1, bytes, 0, rate, throttle);
  }
}
