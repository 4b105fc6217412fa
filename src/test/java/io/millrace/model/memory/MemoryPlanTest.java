package io.millrace.model.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.config.BrokerSettings;
import io.millrace.model.limit.StateMemory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MemoryPlanTest {
  private static final long HEAP_BYTES = 256L << 20;
  private static final List<Budget> LASTING =
      Arrays.stream(Budget.values()).filter(one -> one.kind() == Budget.Kind.LASTING).toList();

  private final MemoryPlan plan = planOf(HEAP_BYTES, Map.of());

  @ParameterizedTest
  @ValueSource(longs = {64, 247, 1_024, 32_768})
  void shouldLetEachBudgetAloneReachItsReleasedLimit(long heapMib) {
    // given
    long heap = heapMib << 20;

    // when
    MemoryPlan empty = planOf(heap, Map.of());

    // then
    Map.of(
            Budget.STATE, heap / 2,
            Budget.SOCKETS, Math.max(heap / 8, heap / 3 * 2 - (32 << 20)),
            Budget.TABLES, heap / 8,
            Budget.PRODUCERS, heap / 8,
            Budget.MESSAGE_IDS, heap / 8,
            Budget.SIEVES, heap / 16,
            Budget.SCHEMAS, heap / 4,
            Budget.KEY_INDEXES, heap / 4)
        .forEach(
            (budget, bytes) ->
                assertThat(empty.limitBytes(budget)).as("%s", budget).isEqualTo(bytes));
  }

  @Test
  void shouldStopAtTheTotalAndKeepTheMinimumsInEveryOrderOfFilling() {
    for (int seed = 0; seed < 500; seed++) {
      // given
      MemoryPlan filled = planOf(HEAP_BYTES, Map.of());
      List<Budget> order = new ArrayList<>(LASTING);
      Collections.shuffle(order, new Random(seed));

      // when
      order.forEach(budget -> fill(filled, budget));

      // then
      assertThat(LASTING.stream().mapToLong(filled::usedBytes).sum())
          .as("%s", order)
          .isLessThanOrEqualTo(HEAP_BYTES * 2 / 3);
      assertThat(List.of(Budget.PRODUCERS, Budget.MESSAGE_IDS, Budget.STATE, Budget.SOCKETS))
          .allMatch(budget -> filled.usedBytes(budget) >= 2 << 20);
    }
  }

  @Test
  void shouldHonourACeilingAboveTheTotal() {
    // when
    MemoryPlan raised = planOf(HEAP_BYTES, Map.of("message.id.memory.bytes", "200MiB"));

    // then
    assertThat(raised.limitBytes(Budget.MESSAGE_IDS)).isEqualTo(200 << 20);
  }

  @Test
  void shouldLeaveRoomForNewGroupsBesideACrowd() {
    // given
    StateMemory state = plan.newStateMemory();
    state.set(StateMemory.Kind.GROUPS, 40 << 20);

    // when
    fill(plan, Budget.SOCKETS);

    // then
    assertThat(state.refuseNew(StateMemory.Kind.GROUPS, 10 << 20)).isNull();
    assertThat(state.refuseNew(StateMemory.Kind.GROUPS, 40 << 20)).isNotNull();
    assertThat(state.ownLimitBytes()).isLessThan(state.ceilingBytes());
  }

  @Test
  void shouldShrinkTheCacheInsteadOfRefusingState() {
    // given
    AtomicLong cached = new AtomicLong(plan.ceilingBytes(Budget.SCHEMAS));
    plan.registerCache(cached::get, () -> cached.set(plan.limitBytes(Budget.SCHEMAS)));

    // when
    fill(plan, Budget.STATE);

    // then
    assertThat(plan.limitBytes(Budget.STATE)).isEqualTo(HEAP_BYTES / 2);
    assertThat(cached).hasValue(plan.minimumBytes(Budget.SCHEMAS));
  }

  private static void fill(MemoryPlan plan, Budget budget) {
    long limitBytes = plan.limitBytes(budget);
    plan.register(budget, () -> limitBytes);
  }

  private static MemoryPlan planOf(long heapBytes, Map<String, String> settings) {
    return new MemoryPlan(BrokerSettings.of(settings), heapBytes, heapBytes);
  }
}
