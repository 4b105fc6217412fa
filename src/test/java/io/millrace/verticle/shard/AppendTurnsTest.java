package io.millrace.verticle.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.ManualTime;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class AppendTurnsTest {
  private static final long SLOW_NANOS = 30_000_000;

  private final QueuedTasks workers = new QueuedTasks();
  private final ArrayDeque<Runnable> events = new ArrayDeque<>();
  private final ManualTime time = new ManualTime();
  private final AppendTurns turns = new AppendTurns(workers, events::add, time);
  private final List<String> ended = new ArrayList<>();

  private record Write(String name, int bulkBytes, long begin, List<String> ended)
      implements AppendTurns.Write {
    @Override
    public void prepare() {}

    @Override
    public void append() {
      ended.add(name);
    }

    @Override
    public void fail(Exception cause) {
      ended.add(name + " failed");
    }
  }

  /** The first letter of the name is the partition. */
  private void add(String name, int bulkBytes, long costNanos) {
    turns.add(
        new PartitionId(new TopicId(7, 1), name.charAt(0)),
        new Write(name, bulkBytes, costNanos, ended));
  }

  private void runAll() {
    while (workers.waiting() > 0 || !events.isEmpty()) {
      workers.runAll();
      if (!events.isEmpty()) {
        events.remove().run();
      }
    }
  }

  @Test
  void shouldLetOnlyOtherPartitionsPassASlowBatch() {
    // given
    add("a1", 0, SLOW_NANOS);
    add("a2", 0, 0);
    add("b1", 0, AppendTurns.CHEAP_NANOS);
    turns.whenIdle(() -> ended.add("idle"));

    // when
    runAll();

    // then
    assertThat(ended).containsExactly("b1", "a1", "a2", "idle");
  }

  @Test
  void shouldAppendSmallRequestsFirstAndLargeOnesInTurns() {
    // given
    List.of("a1", "a2", "a3", "b1", "b2").forEach(name -> add(name, AppendTurns.TURN_BYTES, 0));
    add("c1", 0, 0);

    // when
    runAll();

    // then
    assertThat(ended).containsExactly("a1", "c1", "a2", "b1", "a3", "b2");
  }

  @Test
  void shouldLimitCheapWorkInEachPeriod() {
    // given
    List.of("a", "b", "c", "d", "e").forEach(name -> add(name, 0, AppendTurns.CHEAP_NANOS));

    // when
    time.advanceMs(4);
    add("f", 0, AppendTurns.CHEAP_NANOS);

    // then
    assertThat(ended).containsExactly("a", "b", "c", "d", "f");
  }

  @Test
  void shouldContinueAfterAFailedTask() {
    // given
    add("a1", 0, SLOW_NANOS);
    add("a2", 0, 0);

    // when
    workers.failNext(new IOException("rejected"));

    // then
    assertThat(ended).containsExactly("a1 failed", "a2");
  }

  @Test
  void shouldKeepEachPartitionsOrderInAnyInterleaving() {
    // given
    Random random = new Random(1);
    List<String> added = new ArrayList<>();

    // when
    for (int step = 0; step < 5_000; step++) {
      int choice = random.nextInt(4);
      if (choice == 0 && workers.waiting() > 0) {
        workers.runLast();
      } else if (choice == 1 && !events.isEmpty()) {
        events.remove().run();
      } else {
        String name = random.nextInt(5) + "-" + step;
        added.add(name);
        add(name, random.nextInt(3) * 200_000, random.nextInt(3) * AppendTurns.CHEAP_NANOS);
        time.advanceMs(random.nextInt(2));
      }
    }
    runAll();

    // then
    assertThat(ended).isNotEqualTo(added);
    added.sort(Comparator.comparing(name -> name.charAt(0)));
    ended.sort(Comparator.comparing(name -> name.charAt(0)));
    assertThat(ended).isEqualTo(added);
  }
}
