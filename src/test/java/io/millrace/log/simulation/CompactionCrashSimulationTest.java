package io.millrace.log.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.LongRun;
import io.millrace.testing.Seeds;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Compaction against a machine that stops at any operation; and each place that syncs meanwhile is
 * left out in turn, and has to be missed. {@code -Dmillrace.simulation.seeds} says how many random
 * losses are tried at each operation.
 */
final class CompactionCrashSimulationTest {
  private static final int SEEDS =
      Integer.getInteger("millrace.simulation.seeds", Seeds.sample(1, 4));

  @Test
  void shouldKeepTheLastRecordOfEachKeyWhereverTheMachineStops() throws IOException {
    // given
    CompactionCrashes crashes = new CompactionCrashes(SEEDS, operation -> false);
    // when
    crashes.run();
    // then
    assertThat(crashes.restarts).isGreaterThan(300);
  }

  @Test
  @LongRun
  void shouldMissEverySyncThatIsLeftOut() throws IOException {
    // given
    CompactionCrashes complete = new CompactionCrashes(0, operation -> false);
    complete.run();
    List<String> sites =
        complete.syncSites.stream().filter(CompactionCrashSimulationTest::isOwn).toList();
    // when
    List<String> notMissed =
        LogCrashes.notMissed(
            sites, ignored -> new CompactionCrashes(3 * Math.max(4, SEEDS), ignored));
    // then
    assertThat(sites).hasSizeGreaterThanOrEqualTo(7);
    assertThat(notMissed).isEmpty();
  }

  /** Recovery's own are left out elsewhere. */
  private static boolean isOwn(String site) {
    return site.contains("SegmentSwap.")
        || site.contains("SegmentWriter.")
        || site.contains("CompactionCheckpoint.");
  }
}
