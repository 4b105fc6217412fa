package io.millrace.log.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.FileSystemException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class UnusableDirectoryTest {
  @Test
  void shouldSayWhatToDoAboutAReadOnlyFileSystem() {
    // given
    var refusal = new FileSystemException("/data/.lock", null, "Read-only file system");

    // then
    assertThat(UnusableDirectory.because(Path.of("/data"), refusal))
        .hasMessageContainingAll(
            "/data/.lock: Read-only file system", "repair the disk and reboot");
  }
}
