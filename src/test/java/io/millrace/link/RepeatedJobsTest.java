package io.millrace.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RepeatedJobsTest {
  private static final TopicPartition JOBS = new TopicPartition(new TopicName("jobs"), 0);

  @Test
  void shouldCountTheFinishedJobsThatTheLogHas() {
    // when // then
    assertThat(warning(0, Map.of(JOBS, 1L)).orElseThrow()).contains(" 200 finished jobs ");
    assertThat(warning(209, Map.of(JOBS, 1L)).orElseThrow()).contains(" 1 finished job ");
  }

  @Test
  void shouldNotWarnOfJobsThatAreNotKnownToBeFinished() {
    // when // then
    assertThat(warning(0, Map.of(JOBS, 201L))).as("a backlog").isEmpty();
    assertThat(warning(0, Map.of(JOBS, 300L))).as("written since the end was read").isEmpty();
    assertThat(warning(200, Map.of(JOBS, 11L))).as("expired").isEmpty();
    assertThat(warning(0, Map.of())).as("an unknown lag").isEmpty();
  }

  /** The warning for a queue at offset 10 of a log that ends at 211. */
  private static Optional<String> warning(long logStart, Map<TopicPartition, Long> lags) {
    return new RepeatedJobs(Map.of(JOBS, logStart), Map.of(JOBS, 211L))
        .warning(new Source.Queue(Map.of(JOBS, 10L), lags, Map.of(), false));
  }
}
