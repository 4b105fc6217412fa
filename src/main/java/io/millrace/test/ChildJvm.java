package io.millrace.test;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A child process with the test's own Java, the same for a broker and for its class archive. */
final class ChildJvm {
  private static final List<String> OPTIONS =
      List.of(
          // As scripts/millrace starts a broker from a clone.
          "-XX:+UseSerialGC",
          "-Xms64m",
          "-Xmx256m",
          "-XX:MaxDirectMemorySize=256m",
          "-XX:+ExitOnOutOfMemoryError",
          "-Dvertx.disableDnsResolver=true",
          // Tests are over before the second compiler has paid for itself.
          "-XX:TieredStopAtLevel=1",
          // A killed JVM would leave the file of its counters behind.
          "-XX:-UsePerfData",
          // Standard output is for replies.
          "-XX:+DisplayVMOutputToStderr",
          "-Xlog:disable",
          "-Xlog:all=warning:stderr");

  /** Options there are meant for the test's JVM: a debugger's port, an agent, another collector. */
  private static final List<String> JVM_VARIABLES =
      List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  private ChildJvm() {}

  static ProcessBuilder of(List<String> arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(OPTIONS);
    command.addAll(arguments);
    ProcessBuilder builder = new ProcessBuilder(command);
    builder
        .environment()
        .keySet()
        .removeIf(name -> name.startsWith("MILLRACE_") || JVM_VARIABLES.contains(name));
    return builder;
  }
}
