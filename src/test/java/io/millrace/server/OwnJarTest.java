package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.LogLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OwnJarTest {
  @AutoClose private final LogLines lines = new LogLines(OwnJar.class);
  @TempDir private Path folder;
  private Path file;
  private OwnJar jar;

  @BeforeEach
  void start() throws IOException {
    file = Files.writeString(folder.resolve("millrace.jar"), "old");
    jar = new OwnJar(file.toString());
  }

  @Test
  void shouldNameAJarThatWasOverwritten() throws IOException {
    // given
    Files.writeString(file, "newer");

    // when
    jar.logIfOverwritten();

    // then
    assertThat(lines.all()).singleElement().asString().startsWith(file + " was overwritten");
  }

  @Test
  void shouldAcceptAJarThatIsUnchangedOrWasReplacedByRenaming() throws IOException {
    // when
    jar.logIfOverwritten();
    Files.move(
        Files.writeString(folder.resolve("next"), "newer"), file, StandardCopyOption.ATOMIC_MOVE);
    jar.logIfOverwritten();

    // then
    assertThat(lines.all()).isEmpty();
  }
}
