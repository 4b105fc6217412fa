package io.millrace.verticle.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.mutation.Mutant;
import io.millrace.testing.Seeds;
import java.io.IOException;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tiered topics together with all that {@link TransactionalClusterSimulationTest} has. {@code
 * -Dmillrace.cluster.tiered.seeds} says how many worlds, {@code -Dmillrace.cluster.first} from
 * which seed on, {@code -Dmillrace.cluster.tiered.mistakes} how many planted mistakes.
 */
class TieredClusterSimulationTest {
  private static final int SEEDS =
      Integer.getInteger("millrace.cluster.tiered.seeds", Seeds.sample(1, 3));
  private static final long FIRST = Long.getLong("millrace.cluster.first", 0);

  @Test
  void shouldKeepAllHistoryWhateverHappens() {
    // given
    long downloads = 0;
    long starts = 0;

    // when: with more seeds if no replica has started over yet
    for (long seed = FIRST; seed < FIRST + SEEDS + (starts == 0 ? 20 : 0); seed++) {
      TieredClusterWorld world = new TieredClusterWorld(seed);
      try {
        world.run();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
      downloads += world.tiers.downloads();
      starts += world.tiers.starts();
    }

    // then
    assertThat(downloads).as("downloads for readers").isGreaterThan(10L * SEEDS);
    assertThat(starts).as("replicas that started over").isPositive();
  }

  /** Each with a seed that has found it, which is tried first. */
  static Stream<Arguments> mistakes() {
    return Stream.of(
            known(
                0,
                "records above the last stable offset are uploaded",
                "partition/UploadRound",
                "partition.lastStableOffset() >= plan",
                "partition.highWatermark() >= plan"),
            known(
                0,
                "local retention does not wait for the upload",
                "partition/PartitionRetention",
                "tier.uploadedEnd()",
                "Long.MAX_VALUE"),
            known(
                11,
                "a commit of any epoch counts",
                "metadata/TierRules",
                "epoch != commit.leaderEpoch()",
                "false"),
            known(
                113,
                "a commit of any round counts",
                "metadata/TierRules",
                "next.round() <= now.round()\n        || (next.round() > now.round() + 1 && !image.awaitsStoreTakeover())",
                "false"))
        .limit(Integer.getInteger("millrace.cluster.tiered.mistakes", 1));
  }

  private static Arguments known(
      long seed, String name, String source, String original, String mutated) {
    return Arguments.of(new Mutant(name, source, original, mutated), seed);
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  void shouldFindTheMistake(Mutant mistake, long seed) throws IOException {
    // given
    ClassLoader loader = Mutant.loadEverything(List.of(mistake));
    LongStream seeds = LongStream.concat(LongStream.of(seed), LongStream.range(0, 2_000));

    // when // then
    assertThat(Mutant.firstSeedThatFails(loader, TieredClusterWorld.class, seeds))
        .as(mistake.name())
        .isPresent();
  }
}
