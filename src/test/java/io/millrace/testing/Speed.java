package io.millrace.testing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/**
 * The limits on speed of the long runs' Java programs. {@code scripts/lib/speed.sh} has the rule.
 * Scripts compile this file beside their programs, so it uses only the JDK.
 */
public final class Speed {
  private Speed() {}

  /**
   * Prints a figure that misses its limit, and returns whether the run may pass with it. The
   * working directory must be the project's root.
   *
   * @param relation at-most, below, at-least or above
   * @param unit empty for a ratio
   */
  public static boolean isTolerable(
      String what, double measured, String relation, double limit, String unit)
      throws IOException, InterruptedException {
    Process judge =
        new ProcessBuilder(
                "scripts/lib/speed.sh",
                what,
                Double.toString(measured),
                relation,
                Double.toString(limit),
                unit)
            .redirectErrorStream(true)
            .start();
    System.out.print(new String(judge.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
    return judge.waitFor() == 0;
  }
}
