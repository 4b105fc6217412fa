package io.millrace.endpoint.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The pauses of a producer that always has a request of 600 batches unanswered. */
final class ProducerBacklogTest {
  private static final int BATCHES = 600;

  private final ProducerBacklog backlog = new ProducerBacklog();
  private long nowMs = -1_000;

  @Test
  void shouldPauseEverMoreRarelyWhileTheBatchesStaySmall() {
    backlog.onReceived(BATCHES, BATCHES, 0);

    assertThat(pausesDuring(30_000, 2))
        .containsExactly(0, 250, 750, 1_750, 3_750, 7_750, 15_750, 23_750);
  }

  @Test
  void shouldPauseAtOnceAfterBatchesHaveFilled() {
    backlog.onReceived(BATCHES, BATCHES, 0);
    pausesDuring(20_000, 2);

    assertThat(pausesDuring(30, 40)).containsExactly(0, 10, 20);
    assertThat(pausesDuring(1_000, 1)).containsExactly(240, 740);
  }

  /** Sends a request every 10 ms, and returns after how many ms a pause was asked for. */
  private List<Integer> pausesDuring(int durationMs, int batchRecords) {
    List<Integer> pauses = new ArrayList<>();
    for (int ms = 0; ms < durationMs; ms += 10, nowMs += 10) {
      long records = (long) BATCHES * batchRecords;
      if (backlog.onReceived(BATCHES, records, TimeUnit.MILLISECONDS.toNanos(nowMs)) > 0) {
        pauses.add(ms);
      }
      backlog.onAnswered(BATCHES);
    }
    return pauses;
  }
}
