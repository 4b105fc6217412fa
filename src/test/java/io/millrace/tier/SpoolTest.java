package io.millrace.tier;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SpoolTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(ints = {0, Spool.MAX_MEMORY_BYTES, Spool.MAX_MEMORY_BYTES + 1})
  void shouldGiveItsBytesToEachAttemptAndLeaveNoFile(int size) throws IOException {
    // given
    byte[] bytes = new byte[size];
    new Random(size).nextBytes(bytes);

    try (Spool spool = new Spool(folder)) {
      // when
      spool.write(bytes, 0, size / 3);
      spool.write(bytes, size / 3, size - size / 3);

      // then
      assertThat(spool.sizeBytes()).isEqualTo(size);
      assertThat(spool.open().readAllBytes()).isEqualTo(bytes);
      assertThat(spool.open().readAllBytes()).isEqualTo(bytes);
    }
    assertThat(folder).isEmptyDirectory();
  }
}
