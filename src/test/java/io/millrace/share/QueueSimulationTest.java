package io.millrace.share;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * The leaders of a queue, its requests and the coordinator of its state under faults: replaced and
 * paused leaders, lost, late and repeated messages, slow and failing reads, workers that come and
 * go, retention, compaction, lost records, resets, purges and changed settings. {@link QueueModel}
 * has the invariants. In the end the queue must drain, with every request answered and every slice
 * released.
 *
 * <p>A failure names its seed; replay it with {@code -Dmillrace.queue.first=SEED
 * -Dmillrace.queue.seeds=1}.
 */
class QueueSimulationTest {
  private static final long FIRST = Long.getLong("millrace.queue.first", 0);
  private static final int SEEDS = Integer.getInteger("millrace.queue.seeds", 15);

  @Test
  void shouldKeepTheInvariants() {
    // when // then
    LongStream.range(FIRST, FIRST + SEEDS).forEach(seed -> new QueueWorld(seed).run());
  }
}
