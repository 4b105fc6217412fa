package io.millrace.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.Disk;
import io.millrace.log.HeldFiles;
import io.millrace.log.NioDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SegmentSwapTest {
  @Test
  void shouldOutlastAnotherProgramThatReadsTheOldSegment(@TempDir Path directory)
      throws IOException {
    // given
    Path log = Files.writeString(SegmentFiles.log(directory, 0), "old");
    Files.writeString(SegmentFiles.cleaned(log), "new");
    Files.createFile(SegmentFiles.cleaned(SegmentFiles.offsetIndex(directory, 0)));
    Files.createFile(SegmentFiles.cleaned(SegmentFiles.timeIndex(directory, 0)));
    AtomicInteger refusals = new AtomicInteger(3);
    Disk disk =
        new HeldFiles(new NioDisk(), path -> path.equals(log) && refusals.getAndDecrement() > 0);

    // when
    SegmentSwap.run(disk, directory, 0, 10);

    // then
    assertThat(log).hasContent("new");
  }
}
