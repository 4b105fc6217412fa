package io.millrace.model.limit;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.limit.StateMemory.Kind;
import org.junit.jupiter.api.Test;

class StateMemoryTest {
  private final StateMemory memory = new StateMemory(10_000);

  @Test
  void shouldRefuseNewStateAtTheLimitAndGrowthATenthLater() {
    // when
    memory.set(Kind.SCHEMAS, 9_900);

    // then
    assertThat(memory.refuseNew(Kind.SCHEMAS, 100)).isNull();
    assertThat(memory.refuseNew(Kind.TOPICS, 101).error()).isEqualTo(ErrorCode.POLICY_VIOLATION);
    assertThat(memory.refuseNew(Kind.TOPICS, 101).reason()).contains("state.memory.bytes");
    assertThat(memory.refuseGrowth(Kind.SCHEMAS, 1_100)).isNull();
    assertThat(memory.refuseGrowth(Kind.SCHEMAS, 1_101)).isNotNull();
  }

  @Test
  void shouldLetASmallKindGrowOnANodeFarAboveItsLimit() {
    // when
    memory.set(Kind.TOPICS, 20_000);

    // then
    assertThat(memory.refuseGrowth(Kind.GROUPS, 1_000)).isNull();
    assertThat(memory.refuseGrowth(Kind.GROUPS, 1_001)).isNotNull();
    assertThat(memory.refuseGrowth(Kind.TOPICS, 0)).isNull();
  }

  @Test
  void shouldHoldTheClustersTotalToTheSmallestLimit() {
    // given
    memory.set(Kind.TOPICS, 1_000);

    // when
    memory.setCluster(3_000, 5_000);

    // then
    assertThat(memory.refuseNew(Kind.GROUPS, 1_000)).isNull();
    assertThat(memory.refuseNew(Kind.GROUPS, 1_001)).isNotNull();
    assertThat(memory.coordinatedBytes()).as("others count the topics themselves").isZero();
  }

  @Test
  void shouldLetLittleGrowUntilAllCoordinatorsAreCounted() {
    // given
    StateMemory.Account loading = memory.open(Kind.GROUPS);

    // when // then
    assertThat(memory.refuseNew(Kind.GROUPS, 100)).isNull();
    assertThat(memory.refuseNew(Kind.GROUPS, 1).error())
        .isEqualTo(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    loading.close();
    assertThat(memory.refuseNew(Kind.GROUPS, 1_000)).isNull();
  }
}
