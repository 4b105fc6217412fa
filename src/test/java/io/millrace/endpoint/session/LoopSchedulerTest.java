package io.millrace.endpoint.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.session.LoopScheduler.Priority;
import io.millrace.model.TimeSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LoopSchedulerTest implements TimeSource {
  private final FakeTasks loop = new FakeTasks();
  private final LoopScheduler scheduler = new LoopScheduler(loop, this);
  private final List<Priority> done = new ArrayList<>();
  private long nowNanos;

  @Test
  void shouldRunATurnAtOnceAndThenLetTheLoopRead() {
    // when
    add(Priority.BACKLOG, 95);

    // then
    assertThat(done).hasSize(10);
    loop.runAll();
    assertThat(done).hasSize(95);
    assertThat(loop.afterReads).isEqualTo(9);
  }

  @Test
  void shouldServeLiveReadersFirstAndGiveTheBacklogAQuarter() {
    // given
    add(Priority.BACKLOG, 200);
    add(Priority.LIVE, 200);
    done.clear();

    // when
    loop.runAll();

    // then
    assertThat(done.get(0)).isEqualTo(Priority.LIVE);
    assertThat(Collections.frequency(done.subList(0, 100), Priority.BACKLOG)).isEqualTo(25);
  }

  @ParameterizedTest
  @CsvSource({"0, 10", "4, 40", "900, 100"})
  void shouldGiveReadersAsMuchTimeAsOtherWorkTookWithinALimit(int otherMs, int tasks) {
    // given
    add(Priority.LIVE, 200);
    done.clear();
    loop.waiting.remove(0).run();

    // when
    nowNanos += TimeUnit.MILLISECONDS.toNanos(otherMs);
    loop.waiting.remove(0).run();

    // then
    assertThat(done).hasSize(tasks);
  }

  private void add(Priority priority, int tasks) {
    for (int i = 0; i < tasks; i++) {
      scheduler.run(
          priority,
          () -> {
            nowNanos += LoopScheduler.STEP_NANOS / 10;
            done.add(priority);
          });
    }
  }

  @Override
  public long wallClockMs() {
    return 0;
  }

  @Override
  public long monotonicNanos() {
    return nowNanos;
  }
}
