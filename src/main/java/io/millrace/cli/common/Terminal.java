package io.millrace.cli.common;

import java.io.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Detection of terminals: whether a standard stream is connected to one, by the name that {@code
 * /proc} gives it. Where there is no such name, as on macOS, a shell is asked.
 */
public final class Terminal {
  private static final int STANDARD_OUTPUT = 1;
  private static final int STANDARD_ERROR = 2;

  private Terminal() {}

  public static boolean showsOutput() {
    return isTerminal(STANDARD_OUTPUT);
  }

  public static boolean showsErrors() {
    return isTerminal(STANDARD_ERROR);
  }

  /** Whether input and output are a terminal, so that somebody can answer. */
  public static boolean canAsk() {
    return console().isPresent();
  }

  /** Asks a question if somebody can answer; true if the answer is not yes. */
  public static boolean declines(String question) {
    return console()
        .map(
            console ->
                !String.valueOf(console.readLine("%s [y/N] ", question))
                    .strip()
                    .matches("(?i)y|yes"))
        .orElse(false);
  }

  private static Optional<Console> console() {
    return Optional.ofNullable(System.console()).filter(Console::isTerminal);
  }

  private static boolean isTerminal(int stream) {
    Path link = Path.of("/proc/self/fd/" + stream);
    try {
      // Where the link leads is not looked at: for a pipe that is no path.
      return Files.isSymbolicLink(link)
          ? Files.readSymbolicLink(link).toString().matches("/dev/(pts/|tty|console).*")
          : isTerminalForShell(stream);
    } catch (IOException e) {
      return false; // Closed, so nobody looks at it.
    }
  }

  /** Java's console cannot tell, because there is none as soon as the input is redirected. */
  static boolean isTerminalForShell(int stream) {
    try {
      Process test = new ProcessBuilder("/bin/sh", "-c", "test -t " + stream).inheritIO().start();
      return test.onExit().join().exitValue() == 0;
    } catch (IOException e) {
      return canAsk(); // There is no such shell, as on Windows.
    }
  }
}
