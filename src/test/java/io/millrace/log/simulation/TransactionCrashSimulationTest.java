package io.millrace.log.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.LongRun;
import io.millrace.testing.Seeds;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Transactions in a log against a machine that stops at any operation; and each place that syncs
 * their index is left out in turn, and has to be missed. {@code -Dmillrace.simulation.seeds} says
 * how many random losses are tried at each operation.
 */
final class TransactionCrashSimulationTest {
  private static final int SEEDS =
      Integer.getInteger("millrace.simulation.seeds", Seeds.sample(1, 4));

  @Test
  void shouldKnowItsTransactionsWhereverTheMachineStops() throws IOException {
    // given
    TransactionCrashes crashes = new TransactionCrashes(SEEDS, operation -> false);
    crashes.rotatesLosses = SEEDS == 1;
    // when
    crashes.run();
    // then
    assertThat(crashes.restarts).isGreaterThan(300);
  }

  @Test
  @LongRun
  void shouldMissEverySyncThatIsLeftOut() throws IOException {
    // given
    TransactionCrashes complete = new TransactionCrashes(0, operation -> false);
    complete.run();
    List<String> sites =
        complete.syncSites.stream().filter(site -> site.contains("Aborted")).toList();
    // when
    List<String> notMissed =
        LogCrashes.notMissed(sites, ignored -> new TransactionCrashes(Math.max(4, SEEDS), ignored));
    // then
    assertThat(sites).hasSizeGreaterThanOrEqualTo(2);
    assertThat(notMissed).isEmpty();
  }
}
