package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Seeds;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Splits from writer to reader, through {@link SplitWorld}s. {@code -Dmillrace.split.seeds} says
 * how many, and {@code -Dmillrace.split.first} from which seed on. A failure names its seed, and
 * {@code -Dmillrace.operator.trace=true} prints its course.
 */
class SplitSimulationTest {
  private static final int FEW = 4;
  private static final int SEEDS =
      Integer.getInteger("millrace.split.seeds", Seeds.sample(FEW, 30));
  private static final long FIRST = Long.getLong("millrace.split.first", 0);

  /** A few seeds may miss a situation, so a short run continues up to this many. */
  private static final int ENOUGH = SEEDS < FEW ? SEEDS : Math.max(SEEDS, 30);

  private static final int MAX_FAILURES = 3;

  @Test
  void shouldKeepTheOrderOfEachKeyThroughSplits() {
    // given
    Map<SplitSituation, Integer> reached = new EnumMap<>(SplitSituation.class);
    List<AssertionError> failures = new ArrayList<>();
    int seeds = 0;

    // when
    for (; seeds < ENOUGH && failures.size() < MAX_FAILURES; seeds++) {
      if (seeds >= SEEDS && reached.size() == SplitSituation.values().length) {
        break;
      }
      SplitWorld world = new SplitWorld(FIRST + seeds);
      try {
        world.run();
      } catch (AssertionError | RuntimeException e) {
        failures.add(new AssertionError("seed " + (FIRST + seeds) + ": " + e.getMessage(), e));
      }
      world.reached().forEach(situation -> reached.merge(situation, 1, Integer::sum));
    }
    System.out.printf("%s seeds from %s on; those that reached: %s%n", seeds, FIRST, reached);

    // then
    assertThat(failures).isEmpty();
    if (SEEDS >= FEW) {
      assertThat(reached).containsOnlyKeys(SplitSituation.values());
    }
  }
}
