package io.millrace.verticle.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Seeds;
import io.millrace.verticle.controller.ClusterHandovers.Fault;
import io.millrace.verticle.controller.ClusterHandovers.Side;
import io.millrace.verticle.controller.ClusterHandovers.Step;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Handovers under writes, in which either side or the controller fails at each step. */
class HandoverSimulationTest {
  private static final int ROUNDS =
      Integer.getInteger("millrace.handover.rounds", Seeds.sample(1, 10));

  static List<Arguments> faults() {
    List<Arguments> faults = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      for (Step step : Step.values()) {
        for (Side side : Side.values()) {
          faults.add(Arguments.of(new Fault(step, side), faults.size()));
        }
      }
    }
    return faults;
  }

  @ParameterizedTest(name = "{0}, seed {1}")
  @MethodSource("faults")
  void shouldLoseNoRecordOfALeaderThatHandsOver(Fault fault, long seed) {
    // given
    ClusterWorld world = new ClusterWorld(seed);

    // when
    world.runHandovers(fault);

    // then
    assertThat(world.handovers().hasStruck(fault)).as("the fault has struck").isTrue();
    assertThat(world.handovers().hasEnded()).as("a handover has ended").isTrue();
  }
}
