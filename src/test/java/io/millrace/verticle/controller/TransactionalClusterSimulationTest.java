package io.millrace.verticle.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.mutation.Mutant;
import io.millrace.testing.LongRun;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Transactions together with all that {@link ClusterSimulationTest} has, through {@link
 * TransactionalClusterWorld}s. {@code -Dmillrace.cluster.transactional.seeds} says how many, {@code
 * -Dmillrace.cluster.first} from which seed on.
 */
class TransactionalClusterSimulationTest {
  private static final int SEEDS = Integer.getInteger("millrace.cluster.transactional.seeds", 4);
  private static final long FIRST = Long.getLong("millrace.cluster.first", 0);

  /** Seeds that find mistakes which few others find; a change of the simulation outdates them. */
  private static final long[] OF_RARE_MISTAKES = {27, 51};

  @Test
  void shouldKeepTransactionsWholeWhateverHappens() {
    // given
    long commits = 0;

    // when
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      TransactionalClusterWorld world = new TransactionalClusterWorld(seed);
      try {
        world.run();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
      commits += world.commits();
    }

    // then
    assertThat(commits).as("committed transactions").isGreaterThan(10L * SEEDS);
  }

  /** Mistakes that show only where coordinators and partitions change their leaders. */
  static Stream<Mutant> mistakes() {
    return Stream.of(
        new Mutant(
            "markers are sent before the decision is committed",
            "verticle/coordinator/CommitQueue",
            "      inFlight.add(sent);\n",
            "      inFlight.add(sent);\n"
                + "      sent.batch.effects().forEach(listener::onCommitted);\n"),
        new Mutant(
            "producers are told before the decision is committed",
            "verticle/coordinator/CommitQueue",
            "      inFlight.add(sent);\n",
            "      inFlight.add(sent);\n"
                + "      sent.batch.replies().forEach(listener::onCommitted);\n"));
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  @LongRun
  void shouldFindTheMistake(Mutant mistake) throws IOException {
    LongStream seeds = LongStream.concat(LongStream.of(OF_RARE_MISTAKES), LongStream.range(0, 200));
    ClassLoader loader = mistake.loadWith(List.of(ClusterMutationSimulationTest.WITHOUT_KEYS));
    OptionalLong seed = Mutant.firstSeedThatFails(loader, TransactionalClusterWorld.class, seeds);
    assertThat(seed).as(mistake.name()).isPresent();
  }
}
