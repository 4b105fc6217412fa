package io.millrace.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import io.millrace.model.TimeSource;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.memory.Budget;
import io.millrace.model.memory.MemoryPlan;
import io.millrace.model.memory.WorkMemory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class MemoryProblemsTest implements TimeSource {
  private final MemoryPlan plan = new MemoryPlan(BrokerSettings.of(Map.of()), 256 << 20, 0, this);
  private final MemoryProblems rule = new MemoryProblems(new NodeId(1), plan, this);
  private long nowNanos;

  @Test
  void shouldNameTheFullBudgetAndTheLargestUsers() {
    // given
    plan.register(Budget.STATE, () -> 100 << 20);
    plan.register(Budget.SOCKETS, () -> 38 << 20);
    assertThat(subjects()).contains("budget sockets").doesNotContain("budget message ids");

    // when
    long limitBytes = plan.limitBytes(Budget.MESSAGE_IDS);
    plan.register(Budget.MESSAGE_IDS, () -> limitBytes);

    // then
    assertThat(rule.problems(ClusterImage.empty()))
        .filteredOn(problem -> problem.subjects().contains("budget message ids"))
        .singleElement()
        .satisfies(
            problem -> {
              assertThat(problem.evidence())
                  .map(Problem.Evidence::name)
                  .startsWith("state", "sockets");
              assertThat(problem.todo())
                  .contains(Budget.MESSAGE_IDS.advice(), Budget.STATE.advice());
            });
  }

  @Test
  void shouldSayNothingOfFullCachesOrOfABurst() {
    // given
    plan.register(Budget.SCHEMAS, () -> plan.ceilingBytes(Budget.SCHEMAS));
    plan.register(Budget.WRITES, () -> plan.ceilingBytes(Budget.WRITES));
    assertThat(subjects()).isEmpty();

    // when
    nowNanos += TimeUnit.SECONDS.toNanos(20);

    // then
    assertThat(subjects()).containsExactly("node 1", "budget writes");
  }

  @Test
  void shouldNameWaitingWorkAtTheFirstLookButNotTwoBursts() {
    // given
    plan.work().reserve(WorkMemory.Use.COMPUTING, 64 << 20);
    WorkMemory.Reservation first = plan.work().reserve(WorkMemory.Use.COMPUTING, 64 << 20);

    // when
    nowNanos += TimeUnit.SECONDS.toNanos(20);

    // then
    assertThat(subjects()).containsExactly("node 1", "budget work");

    // when
    first.release();
    nowNanos += TimeUnit.SECONDS.toNanos(60);
    plan.work().reserve(WorkMemory.Use.COMPUTING, 64 << 20);

    // then
    assertThat(subjects()).isEmpty();
  }

  private List<String> subjects() {
    return rule.problems(ClusterImage.empty()).stream()
        .flatMap(one -> one.subjects().stream())
        .toList();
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
