package io.millrace.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * The programs that tests start and a user may lack. A test is skipped without them, or fails with
 * {@code REQUIRE_TOOLS=yes} in the environment, as in CI.
 */
public final class Tools {
  private Tools() {}

  /** Requires programs in the path. */
  public static void require(String... programs) {
    for (String program : programs) {
      require(succeeds("command -v " + program), program);
    }
  }

  public static void requireNode() {
    require(
        succeeds("node -e 'process.exit(parseInt(process.versions.node) < 26 ? 1 : 0)'"),
        "Node 26 or later");
  }

  private static void require(boolean isInstalled, String what) {
    if ("yes".equals(System.getenv("REQUIRE_TOOLS"))) {
      assertThat(isInstalled).as("%s is in the path", what).isTrue();
    }
    assumeTrue(isInstalled, "needs " + what);
  }

  private static boolean succeeds(String command) {
    try {
      Process shell = new ProcessBuilder("sh", "-c", command + " >/dev/null 2>&1").start();
      return shell.onExit().join().exitValue() == 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
