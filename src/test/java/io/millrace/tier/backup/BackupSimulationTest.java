package io.millrace.tier.backup;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.testing.Seeds;
import io.millrace.tier.backup.BackupWorld.Mistake;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The invariants of {@link BackupWorld}, and that they notice mistakes. */
class BackupSimulationTest {
  private static void run(int seeds, Mistake mistake) {
    for (int seed = 0; seed < seeds; seed++) {
      try {
        new BackupWorld(seed, mistake).run();
      } catch (AssertionError | IOException | RuntimeException e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
    }
  }

  @Test
  void shouldKeepWhatIsNamedAndNothingElse() {
    run(Seeds.count(10), Mistake.NONE);
  }

  @ParameterizedTest
  @CsvSource({
    "SWEEPS_LATER_ROUNDS, NamedObjectsExist",
    "SWEEPS_NEWER_FOLDERS, NamedObjectsExist",
    "READS_POSITIONS_LAST, PositionsNotAhead",
    "IGNORES_OPEN_TRANSACTIONS, PositionsNotAhead"
  })
  void shouldFindAPlantedMistake(Mistake mistake, String invariant) {
    assertThatThrownBy(() -> run(100, mistake)).hasMessageContaining(invariant);
  }
}
