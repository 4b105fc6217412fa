package io.millrace.mutation;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class MutantTest {
  record BrokenWorld(long seed) {
    void run() {
      throw new IllegalStateException("a fault of the simulation");
    }
  }

  @Test
  void shouldNotCountAFailureThatNeedsNoMistake() {
    // when // then
    assertThatThrownBy(() -> Mutant.firstSeedThatFails(Mutant.unchanged(), BrokenWorld.class, 1))
        .hasMessage("seed 0 fails without a mistake")
        .hasRootCauseMessage("a fault of the simulation");
  }
}
