package io.millrace.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Seeds;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** A key index with almost no memory, on a real log and a failing disk, against a plain list. */
class KeyFilesPropertyTest {
  private static final int STEPS = 400;
  private static final long FIRST = Long.getLong("millrace.keys.first", 0);

  @Test
  void shouldAgreeWithAPlainListOfRecordsWhateverHappens() throws IOException {
    // given
    int seeds = Seeds.count(Integer.getInteger("millrace.keys.seeds", Seeds.sample(4, 12)));
    long recalls = 0;

    // when
    for (long seed = FIRST; seed < FIRST + seeds; seed++) {
      KeyFilesWorld world = new KeyFilesWorld(seed);
      try {
        world.run(STEPS);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
      recalls += world.recalls;
    }

    // then
    assertThat(recalls).as("conditions that needed the disk").isGreaterThan(5L * seeds);
  }
}
