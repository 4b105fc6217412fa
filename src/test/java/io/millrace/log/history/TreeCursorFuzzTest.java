package io.millrace.log.history;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.millrace.log.DiskFile;
import io.millrace.log.simulation.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;

/** Any bytes as the two pages of an index file, with checksums that fit. */
final class TreeCursorFuzzTest {
  @FuzzTest
  void shouldReadOrRefuseAnyPages(byte[] data) throws IOException {
    Coverage coverage = new Coverage(0, 0, 0, 0, 0, 1, 0, 0);
    assertThat(
            Coverage.parse(
                ByteBuffer.wrap(Arrays.copyOf(data, Coverage.FOOTER_BYTES)), IndexedLog.ID, 2))
        .isNotNull();
    try (DiskFile file = new SimulatedDisk().open(Path.of("/file"), true)) {
      for (int number = 0; number < 2; number++) {
        int from = number * data.length / 2;
        byte[] page = Arrays.copyOfRange(data, from, from + TreeWriter.PAGE_BYTES);
        file.write(
            ByteBuffer.wrap(page).putInt(0, coverage.pageChecksum(page, number)),
            (long) number * page.length);
      }
      TreeCursor cursor = new TreeCursor(file, coverage, 2);
      for (boolean hasGroup = cursor.seek(new byte[] {Terms.KEY});
          hasGroup;
          hasGroup = cursor.nextGroup()) {
        while (cursor.hasAddress()) {
          cursor.nextAddress();
        }
      }
    } catch (IOException e) {
      assertThat(e).hasMessageEndingWith("is corrupt");
    }
  }
}
