package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.link.MirrorState;
import io.millrace.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Operators and accidents, through {@link OperatorWorld}s. {@code -Dmillrace.operator.seeds} says
 * how many, {@code -Dmillrace.operator.first} from which seed on, and {@code
 * -Dmillrace.operator.minutes} after what time no further one begins. A failure names its seed, and
 * {@code -Dmillrace.operator.trace=true} prints its course.
 */
class OperatorSimulationTest {
  private static final int ACTIONS = OperatorAction.values().length;
  private static final int SEEDS =
      Integer.getInteger("millrace.operator.seeds", Seeds.sample(ACTIONS / 5, ACTIONS));
  private static final long FIRST = Long.getLong("millrace.operator.first", 0);
  private static final long MINUTES = Long.getLong("millrace.operator.minutes", Long.MAX_VALUE);

  private static final int MAX_FAILURES = 30;

  /**
   * The distance between seeds, which by default spreads a few over all actions. With the number of
   * actions, all of them favour the same one.
   */
  private static final int STEP =
      Integer.getInteger("millrace.operator.step", Math.max(1, ACTIONS / SEEDS));

  /** Courses with a link leave out the first seeds, which favour no accident. */
  private static final int FIRST_LINKED = OperatorAction.REPLACE_DISK.ordinal();

  @Test
  void shouldLoseNothingWhateverAnOperatorOrADiskDoes() {
    // given
    long beganNanos = System.nanoTime();
    long acknowledged = 0;
    int journaled = 0;
    int replays = 0;
    List<AssertionError> failures = new ArrayList<>();
    int seeds = 0;

    // when
    for (; seeds < SEEDS && hasTime(beganNanos) && failures.size() < MAX_FAILURES; seeds++) {
      try {
        OperatorWorld world = run(FIRST + (long) STEP * seeds);
        acknowledged += world.ledger().acknowledged();
        journaled += world.journals().acknowledged();
        replays += world.journals().replays();
      } catch (AssertionError e) {
        System.out.println(e.getMessage());
        failures.add(e);
      }
    }
    System.out.printf(
        "seeds %s to %s: %s failed; %s of %s records relied on a journal, %s replays restored some%n",
        FIRST, FIRST + STEP * (seeds - 1L), failures.size(), journaled, acknowledged, replays);

    // then
    assertThat(failures).isEmpty();
    assertThat(acknowledged).as("acknowledged records").isGreaterThan(20L * seeds);
    if (seeds >= ACTIONS) {
      assertThat(journaled).as("records that relied on a journal").isGreaterThan(seeds / 4);
    }
  }

  @Test
  void shouldLoseNothingOfAMirrorThatIsCopiedAndSwitchedOverMeanwhile() {
    // given
    long beganNanos = System.nanoTime();
    long copied = 0;
    boolean wasPromoted = false;
    int seeds = 0;

    // when
    for (; seeds < Math.max(ACTIONS, SEEDS) / 3 && hasTime(beganNanos); seeds++) {
      // A few seeds may copy little or promote nothing, so a short run continues until it has both.
      if (seeds >= SEEDS / 3 && wasPromoted && copied > 5L * seeds) {
        break;
      }
      OperatedLink link = run(FIRST + FIRST_LINKED + seeds, true).link().orElseThrow();
      copied += link.copied();
      wasPromoted |= link.state().equals(Optional.of(MirrorState.PROMOTED));
    }
    System.out.printf("%s seeds with a link: %s records copied%n", seeds, copied);

    // then
    assertThat(copied).as("copied records").isGreaterThan(5L * seeds);
    assertThat(wasPromoted).as("a mirror was promoted").isTrue();
  }

  private static boolean hasTime(long beganNanos) {
    return TimeUnit.NANOSECONDS.toMinutes(System.nanoTime() - beganNanos) < MINUTES;
  }

  @Test
  void shouldTakeTheSameCourseFromTheSameSeed() {
    // when // then
    assertThat(run(1, true).digest()).isEqualTo(run(1, true).digest());
  }

  static OperatorWorld run(long seed) {
    return run(seed, false);
  }

  private static OperatorWorld run(long seed, boolean isLinked) {
    OperatorWorld world = new OperatorWorld(seed, isLinked);
    try {
      world.run();
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
    }
    return world;
  }
}
