package io.millrace.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.AppendOutcome;
import io.millrace.log.Batches;
import io.millrace.log.ManualTime;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.record.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A follower that gets many batches in one reply. */
class FollowerAppenderTest {
  private static final Path DIRECTORY = Path.of("/data/flights-3");
  private static final int LAST_EPOCH = 9;

  private final ManualTime time = new ManualTime();
  private final List<ByteBuffer> batches = IntStream.range(0, 800).mapToObj(this::batch).toList();

  private ByteBuffer batch(int offset) {
    ByteBuffer batch =
        Batches.idempotent(
            time.wallClockMs() + 1_000L * offset, 9, (short) 0, offset, "v" + offset);
    BatchHeader.setBaseOffset(batch, 0, offset);
    BatchHeader.setLeaderEpoch(batch, 0, offset / 100);
    return batch;
  }

  private ByteBuffer reply() {
    ByteBuffer all = ByteBuffer.allocate(batches.stream().mapToInt(ByteBuffer::remaining).sum());
    batches.forEach(batch -> all.put(batch.duplicate()));
    return all.flip();
  }

  private SegmentedLog open(SimulatedDisk disk, String setting, String value) {
    return Logs.on(disk, DIRECTORY, time)
        .with("index.interval.bytes", "0")
        .with(setting, value)
        .open();
  }

  @ParameterizedTest
  @CsvSource({"segment.bytes,1024", "segment.ms,20000", "segment.index.bytes,4096"})
  void shouldRollAtTheSameBatchesAsWithOneAtATime(String setting, String value) throws IOException {
    // given
    SimulatedDisk oneByOne = new SimulatedDisk();
    SegmentedLog expected = open(oneByOne, setting, value);
    batches.forEach(batch -> expected.appendAsFollower(batch.duplicate(), LAST_EPOCH));
    SimulatedDisk together = new SimulatedDisk();
    SegmentedLog log = open(together, setting, value);

    // when
    AppendOutcome outcome = log.appendAsFollower(reply(), LAST_EPOCH);

    // then
    assertThat(outcome).isEqualTo(new AppendOutcome.Appended(0, 799, -1));
    assertThat(log.segments()).hasSizeGreaterThan(2).isEqualTo(expected.segments());
    for (SegmentDescription segment : log.segments()) {
      Path file = SegmentFiles.log(DIRECTORY, segment.baseOffset());
      assertThat(together.bytes(file)).isEqualTo(oneByOne.bytes(file));
    }
  }

  @Test
  void shouldWriteOnlyTheBatchesBeforeACorruptOne() throws IOException {
    // given
    SimulatedDisk disk = new SimulatedDisk();
    SegmentedLog log = open(disk, "segment.bytes", "1048576");
    batches.get(50).put(BatchHeader.SIZE_BYTES + 3, (byte) 77);

    // when
    AppendOutcome outcome = log.appendAsFollower(reply(), LAST_EPOCH);

    // then
    assertThat(outcome).isInstanceOf(AppendOutcome.Refused.class);
    assertThat(log.endOffset()).isEqualTo(50);
    assertThat(disk.bytes(SegmentFiles.log(DIRECTORY, 0)))
        .hasSize(batches.stream().limit(50).mapToInt(ByteBuffer::remaining).sum());
  }
}
