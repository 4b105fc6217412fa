package io.millrace.log.journal;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.millrace.log.DiskFile;
import io.millrace.log.simulation.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** Any bytes behind a right checksum, as a block and as the state: read whole, or refused. */
class JournalFuzzTest {
  private static final int PAGE = JournalFormat.PAGE_BYTES;

  @FuzzTest
  void shouldReadOrRefuseAnyBytes(byte[] data) throws IOException {
    int size = Math.min(data.length, PAGE - JournalFormat.BLOCK_HEADER_BYTES);
    ByteBuffer block = ByteBuffer.allocate(PAGE).position(JournalFormat.BLOCK_HEADER_BYTES);
    DiskFile file = new SimulatedDisk().open(Path.of("/journal"), true);
    file.write(JournalFormat.fileHeader(7, 2 * PAGE), 0);
    file.write(JournalFormat.finish(block.put(data, 0, size), 7), PAGE);
    int[] read = {0};
    try {
      JournalFormat.read(
          file,
          7,
          entry -> read[0] += JournalFormat.ENTRY_HEADER_BYTES + entry.batches().remaining());
      assertThat(read[0]).isEqualTo(size);
    } catch (IOException e) {
      assertThat(e).hasMessageMatching(".*(entry|names partition).*");
    }
    try {
      assertThat(JournalState.decode(ByteBuffer.wrap(data)).generations()).isBetween(0, 2);
    } catch (IOException e) {
      assertThat(e).hasMessageMatching(".*(payload|generations|names partition).*");
    }
    try {
      assertThat(ReplayLimit.decode(ByteBuffer.wrap(data)).partitions())
          .hasSizeLessThanOrEqualTo(data.length / JournalFormat.PARTITION_BYTES);
    } catch (IOException e) {
      assertThat(e).hasMessageMatching(".*(payload|names partition).*");
    }
  }
}
