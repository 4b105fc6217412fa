package io.millrace.log.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.ManualTime;
import io.millrace.log.NioDisk;
import io.millrace.log.keys.KeyDigest;
import io.millrace.log.segment.ClosedSegment;
import io.millrace.log.segment.CompactableLog;
import io.millrace.log.segment.CompactedSegment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CompactionWritesTest {
  @TempDir Path directory;

  @Test
  void shouldOnlyReadASegmentThatDoesNotChange() throws IOException {
    // given
    CompactableLog log = segmentOf("a=1", "b=1", "c=1").log().compactable();
    CompactionCandidate candidate = CompactionCandidate.of(log, 3, 3).orElseThrow();
    ClosedSegment segment = candidate.segments().get(0);
    CompactionRun run =
        new CompactionRun(log, candidate, new OffsetMap(4_096, 3, new KeyDigest(1, 2)), 1);

    // when
    for (var step = run.next(); step != null; step = run.next()) {
      step.run().run();
    }

    // then
    assertThat(run.bytes())
        .as("one read for the keys, and one for the records")
        .isEqualTo(2L * segment.sizeBytes());
    assertThat(log.progress().segments())
        .containsExactly(new CompactedSegment(0, 3, segment.sizeBytes(), 3));
  }

  @Test
  void shouldCopyTheBatchesBeforeTheFirstChangeInSteps() {
    // given
    KeyedLog log = segmentOf("a=1", "b=1", "c=1", "d=1", "c=2");
    CompactionDriver driver = new CompactionDriver(log.log(), 5, 4_096, 1, 0);

    // when
    while (driver.step()) {
      assertThat(driver.whyNot()).isEmpty();
    }

    // then
    log.reopen();
    assertThat(log.readFrom(0)).containsExactly("0:a=1", "1:b=1", "3:d=1", "4:c=2");
  }

  private KeyedLog segmentOf(String... batches) {
    KeyedLog log = new KeyedLog(new NioDisk(), directory, new ManualTime(), Map.of());
    for (String batch : batches) {
      log.append(batch);
    }
    log.roll();
    return log;
  }
}
