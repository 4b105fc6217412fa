package io.millrace.model.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class ResourceShortageTest {
  private static final String NO_SPACE_IN_GERMAN =
      "Auf dem Gerät ist kein Speicherplatz mehr verfügbar";

  @TempDir Path directory;

  @Test
  void shouldFindNoScarcityBehindWhatWillFailAgain() {
    // given
    Path file = directory.resolve("f");
    IOException broken = new FileSystemException(file.toString(), null, "Eingabe-/Ausgabefehler");

    // when // then
    assertThat(ResourceShortage.behind(broken, file)).isEmpty();
    assertThat(ResourceShortage.isFull(new IOException("Eingabe-/Ausgabefehler"), directory, 1))
        .isFalse();
  }

  /** On /proc there never is any space. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void shouldKnowAFullDiskWhateverLanguageTheSystemSpeaks() {
    // given
    Path full = Path.of("/proc/new-directory/new-file");
    IOException failure = new FileSystemException(full.toString(), null, NO_SPACE_IN_GERMAN);

    // when // then
    assertThat(ResourceShortage.behind(failure, full)).contains(ResourceShortage.SPACE);
    assertThat(ResourceShortage.isFull(new IOException(NO_SPACE_IN_GERMAN), full, 1)).isTrue();
  }
}
