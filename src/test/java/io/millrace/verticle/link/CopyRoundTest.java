package io.millrace.verticle.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a round takes over from the one before. */
final class CopyRoundTest {
  private static final TopicPartition JOBS = new TopicPartition(new TopicName("jobs"), 0);

  private final CopyRound earlier = new CopyRound(Map.of());
  private final CopyRound round = new CopyRound(Map.of());

  @BeforeEach
  void leaveTwoGroupsOut() {
    earlier.onAhead("workers", JOBS, 2, 1);
    earlier.onAhead("billing", JOBS, 2, 1);
  }

  @Test
  void shouldStillNameAGroupThatAFailingSourceDidNotList() {
    round.onProblem("some queues are not copied: the connection was closed");

    round.keepUnlisted(earlier, Set.of("billing"));

    assertThat(round.notCopied())
        .containsExactly(Map.entry("workers", earlier.notCopied().get("workers")));
  }

  @Test
  void shouldForgetAGroupThatTheSourceNoLongerHas() {
    round.keepUnlisted(earlier, Set.of("billing"));

    assertThat(round.notCopied()).isEmpty();
  }
}
