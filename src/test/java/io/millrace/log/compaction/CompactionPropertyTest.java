package io.millrace.log.compaction;

import io.millrace.testing.Seeds;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;

/** Random lives of a compacted log, with clean stops, kills and power losses, against a model. */
class CompactionPropertyTest {
  private static final int STEPS = 80;

  @Property(tries = 100, shrinking = ShrinkingMode.OFF)
  void shouldKeepTheLastRecordOfEachKey(@ForAll long first) {
    for (int i = 0; i < Seeds.count(1); i++) {
      live(first + i);
    }
  }

  private static void live(long seed) {
    CompactedLogModel model = new CompactedLogModel(seed);
    for (int i = 0; i < STEPS; i++) {
      try {
        model.step();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ", step " + i, e);
      }
    }
  }
}
