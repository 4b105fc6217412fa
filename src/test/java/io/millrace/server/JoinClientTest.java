package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import io.millrace.model.control.NodeIdentity;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class JoinClientTest {
  private static final NodeId ASKED = new NodeId(1);
  private static final NodeId VOTER = new NodeId(2);

  private static NodeIdentity knowing(Set<NodeId> voters) {
    return new NodeIdentity(
        Optional.of("cluster"),
        Optional.of(ASKED),
        "d",
        Optional.empty(),
        voters,
        "1@d",
        List.of());
  }

  @Test
  void shouldAskANodeWithoutMetadataOnlyAfterAWhile() {
    assertThat(JoinClient.candidates(knowing(Set.of()), true)).isEmpty();
    assertThat(JoinClient.candidates(knowing(Set.of()), false)).containsExactly(ASKED);
  }

  @Test
  void shouldAskARunningClusterAtOnce() {
    assertThat(JoinClient.candidates(knowing(Set.of(VOTER)), true)).containsExactly(VOTER, ASKED);
  }

  @Test
  void shouldKeepAnInterruptThatArrivesDuringARequest() {
    // when
    Optional<NodeIdentity> answer =
        JoinClient.answerOf(
            "d-1",
            () -> {
              throw new InterruptedException();
            });

    // then
    assertThat(Thread.interrupted()).isTrue();
    assertThat(answer).isEmpty();
  }
}
