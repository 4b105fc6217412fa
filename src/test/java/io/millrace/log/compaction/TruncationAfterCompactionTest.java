package io.millrace.log.compaction;

import static io.millrace.partition.TestBatches.keyed;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.Batches;
import io.millrace.log.ManualTime;
import io.millrace.log.segment.LastStop;
import io.millrace.log.segment.LogLimits;
import io.millrace.log.segment.OpenRequest;
import io.millrace.log.segment.SegmentedLog;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.model.Removal;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.TopicSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TruncationAfterCompactionTest {
  @Test
  void shouldReadARewrittenSegmentThatIsAppendedToAgain() throws IOException {
    // given: the rewrite has moved the batch of offset 2
    ManualTime time = new ManualTime();
    SegmentedLog log = open(time);
    log.append(keyed("a=" + "x".repeat(500)), 1);
    log.append(keyed("a=1"), 1);
    log.append(keyed("b=2"), 1);
    log.closeSegmentWith(2);
    Batches.flush(log);
    CompactionDriver.compact(log, time.monotonicNanos());
    log.append(keyed("c=lost"), 1);

    // when
    Batches.run(log.truncateTo(3, Removal.Cut.DIVERGED));
    String large = "y".repeat(2_000);
    log.append(keyed("c=" + large), 2);

    // then
    assertThat(Batches.valuesFrom(log, 2)).isEqualTo(List.of("2", large));
  }

  private static SegmentedLog open(ManualTime time) throws IOException {
    SimulatedDisk disk = new SimulatedDisk();
    Path directory = Path.of("/data/t-3");
    disk.createDirectories(directory);
    return SegmentedLog.open(
        new OpenRequest(
            disk,
            directory,
            TopicPartition.of("t", 3),
            CompactionDriver.ID.topicId(),
            TopicSettings.of(Map.of("cleanup.policy", "compact", "min.cleanable.dirty.ratio", "0")),
            LogLimits.DEFAULTS,
            time,
            LastStop.CLEAN,
            OpenRequest.UNKNOWN_OFFSET,
            OpenRequest.UNKNOWN_OFFSET));
  }
}
