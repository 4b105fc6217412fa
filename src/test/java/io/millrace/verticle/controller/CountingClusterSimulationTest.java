package io.millrace.verticle.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.mutation.Mutant;
import io.millrace.testing.LongRun;
import io.millrace.testing.Seeds;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Key indexes and conditional appends under elections and transactions, through {@link
 * CountingClusterWorld}s. {@code -Dmillrace.cluster.counting.seeds} says how many, {@code
 * -Dmillrace.cluster.first} from which seed on, and {@code -Dmillrace.cluster.counting.mistakes}
 * how many of the mistakes are made.
 */
class CountingClusterSimulationTest {
  private static final int SEEDS =
      Integer.getInteger("millrace.cluster.counting.seeds", Seeds.sample(2, 4));
  private static final long FIRST = Long.getLong("millrace.cluster.first", 0);
  private static final int MADE = Integer.getInteger("millrace.cluster.counting.mistakes", 1);
  private static final String INDEX = "partition/KeyIndex";

  private static final List<Mutant> MISTAKES =
      List.of(
          new Mutant(
              "records that the index has not read are overlooked",
              INDEX,
              "pending.latest(key, indexedEnd)",
              "null"),
          new Mutant(
              "a new leader overlooks what it has from the old one",
              INDEX,
              "indexedEnd < pending.startOffset()",
              "false"),
          new Mutant(
              "a conflict names a record of an aborted transaction",
              INDEX,
              " && !latest.isTransactional()",
              ""),
          new Mutant(
              "a conflict names a record that may be lost",
              INDEX,
              "latest.offset() < partition.highWatermark()",
              "true"),
          new Mutant(
              "the index reads open transactions",
              INDEX,
              "long stableOffset = partition.lastStableOffset();",
              "long stableOffset = partition.highWatermark();"),
          new Mutant("the index takes aborted records", "log/keys/KeyBlock", "isAborted || ", ""),
          new Mutant(
              "a new leader answers from its older high watermark",
              "partition/PartitionReader",
              "role.replica().knowsCommitted()",
              "true"));

  @Test
  void shouldLoseAndDoubleNoStepWhateverHappens() {
    // given
    long steps = 0;
    long conflicts = 0;

    // when
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      CountingClusterWorld world = new CountingClusterWorld(seed);
      try {
        world.run();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
      steps += world.counter.steps();
      conflicts += world.counter.conflicts();
    }

    // then
    System.out.printf("%s seeds: %s steps, %s conflicts%n", SEEDS, steps, conflicts);
    assertThat(List.of(steps, conflicts)).allMatch(count -> count > 3L * SEEDS);
  }

  static Stream<Mutant> mistakes() throws IOException {
    for (Mutant mistake : MISTAKES) {
      mistake.mutatedSource(); // Fails if it is out of date.
    }
    return MISTAKES.stream().limit(MADE);
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  @LongRun
  void shouldFindTheMistake(Mutant mistake) throws IOException {
    // when
    OptionalLong seed = Mutant.firstSeedThatFails(mistake.load(), CountingClusterWorld.class, 300);

    // then
    assertThat(seed).as(mistake.name()).isPresent();
  }
}
