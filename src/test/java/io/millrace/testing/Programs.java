package io.millrace.testing;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Programs that tests run as processes. Their standard error joins their standard output. */
public final class Programs {
  private static final String LARGE_PAGES = "-XX:+UseTransparentHugePages";

  private Programs() {}

  /** The path of a program of this JDK. */
  public static String ofJdk(String name) {
    return Path.of(System.getProperty("java.home"), "bin", name).toString();
  }

  /** The command of a JVM that starts with little CPU time. It has large pages if this one has. */
  public static List<String> java(String... arguments) {
    List<String> command =
        new ArrayList<>(List.of(ofJdk("java"), "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    if (ManagementFactory.getRuntimeMXBean().getInputArguments().contains(LARGE_PAGES)) {
      command.add(LARGE_PAGES);
    }
    command.addAll(List.of(arguments));
    return command;
  }

  /** A command that appends its output to a file, for the caller to start and to end. */
  public static ProcessBuilder logged(Path log, List<String> command) {
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
  }

  /**
   * Runs a command to its end, and returns its output.
   *
   * @throws IOException with the output, if the command fails or exceeds the limit
   */
  public static String output(Duration limit, String... command)
      throws IOException, InterruptedException {
    Path log = Files.createTempFile("millrace-program", ".log");
    try {
      Process process = logged(log, List.of(command)).start();
      try {
        boolean hasEnded = process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
        String output = new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
        if (!hasEnded || process.exitValue() != 0) {
          throw new IOException(
              command[0] + (hasEnded ? " has failed: " : " has not ended: ") + output);
        }
        return output;
      } finally {
        process.destroyForcibly();
      }
    } finally {
      Files.delete(log);
    }
  }
}
