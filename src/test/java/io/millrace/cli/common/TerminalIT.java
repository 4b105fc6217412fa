package io.millrace.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Tools;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** The detection of terminals on systems without {@code /proc}. */
class TerminalIT {
  /** Prints whether its output and its errors go to a terminal. */
  static final class Probe {
    public static void main(String[] arguments) {
      System.out.println(Terminal.isTerminalForShell(1) + " " + Terminal.isTerminalForShell(2));
    }
  }

  @Test
  void shouldTellEachStreamApartWhileTheInputIsRedirected() throws Exception {
    // given
    Tools.require("python3");
    String inTerminal =
        """
        import os, subprocess, sys
        screen, terminal = os.openpty()
        subprocess.run(sys.argv[1:], stdout=terminal, timeout=60, check=True)
        print(os.read(screen, 1000).decode())
        """;

    // when
    Process process =
        new ProcessBuilder(
                "python3",
                "-c",
                inTerminal,
                System.getProperty("java.home") + "/bin/java",
                "-cp",
                System.getProperty("java.class.path"),
                Probe.class.getName())
            .redirectErrorStream(true)
            .start();

    // then
    assertThat(process.getInputStream()).asString(StandardCharsets.UTF_8).contains("true false");
  }
}
