package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Operators and accidents, through {@link OperatorWorld}s. {@code -Dmillrace.operator.seeds} says
 * how many, {@code -Dmillrace.operator.first} from which seed on, and {@code
 * -Dmillrace.operator.minutes} after what time no further one begins. A failure names its seed, and
 * {@code -Dmillrace.operator.trace=true} prints its course.
 */
class OperatorSimulationTest {
  private static final int SEEDS =
      Integer.getInteger("millrace.operator.seeds", OperatorAction.values().length);
  private static final long FIRST = Long.getLong("millrace.operator.first", 0);
  private static final long MINUTES = Long.getLong("millrace.operator.minutes", Long.MAX_VALUE);

  @Test
  void shouldLoseNothingWhateverAnOperatorOrADiskDoes() {
    // given
    long beganNanos = System.nanoTime();
    long acknowledged = 0;
    int seeds = 0;

    // when
    while (seeds < SEEDS
        && TimeUnit.NANOSECONDS.toMinutes(System.nanoTime() - beganNanos) < MINUTES) {
      acknowledged += run(FIRST + seeds++).ledger().acknowledged();
    }
    System.out.printf("seeds %s to %s are clean%n", FIRST, FIRST + seeds - 1);

    // then
    assertThat(acknowledged).as("acknowledged records").isGreaterThan(20L * seeds);
  }

  @Test
  void shouldTakeTheSameCourseFromTheSameSeed() {
    // when // then
    assertThat(run(1).digest()).isEqualTo(run(1).digest());
  }

  static OperatorWorld run(long seed) {
    OperatorWorld world = new OperatorWorld(seed);
    try {
      world.run();
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
    }
    return world;
  }
}
