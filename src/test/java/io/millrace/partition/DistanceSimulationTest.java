package io.millrace.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.mutation.Mutant;
import io.millrace.testing.Seeds;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/**
 * Followers at different distances from a leader that is written to all the while, in {@link
 * DistanceWorld}s. {@code -Dmillrace.distance.seeds} says how many, {@code
 * -Dmillrace.distance.first} from which seed on: a failure names its seed, which takes the same
 * course again.
 */
class DistanceSimulationTest {
  private static final int SEEDS =
      Integer.getInteger("millrace.distance.seeds", Seeds.sample(20, 100));
  private static final long FIRST = Long.getLong("millrace.distance.first", 0);

  @Test
  void shouldTakeInWhoKeepsUpHoweverFarAwayItIs() {
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      // given
      DistanceWorld world = new DistanceWorld(seed);

      // when // then
      try {
        world.run();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
    }
  }

  @Test
  void shouldFindThatTheHighWatermarkWaitsForNobodyOutOfSync() throws IOException {
    // given
    Mutant mutant =
        new Mutant(
            "the high watermark does not wait for who is about to join",
            "replication/LeaderReplica",
            "    for (NodeId replica : followers.joining()) {",
            "    for (NodeId replica : Set.<NodeId>of()) {");

    // when // then
    assertThat(Mutant.firstSeedThatFails(mutant.load(), DistanceWorld.class, 10)).isPresent();
  }
}
