package io.millrace.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A program of a WebSocket library, whose output a test reads line by line. */
final class ReaderProcess implements AutoCloseable {
  /**
   * The folder in which the release check has installed more libraries; null in the usual check.
   */
  static final String LIBRARIES = System.getProperty("millrace.websocket.libraries");

  static final List<String> JDK_EXAMPLE =
      java(BrokerProcess.JAR.toString(), "docs/examples/websocket/Gates.java");
  static final List<String> PYTHON_EXAMPLE = python("docs/examples/websocket/gates.py");

  private static final int LIMIT_SECONDS = 170;

  private final List<String> command;
  private final Path errors;
  private final Process process;

  ReaderProcess(
      Path folder, List<String> program, Map<String, String> environment, String... arguments)
      throws IOException {
    command = Stream.concat(program.stream(), Stream.of(arguments)).toList();
    errors = Files.createTempFile(folder, "reader", ".log");
    ProcessBuilder builder = new ProcessBuilder(command).redirectError(errors.toFile());
    builder.environment().putAll(environment);
    process = builder.start();
    process
        .onExit()
        .orTimeout(LIMIT_SECONDS, TimeUnit.SECONDS)
        .exceptionally(late -> process.destroyForcibly());
  }

  static List<String> java(String classPath, String... arguments) {

    return Stream.concat(Programs.java("-cp", classPath).stream(), Stream.of(arguments)).toList();
  }

  static List<String> python(String script) {
    return List.of(LIBRARIES + "/python/bin/python", script);
  }

  /** Waits for the next lines. A program whose lines are not read stops when its pipe is full. */
  List<String> next(int count) {
    List<String> lines = process.inputReader(StandardCharsets.UTF_8).lines().limit(count).toList();
    assertThat(lines.size()).as(() -> "lines of " + command + "\n" + errors()).isEqualTo(count);
    return lines;
  }

  String errors() {
    try {
      return Files.readString(errors);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public String toString() {
    return command.toString();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
