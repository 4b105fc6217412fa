package io.millrace.cli.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.model.config.LogSettings;
import io.millrace.model.config.ServerSettings;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A broker for one benchmark, in a child process, with free loopback ports and a temporary data
 * directory. It is driven through the pipes that {@code io.millrace.TestMain} describes, so it
 * deletes its data and exits even if the command is killed.
 *
 * <p>Threading: one thread, which each method blocks.
 */
public final class TemporaryBroker implements AutoCloseable {
  /** The options of {@code conf/server.jvm.options}, which a lone jar does not have. */
  public static final List<String> JVM_OPTIONS =
      List.of(
          "-XX:+ExplicitGCInvokesConcurrent",
          "-Xms64m",
          "-Xmx256m",
          "-XX:MaxDirectMemorySize=256m",
          "-XX:+ExitOnOutOfMemoryError",
          "-Dvertx.disableDnsResolver=true",
          "-Dsun.misc.unsafe.memory.access=allow");

  /** Options there are meant for the command, and another collector would prevent the start. */
  private static final List<String> JVM_VARIABLES =
      List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  private static final Path HUGE_PAGES = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");

  private final Path directory;
  private final Process process;

  /** The listeners, each as host:port. */
  record Addresses(String tcp, String http) {}

  /** Launches the process, unless the temporary directory lacks room for so many bytes. */
  TemporaryBroker(long dataBytes) throws IOException {
    Path parent = Path.of(System.getProperty("java.io.tmpdir")).toAbsolutePath();
    long freeBytes = Files.getFileStore(parent).getUsableSpace();
    if (freeBytes < dataBytes) {
      throw new IllegalStateException(
          "the records need %.1f GB, but %s has %.1f GB free; send fewer, or name another directory with java -Djava.io.tmpdir=DIR"
              .formatted(dataBytes / 1e9, parent, freeBytes / 1e9));
    }
    this.directory = Files.createTempDirectory(parent, "millrace-test-");
    try {
      ProcessBuilder builder = new ProcessBuilder(command(directory));
      JVM_VARIABLES.forEach(builder.environment()::remove);
      this.process = builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
    } catch (IOException e) {
      Files.delete(directory);
      throw e;
    }
  }

  private static List<String> command(Path directory) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(JVM_OPTIONS);
    // The collector and the pages that the launcher chooses.
    command.add("-XX:+UseSerialGC");
    if (Files.isReadable(HUGE_PAGES) && Files.readString(HUGE_PAGES).contains("[madvise]")) {
      command.add("-XX:+UseTransparentHugePages");
    }
    command.add("-XX:+DisplayVMOutputToStderr");
    command.add("-Djava.io.tmpdir=" + directory);
    String classPath = System.getProperty("java.class.path");
    command.addAll(
        classPath.contains(File.pathSeparator)
            ? List.of("-cp", classPath, "io.millrace.Main")
            : List.of("-jar", classPath));
    command.addAll(List.of("--test-broker", directory.toString()));
    return command;
  }

  /** Starts the broker with the event loops and the write-ahead log of {@code serve}. */
  Addresses start() throws IOException {
    List<String> reply =
        ask(
            "start",
            "logger.root",
            "warn",
            ServerSettings.EVENT_LOOPS.name(),
            ServerSettings.EVENT_LOOPS.defaultText(),
            LogSettings.LOG_WRITE_JOURNAL_BYTES.name(),
            LogSettings.LOG_WRITE_JOURNAL_BYTES.defaultText());
    return new Addresses(reply.get(2), URI.create(reply.get(3)).getAuthority());
  }

  void createTopic(String name, int partitions) throws IOException {
    ask("create", name, Integer.toString(partitions));
  }

  /** The process id for {@link BrokerCost}; 0 on a system where that cannot measure. */
  long measurablePid() {
    return Files.exists(Path.of("/proc", Long.toString(process.pid()), "stat")) ? process.pid() : 0;
  }

  /** Returns the words of the reply, of which the first is "ok". */
  private List<String> ask(String... request) throws IOException {
    String encoded =
        Arrays.stream(request)
            .map(word -> URLEncoder.encode(word, UTF_8))
            .collect(Collectors.joining(" ", "", "\n"));
    process.outputWriter(UTF_8).append(encoded).flush();
    BufferedReader output = process.inputReader(UTF_8);
    for (String line = output.readLine(); line != null; line = output.readLine()) {
      // Other lines are warnings of the JVM.
      if (line.matches("(ok|error)( .*)?")) {
        List<String> words =
            Arrays.stream(line.split(" ", -1)).map(word -> URLDecoder.decode(word, UTF_8)).toList();
        if (words.get(0).equals("error")) {
          throw new IllegalStateException(words.get(1));
        }
        return words;
      }
    }
    throw new IllegalStateException(
        "the temporary broker exited with code " + process.onExit().join().exitValue());
  }

  /** Returns when the broker has exited, and its data is deleted. */
  @Override
  public void close() throws IOException {
    process.destroyForcibly().onExit().join();
    // After Ctrl-C, the broker may have deleted it.
    if (Files.exists(directory)) {
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }
}
