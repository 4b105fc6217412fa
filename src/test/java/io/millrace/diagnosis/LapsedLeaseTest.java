package io.millrace.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LapsedLeaseTest {
  private static final long SINCE_MS = Instant.parse("2026-03-02T04:12:40Z").toEpochMilli();

  private static List<NodeId> nodes(int last) {
    return IntStream.rangeClosed(1, last).mapToObj(NodeId::new).toList();
  }

  private static LapsedLease ofNodeOne(int voters, int answering) {
    return new LapsedLease(new NodeId(1), SINCE_MS, nodes(voters), nodes(answering));
  }

  @Test
  void shouldNameTheSilentVoters() {
    // when
    Problem problem = ofNodeOne(3, 1).problem(true, SINCE_MS);

    // then
    assertThat(problem.text())
        .isEqualTo("No controller since 04:12 UTC; voters 2 and 3 are silent.");
    assertThat(problem.todo()).contains("millrace cluster recover --data DIR");
  }

  @Test
  void shouldAdviseNoRecoveryWhileAMajorityAnswers() {
    // when
    Problem problem = ofNodeOne(3, 2).problem(true, SINCE_MS);

    // then
    assertThat(problem.text())
        .isEqualTo("No lease from a controller since 04:12 UTC; voter 3 is silent.");
    assertThat(problem.todo()).doesNotContain("recover");
  }

  @Test
  void shouldGiveTheDateOfAnOldLapseAndNoVotersToOtherUsers() {
    // when
    Problem problem = ofNodeOne(5, 2).problem(false, SINCE_MS + 86_400_000);

    // then
    assertThat(problem.text()).isEqualTo("No controller since 2026-03-02 04:12 UTC.");
    assertThat(problem.evidence()).isEmpty();
  }
}
