package io.millrace.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.Batches;
import io.millrace.log.ManualTime;
import io.millrace.log.ReadOutcome;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.model.Removal.Cut;
import io.millrace.record.RecordSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

final class LogTailTest {
  private static final Path FOLDER = Path.of("/data/flights-3");
  private static final Path FILE = SegmentFiles.log(FOLDER, 0);

  private final SimulatedDisk disk = new SimulatedDisk();
  private final ManualTime time = new ManualTime();
  private final SegmentedLog log = Logs.on(disk, FOLDER, time).open();

  @Test
  void shouldServeSmallBatchesFromMemoryWhileSomebodyReadsAtTheEnd() throws IOException {
    // when // then
    assertThat(isServedFromMemory(3_000)).as("before the first read").isFalse();
    assertThat(isServedFromMemory(3_000)).isTrue();
    assertThat(isServedFromMemory(100, 16_000, 100)).isTrue();
    assertThat(isServedFromMemory(17_000)).as("a large batch").isFalse();
    assertThat(isServedFromMemory(100)).isTrue();
  }

  @Test
  void shouldServeTheNewBatchAfterATruncation() throws IOException {
    // given
    isServedFromMemory(100);
    log.append(Batches.of(time.wallClockMs(), "old"), 0);
    Batches.run(log.truncateTo(1, Cut.DIVERGED));

    // when
    log.append(Batches.of(time.wallClockMs(), "new"), 1);

    // then
    assertThat(Batches.valuesFrom(log, 1)).containsExactly("new");
  }

  /** Appends batches of these sizes, and reads them while the file's last byte is changed. */
  private boolean isServedFromMemory(int... valueBytes) throws IOException {
    long offset = log.endOffset();
    int from = (int) log.sizeBytes();
    for (int size : valueBytes) {
      log.append(Batches.sized(time.wallClockMs(), 1, size), 0);
    }
    byte[] written = disk.bytes(FILE);
    disk.flipByte(FILE, written.length - 1);
    RecordSlice slice = ((ReadOutcome.Batches) log.read(offset, 1 << 20, Long.MAX_VALUE)).slice();
    ByteBuffer read = ByteBuffer.allocate(slice.sizeBytes());
    slice.readFully(read, 0);
    slice.release();
    disk.flipByte(FILE, written.length - 1);
    return Arrays.equals(read.array(), Arrays.copyOfRange(written, from, written.length));
  }
}
