package io.millrace.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.config.BrokerSettings;
import io.millrace.model.memory.Budget;
import io.millrace.model.memory.MemoryPlan;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ProducerMemoryTest {
  @Test
  void shouldStopGrowingButForgetNobodyWhenOthersExceedTheTotal() {
    // given
    MemoryPlan plan = new MemoryPlan(BrokerSettings.of(Map.of()), 256 << 20, 0);
    ProducerMemory memory = ProducerMemory.of(plan);
    memory.add(1, 10 << 20);
    memory.add(2, 10 << 20);

    // when
    plan.register(Budget.STATE, () -> 200 << 20);
    memory.add(2, -100);
    memory.add(3, 100);

    // then
    assertThat(memory.isForgotten(1)).isFalse();
    memory.add(3, 100);
    assertThat(memory.isFull()).isTrue();
    assertThat(memory.isForgotten(2)).isFalse();
  }
}
