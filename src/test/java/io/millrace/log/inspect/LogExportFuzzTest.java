package io.millrace.log.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.millrace.log.DiskFile;
import io.millrace.log.segment.SegmentFiles;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.record.BatchHeader;
import io.millrace.record.RecordReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** Any bytes as a segment, with CRCs that are right or not: exported in order, or named. */
class LogExportFuzzTest {
  private static final Path FOLDER = Path.of("/t-0");

  @FuzzTest
  void shouldExportOrNameAnyBytes(byte[] data) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(data.clone());
    int at = 0;
    while (data.length % 2 == 0 && isWhole(bytes, at)) {
      BatchHeader.updateCrc(bytes, at);
      at += BatchHeader.sizeBytes(bytes, at);
    }
    SimulatedDisk disk = new SimulatedDisk();
    disk.createDirectories(FOLDER);
    try (DiskFile file = disk.open(SegmentFiles.log(FOLDER, 0), true)) {
      file.write(bytes, 0);
    }
    LogExport.run(disk, FOLDER, 0, true, new Ordered());
  }

  private static boolean isWhole(ByteBuffer bytes, int at) {
    int rest = bytes.limit() - at;
    return rest >= BatchHeader.SIZE_BYTES
        && BatchHeader.sizeBytes(bytes, at) >= BatchHeader.SIZE_BYTES
        && BatchHeader.sizeBytes(bytes, at) <= rest;
  }

  private static final class Ordered implements LogExport.Sink {
    private long nextOffset;

    @Override
    public void record(RecordReader record) {
      assertThat(record.offset()).isGreaterThanOrEqualTo(nextOffset);
      assertThat(record.headers()).isNotNull();
      nextOffset = record.offset() + 1;
    }

    @Override
    public void damage(long fromOffset, long endOffset, String cause) {
      assertThat(fromOffset).isGreaterThanOrEqualTo(nextOffset).isLessThan(endOffset);
      nextOffset = endOffset;
    }

    @Override
    public void note(String text) {
      assertThat(text).isNotEmpty();
    }
  }
}
