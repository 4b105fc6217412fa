package io.millrace.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.testing.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Brokers that hang or die, played by a shell. */
class ServerProcessIT {
  @TempDir private Path folder;

  private Process shell(String script) throws IOException {
    return new ProcessBuilder("sh", "-c", script)
        .redirectError(folder.resolve("broker.log").toFile())
        .start();
  }

  @Test
  void shouldKillABrokerThatDoesNotAnswerAndShowItsLog() throws IOException {
    // given
    Process process = shell("echo opening >&2; echo; exec cat");
    process.getInputStream().read();
    ServerProcess server = new ServerProcess(process, folder, Optional.empty(), Duration.ZERO);

    // when // then
    assertThatThrownBy(() -> server.ask("start", List.of("start")))
        .hasMessage("Millrace could not start: no answer within 0 s\nThe end of its log:\nopening");
    assertThat(process.isAlive()).isFalse();
  }

  @Test
  void shouldTellTheExitCodeAndTheLastLinesOfABrokerThatDied() throws IOException {
    // given
    ServerProcess server =
        new ServerProcess(shell("seq 100000 >&2; exit 3"), folder, Optional.empty(), Await.LIMIT);

    // when // then
    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(() -> server.ask("start", List.of("start")))
          .hasMessageContaining("ended with exit code 3\nThe end of its log:\n99981\n")
          .hasMessageEndingWith("\n100000");
    }
    assertThatThrownBy(server::requireRunning).hasMessageContaining("exit code 3");
  }
}
