package io.millrace.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.log.ManualTime;
import java.util.List;
import org.junit.jupiter.api.Test;

class RebalanceLogTest {
  private static final long DELAY_MS = 30_000;

  private final ManualTime time = new ManualTime();
  private final RebalanceLog log = new RebalanceLog(time);

  private void rebalance(String cause) {
    time.advanceMs(DELAY_MS);
    log.add("delays", cause);
  }

  @Test
  void shouldNameWhyTheSameClientLeavesAgainAndAgain() {
    // given
    for (int i = 0; i < 3; i++) {
      rebalance("client a at ::1 joined; 1 more joined, left or changed");
      rebalance("client b at ::1 joined");
      rebalance("client a at ::1 left: consumer poll timeout has expired.");
    }

    // when
    List<Problem> problems = log.problems(DELAY_MS);

    // then
    assertThat(problems).hasSize(1);
    assertThat(problems.get(0).text())
        .isEqualTo("Group delays rebalances repeatedly: 9 times in 4 min.");
    assertThat(problems.get(0).cause())
        .isEqualTo("3 times, client a at ::1 left: consumer poll timeout has expired.");
    assertThat(problems.get(0).todo()).contains("max.poll.interval.ms");
    assertThat(problems.get(0).evidence())
        .contains(new Evidence("second cause", "3 times: client a at ::1 joined"));
  }

  @Test
  void shouldNotTakeSplitsForACrashingClient() {
    // given
    for (int i = 0; i < 4; i++) {
      rebalance("the group has got new partitions from a split");
      rebalance("the committed offsets crossed the boundary of a split");
    }

    // when // then
    assertThat(log.problems(DELAY_MS)).isEmpty();
  }

  @Test
  void shouldTakeADeploymentForWhatItIs() {
    // given
    for (int i = 0; i < 10; i++) {
      rebalance("client c" + i + " at ::1 left: the consumer is being closed");
      rebalance("client c" + i + " at ::1 joined");
    }

    // when // then
    assertThat(log.problems(DELAY_MS)).isEmpty();
  }
}
