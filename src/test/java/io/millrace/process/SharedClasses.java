package io.millrace.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The jar's classes as a first run had them loaded, which later processes map instead of loading
 * them again: a third of the time that a command takes, and more than that of a node's start. Made
 * once by the JVM of the tests, which starts more than a hundred processes. See "Class Data
 * Sharing" in the JDK's page of the {@code java} command.
 */
final class SharedClasses {
  private static final long DEADLINE_SECONDS = 120;

  private SharedClasses() {}

  /** Arguments of a JVM that runs the jar: the archive that {@code scripts/millrace} uses too. */
  static List<String> options() {
    return Made.OPTIONS;
  }

  /** On first use, since not every run starts the jar. */
  private static final class Made {
    static final List<String> OPTIONS;

    static {
      runScript("--if-needed");
      OPTIONS =
          List.of(
              "-XX:SharedArchiveFile=" + runScript("--find"),
              "-Xlog:cds*=off",
              "-Xlog:class+path=off");
    }
  }

  private static String runScript(String option) {
    Path jar = BrokerProcess.JAR;
    ProcessBuilder script = new ProcessBuilder("scripts/class-archive.sh", option);
    script.environment().put("MILLRACE_JAR", jar.toString());
    try {
      Path printed = Files.createTempFile("millrace-class-archive", ".log");
      try {
        Process process = script.redirectErrorStream(true).redirectOutput(printed.toFile()).start();
        if (!process.waitFor(2 * DEADLINE_SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
          process.destroy();
          throw new IllegalStateException("no archive of classes: " + Files.readString(printed));
        }
        return Files.readString(printed).strip();
      } finally {
        Files.delete(printed);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("no archive of the classes of nodes", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while classes were archived", e);
    }
  }
}
