package io.millrace.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.AtomicFile;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.partition.TestBatches;
import io.millrace.record.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class LogSurveyTest {
  private static final int LAST_OFFSET_DELTA_END = 26;

  @Test
  void shouldBlameTheDamagedSegmentThatSeemsToReachIntoTheNext() throws IOException {
    // given
    SimulatedDisk disk = new SimulatedDisk();
    Path directory = Path.of("/orders-0");
    disk.createDirectories(directory);
    byte[] damaged = batchAt(0);
    damaged[LAST_OFFSET_DELTA_END] ^= 32;
    AtomicFile.replace(disk, SegmentFiles.log(directory, 0), damaged);
    AtomicFile.replace(disk, SegmentFiles.log(directory, 4), batchAt(4));

    // when
    LogSurvey survey = LogSurvey.of(disk, directory);

    // then
    assertThat(survey.gaps())
        .singleElement()
        .returns(0L, LogSurvey.Gap::fromOffset)
        .returns(4L, LogSurvey.Gap::toOffsetExclusive)
        .extracting(LogSurvey.Gap::what)
        .asString()
        .startsWith(SegmentFiles.log(directory, 0) + " is corrupt");
  }

  private static byte[] batchAt(long offset) {
    ByteBuffer batch = TestBatches.of(4);
    BatchHeader.setBaseOffset(batch, 0, offset);
    BatchHeader.setLeaderEpoch(batch, 0, 0);
    byte[] bytes = new byte[batch.remaining()];
    batch.get(bytes);
    return bytes;
  }
}
